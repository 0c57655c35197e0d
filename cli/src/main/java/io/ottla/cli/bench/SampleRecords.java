package io.ottla.cli.bench;

import java.util.Random;

/** Generates JSON keys and values for a benchmark. The same seed yields the same sequence. */
public final class SampleRecords {
  private static final int KEYS = 10_000;

  private final int valueBytes;
  private final Random random;

  public SampleRecords(int valueBytes, long seed) {
    this.valueBytes = valueBytes;
    this.random = new Random(seed);
  }

  public String key() {
    return "\"customer-" + random.nextInt(KEYS) + "\"";
  }

  /** Returns a JSON object of the configured size, or slightly larger if its fields do not fit into that size. */
  public String value() {
    StringBuilder value = new StringBuilder("{\"amount\":").append(random.nextInt(100_000)).append(",\"note\":\"");
    while (value.length() < valueBytes - 2) {
      value.append((char) ('a' + random.nextInt(26)));
    }
    return value.append("\"}").toString();
  }
}
