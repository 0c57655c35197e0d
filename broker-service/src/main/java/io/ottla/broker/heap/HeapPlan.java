package io.ottla.broker.heap;

import java.util.Arrays;
import java.util.stream.Collectors;

/**
 * The division of a broker's heap. Requests have a fixed part, so that a broker that is full of state still serves its
 * clients. The {@link HeapShare shares} for state add up to more than the rest, because a broker rarely needs all of
 * them together. Each share therefore has a reserved part, and borrows the remainder from a common total.
 */
public record HeapPlan(long heapBytes) {

  /** Returns the memory budget for requests and connections. With a larger part of a small heap, GC takes the CPU. */
  public long requests() {
    return heapBytes / 5 * 2;
  }

  /** Returns the part of {@link #requests} that idle HTTP connections may take. */
  public long httpConnections() {
    return heapBytes / 6;
  }

  /** Returns the part of {@link #requests} that idle Kafka connections may take. */
  public long kafkaConnections() {
    return heapBytes / 8;
  }

  /** Returns the limit for all shares together. It leaves a quarter of the heap for code, metadata and replicas. */
  public long state() {
    return heapBytes / 4 * 3 - requests();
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
    return "heap=" + heapBytes + " requests=" + requests() + " state=" + state() + Arrays.stream(HeapShare.values())
        .map(share -> " " + share.label() + "=" + maximum(share)).collect(Collectors.joining());
  }
}
