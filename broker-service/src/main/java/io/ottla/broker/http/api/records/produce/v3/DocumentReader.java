package io.ottla.broker.http.api.records.produce.v3;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Splits a streamed body into consecutive JSON objects without parsing them. Not thread-safe. */
final class DocumentReader {
  private static final int FIRST_BYTES = 8 * 1024;

  private final InputStream in;
  private final int maxBytes;
  private final HeldMemory memory;
  private byte[] buffer = new byte[FIRST_BYTES];
  private int from;
  private int to;

  /**
   * @param memory is charged when the buffer grows for a large object
   */
  DocumentReader(InputStream in, int maxBytes, HeldMemory memory) {
    this.in = in;
    this.maxBytes = maxBytes;
    this.memory = memory;
  }

  /**
   * Returns the next object as soon as its last byte has arrived, or null at the end of the body.
   *
   * @throws OttlaException if the object is malformed or too large; the stream cannot continue then
   */
  byte @Nullable [] next() throws IOException {
    while (from == to || isBlank(buffer[from])) {
      if (from == to) {
        if (!fill()) {
          return null;
        }
      } else {
        from++;
      }
    }
    if (buffer[from] != '{') {
      throw ErrorCode.MALFORMED_BODY.exception("The body must be a sequence of JSON objects, not an array.");
    }
    int length = length();
    byte[] document = Arrays.copyOfRange(buffer, from, from + length);
    from += length;
    return document;
  }

  /**
   * Parses up to {@code max} records. A malformed object ends the list as a rejected record.
   *
   * @throws OttlaException BUSY, because the records of a request with an idempotency key must depend only on its body
   */
  List<RecordDocument> readUpTo(int max) throws IOException {
    List<RecordDocument> documents = new ArrayList<>();
    try {
      for (byte[] json = next(); json != null; json = documents.size() < max ? next() : null) {
        documents.add(RecordDocument.read(json, false));
      }
    } catch (OttlaException e) {
      if (e.code() == ErrorCode.BUSY) {
        throw e;
      }
      documents.add(RecordDocument.rejected(null, e));
    }
    return documents;
  }

  private static boolean isBlank(byte b) {
    return b == ' ' || b == '\n' || b == '\r' || b == '\t';
  }

  /** Returns the length in bytes of the JSON object at the current position, reading more input as needed. */
  private int length() throws IOException {
    int depth = 0;
    boolean inString = false;
    for (int length = 0;; length++) {
      byte b = at(length);
      if (inString) {
        if (b == '\\') {
          length++;
        }
        inString = b != '"';
      } else if (b == '{' || b == '[') {
        depth++;
      } else if (b == '}' || b == ']') {
        depth--;
        if (depth == 0) {
          return length + 1;
        }
      } else {
        inString = b == '"';
      }
    }
  }

  private byte at(int index) throws IOException {
    while (from + index >= to) {
      if (!fill()) {
        throw ErrorCode.MALFORMED_BODY.exception("The last record is truncated.");
      }
    }
    return buffer[from + index];
  }

  /** Blocks until more bytes arrive. Returns false at the end of the body. */
  private boolean fill() throws IOException {
    if (to == buffer.length) {
      compactOrGrow();
    }
    int read = in.read(buffer, to, buffer.length - to);
    to += Math.max(0, read);
    return read >= 0;
  }

  private void compactOrGrow() {
    int kept = to - from;
    if (kept >= maxBytes) {
      throw ErrorCode.REQUEST_TOO_LARGE.exception("A record of the request is larger than " + maxBytes + " bytes.");
    }
    int size = kept < FIRST_BYTES ? FIRST_BYTES : Math.min(2 * kept, maxBytes);
    memory.add(size - buffer.length);
    byte[] next = size == buffer.length ? buffer : new byte[size];
    System.arraycopy(buffer, from, next, 0, kept);
    buffer = next;
    from = 0;
    to = kept;
  }
}
