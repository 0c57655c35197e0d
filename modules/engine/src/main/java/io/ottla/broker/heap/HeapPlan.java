package io.ottla.broker.heap;

import java.util.Arrays;
import java.util.stream.Collectors;

/**
 * The division of a broker's heap. Requests have a fixed part, so that a broker that is full of state still serves its
 * clients. The {@link HeapShare shares} for state add up to more than the rest, because a broker rarely needs all of
 * them together. Each share therefore has a reserved part, and borrows the remainder from a common total.
 *
 * @param hasBucket whether tiered storage has a share, by which the requests and all state shrink in proportion
 */
public record HeapPlan(long heapBytes, boolean hasBucket) {

  /** Creates the plan of a broker without a bucket. */
  public HeapPlan(long heapBytes) {
    this(heapBytes, false);
  }

  /** Returns the share for the caches and the transfers of tiered storage. */
  public long remoteStorage() {
    return hasBucket ? heapBytes / 8 : 0;
  }

  /** Returns the part of {@link #remoteStorage} for the manifests and pages that all tasks share. */
  public long manifestCache() {
    return remoteStorage() / 8;
  }

  /** Returns the part of {@link #remoteStorage} for the manifests, pages and indexes of reads. */
  public long indexCache() {
    return remoteStorage() / 4;
  }

  /** Returns the part of {@link #remoteStorage} for the buffers of uploads and copies. */
  public long transfers() {
    return remoteStorage() - manifestCache() - indexCache();
  }

  /** Returns the size to which the fractions for requests and state apply. Together they take three quarters of it. */
  private long base() {
    return heapBytes - remoteStorage() / 3 * 4;
  }

  /** Returns the memory budget for requests and connections. With a larger part of a small heap, GC takes the CPU. */
  public long requests() {
    return base() / 5 * 2;
  }

  /** Returns the part of {@link #requests} that idle HTTP connections may take. */
  public long httpConnections() {
    return base() / 6;
  }

  /** Returns the part of {@link #requests} that idle Kafka connections may take. */
  public long kafkaConnections() {
    return base() / 8;
  }

  /** Returns the limit for all shares together. It leaves a quarter of the heap for code, metadata and replicas. */
  public long state() {
    return heapBytes / 4 * 3 - requests() - remoteStorage();
  }

  /** Returns the part of that quarter for copies of the appends that are not journaled and replicated yet. */
  public long lastAppends() {
    return heapBytes / 64;
  }

  /**
   * Returns the bound for the state that all coordinators keep in memory. A broker may take over the state of many
   * others, so the bound includes the memory for requests.
   */
  public long loadedState() {
    return base() / 4 * 3;
  }

  /** Returns the size that a share can reach while the total has room. */
  public long maximum(HeapShare share) {
    return share.of(base());
  }

  /** Returns the part of a share that no other share can take. */
  public long reserved(HeapShare share) {
    return maximum(share) / 4;
  }

  /** Returns the plan as the fields of a log event. */
  public String describe() {
    return "heap=" + heapBytes + " requests=" + requests() + " state=" + state() + Arrays.stream(HeapShare.values())
        .map(share -> " " + share.label() + "=" + maximum(share)).collect(Collectors.joining())
        + (hasBucket ? " remote_storage=" + remoteStorage() : "");
  }
}
