package io.ottla.broker.http.api.records.produce;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.memory.HeldMemory;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/**
 * The position in the body of each record of a request that skips invalid lines, and the lines that were found invalid.
 * A <em>line</em> is any part of the body that would become a record. Not thread-safe.
 */
final class SourceLines {
  static final int MAX_REASON_LENGTH = 500;
  private static final int FIELDS = 3;
  /** The reasons take at most this fraction of the request's memory limit, so that any number of lines may fail. */
  private static final int REASONS_DIVISOR = 6;
  private static final int STRING_BYTES = 48;
  private static final String OMITTED = "The reason is omitted, because the request has too many invalid lines.";

  private final byte[] text;
  private final HeldMemory memory;
  private final List<Invalid> invalid = new ArrayList<>();
  private int[] positions = new int[FIELDS];
  private int records;
  private long reasonBytes;

  /** An invalid line: its number, and its range in {@link #text}. */
  record Invalid(int line, int from, int to, ErrorCode code, String reason) {}

  SourceLines(byte[] text, HeldMemory memory) {
    this.text = text;
    this.memory = memory;
  }

  byte[] text() {
    return text;
  }

  /** Stores the position of the request's next record. */
  void addRecord(int from, int to, int line) {
    int at = FIELDS * records++;
    positions = at == positions.length ? Arrays.copyOf(positions, 2 * at) : positions;
    positions[at] = from;
    positions[at + 1] = to;
    positions[at + 2] = line;
  }

  /** Adds a line that did not become a record. */
  void addInvalid(int from, int to, int line, ErrorCode code, String reason) {
    String kept = reason.length() > MAX_REASON_LENGTH ? reason.substring(0, MAX_REASON_LENGTH) : reason;
    long bytes = STRING_BYTES + (kept.chars().allMatch(c -> c <= 0xff) ? 1L : 2L) * kept.length();
    boolean fits = reasonBytes + bytes <= memory.largest() / REASONS_DIVISOR && memory.tryAdd(bytes);
    reasonBytes += fits ? bytes : 0;
    invalid.add(new Invalid(line, from, to, code, fits ? kept : OMITTED));
  }

  /** Adds the line of a record that the topic has rejected. */
  void reject(int record, ErrorCode code, String reason) {
    int at = FIELDS * record;
    addInvalid(positions[at], positions[at + 1], positions[at + 2], code, reason);
  }

  /** Returns the invalid lines in the order of the body. */
  List<Invalid> invalid() {
    invalid.sort(Comparator.comparingInt(Invalid::from));
    return invalid;
  }
}
