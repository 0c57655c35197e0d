package io.ottla.broker.admission;

import io.ottla.common.memory.MemoryBudget;

/**
 * The limits for all clients together, derived from the resources of the process.
 *
 * @param maxFiles the maximum number of file descriptors
 * @param listeners the number of client listeners, which get equal shares
 */
public record ClientCapacity(long heapBytes, long maxFiles, int listeners) {
  /** The memory that the buffers and objects of an idle connection take. */
  public static final long BYTES_PER_CONNECTION = 24 * 1024;
  private static final int MIN_CONNECTIONS = 100;
  private static final int MAX_CONNECTIONS = 20_000;
  private static final int MIN_PERMITS = 160;

  /** Returns the memory budget for requests. With a larger share of a small heap, GC takes most of the CPU. */
  public long memoryBytes() {
    return heapBytes / 5 * 2;
  }

  /**
   * Returns the connection limit. Client connections get a sixth of the heap and half of the file descriptors. Logs and
   * connections to other nodes need the other descriptors.
   */
  public int connections() {
    return Math.clamp(Math.min(heapBytes / 6 / BYTES_PER_CONNECTION, maxFiles / 2), MIN_CONNECTIONS, MAX_CONNECTIONS);
  }

  /** Returns whether even the minimum number of connections takes more than half of the descriptors. */
  public boolean hasFewDescriptors() {
    return maxFiles / 2 < MIN_CONNECTIONS;
  }

  public int connectionsPerListener() {
    return connections() / listeners;
  }

  /**
   * Returns how many requests one listener may process concurrently. The memory budget does not count a request that
   * has just started, so the permits of all listeners together must fit into a fifth of the heap.
   */
  public int permitsPerListener() {
    int fit = Math.clamp(heapBytes / 5 / MemoryBudget.REQUEST_BYTES, MIN_CONNECTIONS, MAX_CONNECTIONS) / listeners;
    return Math.min(fit, Math.max(MIN_PERMITS, fit / 3));
  }

  /** Returns how many long polls and produce streams, with their connections, fit into the memory budget. */
  public int longLivedRequests(MemoryBudget memory) {
    return (int) Math.min(connections(), memory.largestHolding() / (MemoryBudget.REQUEST_BYTES + BYTES_PER_CONNECTION));
  }
}
