package io.ottla.broker.heap;

import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * The division of a broker's heap. The {@link HeapShare shares} add up to more than the heap, because a broker rarely
 * needs all of them together. Each share therefore has a reserved part that is always available, and borrows the rest
 * from a total that all shares have in common.
 */
public record HeapPlan(long heapBytes) {

  /** Returns the limit for all shares together. The rest is for metadata, replicas and the garbage collector. */
  public long total() {
    return heapBytes / 4 * 3;
  }

  /** Returns the size that a share can reach while the total has room. */
  public long maximum(HeapShare share) {
    return share.of(heapBytes);
  }

  /** Returns the part of a share that no other share can take. */
  public long reserved(HeapShare share) {
    return maximum(share) / 4;
  }

  /** Returns the plan as the fields of a log event. */
  public String describe() {
    return "heap_bytes=" + heapBytes + " total_bytes=" + total() + Arrays.stream(HeapShare.values())
        .map(share -> " " + share.name().toLowerCase(Locale.ROOT) + "_bytes=" + maximum(share))
        .collect(Collectors.joining());
  }
}
