package io.ottla.broker.admission;

import io.ottla.broker.heap.HeapPlan;
import io.ottla.common.memory.MemoryBudget;

/**
 * The limits for all clients together, derived from the resources of the process.
 *
 * @param maxFiles the maximum number of file descriptors
 * @param listeners the number of HTTP listeners, which get equal shares
 * @param hasKafka whether the broker also has Kafka listeners
 */
public record ClientCapacity(HeapPlan plan, long maxFiles, int listeners, boolean hasKafka) {
  /** The memory that the buffers and objects of an idle HTTP connection take. */
  public static final long BYTES_PER_CONNECTION = 24 * 1024;
  private static final long BYTES_PER_KAFKA_CONNECTION = 6 * 1024;
  private static final long BYTES_PER_KAFKA_TLS_CONNECTION = 40 * 1024;
  private static final int MIN_CONNECTIONS = 100;
  /** HTTP gets more descriptors than this only if {@link #PRIORITY_KAFKA_FILES} remain for a Kafka listener. */
  private static final int PRIORITY_HTTP_FILES = 20_000;
  private static final int PRIORITY_KAFKA_FILES = 100_000;
  private static final int MAX_PERMITS = 20_000;
  private static final int MIN_PERMITS = 160;

  /** Creates the limits of a broker without a bucket. */
  public ClientCapacity(long heapBytes, long maxFiles, int listeners, boolean hasKafka) {
    this(new HeapPlan(heapBytes), maxFiles, listeners, hasKafka);
  }

  /** Creates the limits of a broker without a bucket and without Kafka listeners. */
  public ClientCapacity(long heapBytes, long maxFiles, int listeners) {
    this(heapBytes, maxFiles, listeners, false);
  }

  /** Returns the memory budget for requests. */
  public long memoryBytes() {
    return plan().requests();
  }

  /**
   * Returns the limit on HTTP connections. The connections of all clients get half of the file descriptors,
   * because logs and connections to other nodes need the rest.
   */
  public int connections() {
    long files = hasKafka ? Math.min(maxFiles / 4, Math.max(PRIORITY_HTTP_FILES, maxFiles / 2 - PRIORITY_KAFKA_FILES))
        : maxFiles / 2;
    return Math.clamp(Math.min(plan().httpConnections() / BYTES_PER_CONNECTION, files), MIN_CONNECTIONS,
        Integer.MAX_VALUE);
  }

  /**
   * Returns the limit on the connections of all Kafka listeners together. They get the descriptors for clients
   * that HTTP connections cannot take.
   */
  public int kafkaConnections(boolean encrypted) {
    long fit = plan().kafkaConnections() / bytesPerKafkaConnection(encrypted);
    return Math.clamp(Math.min(fit, maxFiles / 2 - connections()), MIN_CONNECTIONS, Integer.MAX_VALUE);
  }

  /** Returns the memory that the threads, buffers and objects of an idle Kafka connection take. */
  public static long bytesPerKafkaConnection(boolean encrypted) {
    return encrypted ? BYTES_PER_KAFKA_TLS_CONNECTION : BYTES_PER_KAFKA_CONNECTION;
  }

  /** Returns whether even the minimum number of connections takes more than half of the descriptors. */
  public boolean hasFewDescriptors() {
    return maxFiles / (hasKafka ? 4 : 2) < MIN_CONNECTIONS;
  }

  public int connectionsPerListener() {
    return connections() / listeners;
  }

  /**
   * Returns how many requests one listener may process concurrently. The memory budget does not count a request that
   * has just started, so the permits of all listeners together must fit into half of that budget.
   */
  public int permitsPerListener() {
    int fit = Math.clamp(memoryBytes() / 2 / MemoryBudget.REQUEST_BYTES, MIN_CONNECTIONS, MAX_PERMITS) / listeners;
    return Math.min(fit, Math.max(MIN_PERMITS, fit / 3));
  }

  /** Returns how many live tails fit. They leave a quarter of any listener's connections to other requests. */
  public int tails() {
    return Math.max(1, connectionsPerListener() / 4 * 3);
  }

  /** Returns how many long polls and produce streams, with their connections, fit into the memory budget. */
  public int longLivedRequests(MemoryBudget memory) {
    return (int) Math.min(connections(), memory.largestHolding() / (MemoryBudget.REQUEST_BYTES + BYTES_PER_CONNECTION));
  }
}
