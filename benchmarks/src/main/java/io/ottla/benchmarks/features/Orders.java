package io.ottla.benchmarks.features;

import io.ottla.benchmarks.cluster.BenchmarkFailure;
import java.util.BitSet;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Sample records: numbered JSON documents of 420 bytes with 18 fields each. */
final class Orders {
  static final int VALUE_BYTES = 420;
  private static final String START = "{\"order\":";

  private Orders() {
  }

  /** Returns the orders 0 to {@code count - 1}. */
  static Stream<String> values(int count) {
    Random random = new Random(1);
    return IntStream.range(0, count).mapToObj(order -> value(order, random.nextInt(10_000), random));
  }

  private static String value(int order, int customer, Random random) {
    StringBuilder value = new StringBuilder(START).append(order).append(",\"customer\":").append(customer)
        .append(",\"created\":\"2026-03-01T12:00:00Z\",\"paid\":true,\"currency\":\"EUR\",\"address\":{\"street\":\"")
        .append(random.nextInt(200)).append(" Station Road\",\"city\":\"Leeds\",\"country\":\"GB\"},\"items\":[");
    for (int item = 0; item < 2; item++) {
      value.append(item == 0 ? "" : ",").append("{\"sku\":\"A-").append(random.nextInt(100_000))
          .append("\",\"quantity\":").append(1 + random.nextInt(9)).append(",\"price\":").append(random.nextInt(500))
          .append(".95}");
    }
    value.append("],\"channel\":\"web\",\"note\":\"");
    while (value.length() < VALUE_BYTES - 2) {
      value.append((char) ('a' + random.nextInt(26)));
    }
    return value.append("\"}").toString();
  }

  /** Checks that a consumer receives each order exactly once. */
  static final class Tally {
    private final int expected;
    private final BitSet seen = new BitSet();
    private int count;

    Tally(int expected) {
      this.expected = expected;
    }

    /** Counts the orders in a response, and returns their number. */
    int add(String text) {
      int before = count;
      for (int at = text.indexOf(START); at >= 0; at = text.indexOf(START, at + VALUE_BYTES)) {
        int from = at + START.length();
        if (!text.startsWith("\"}", at + VALUE_BYTES - 2)) {
          throw new BenchmarkFailure("An order is incomplete: " + text.substring(at));
        }
        seen.set(Integer.parseInt(text, from, text.indexOf(',', from), 10));
        count++;
      }
      return count - before;
    }

    boolean isComplete() {
      return count >= expected;
    }

    void verify(String consumer) {
      if (count != expected || seen.nextClearBit(0) != expected) {
        throw new BenchmarkFailure(consumer + " delivered " + count + " records, of which " + seen.cardinality()
            + " were distinct, but the topic has " + expected);
      }
    }
  }
}
