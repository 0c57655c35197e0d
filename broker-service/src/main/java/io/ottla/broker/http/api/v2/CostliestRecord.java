package io.ottla.broker.http.api.v2;

/**
 * Finds what parsing takes at most for one record of a produce request, before anything is made of it. Text exists as
 * characters, as a string and as bytes for a moment; names and small values are objects, many times as large as they
 * are written.
 */
final class CostliestRecord {
  private static final int PER_BYTE = 4;
  private static final int PER_QUOTE = 32;
  private static final int PER_ELEMENT = 16;
  /** A record stands in an array in an object. */
  private static final int DEPTH = 3;

  private CostliestRecord() {
  }

  /** Bytes of memory; of JSON that breaks off, or is none, for the whole. */
  static long in(byte[] body) {
    long costliest = 0;
    long cost = 0;
    int depth = 0;
    for (int i = 0; i < body.length; i++) {
      cost += PER_BYTE;
      switch (body[i]) {
        case '{', '[' -> {
          depth++;
          cost = depth == DEPTH ? PER_BYTE : cost + PER_ELEMENT;
        }
        case '}', ']' -> {
          costliest = Math.max(costliest, cost);
          depth--;
        }
        case ',' -> cost += PER_ELEMENT;
        case '"' -> {
          int end = CompactJson.endOfString(body, i);
          cost += 2 * PER_QUOTE + (long) PER_BYTE * (end - i);
          i = end;
        }
        default -> {
          // part of a number or a word
        }
      }
    }
    return Math.max(costliest, cost);
  }
}
