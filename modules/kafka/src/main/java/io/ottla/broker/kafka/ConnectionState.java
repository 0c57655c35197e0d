package io.ottla.broker.kafka;

import io.ottla.broker.records.direct.ProducerConnection;
import io.ottla.common.time.MonotonicClock;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/** The state that a {@link KafkaConnection} shares with its produce requests. Thread-safe. */
final class ConnectionState implements ProducerConnection {
  /** The ApiVersions names of the libraries that retry their batches unchanged. */
  private static final Set<String> RETRY_UNCHANGED = Set.of("apache-kafka-java", "kafka-python");
  /** What a connection may retain without a charge, so that other clients cannot take all of its memory. */
  static final long GUARANTEED_BYTES = 256 * 1024;

  private final AtomicLong idleChecks = new AtomicLong();
  private final ConnectionMemory memory;
  private final MonotonicClock clock;
  private final long acceptedMs;
  private long retainedBytes;
  private boolean closed;
  private volatile boolean hasLibraryName;
  private volatile boolean retriesUnchanged;
  private volatile boolean clientGone;
  private volatile boolean stopping;
  private volatile boolean closesAfterResponses;

  ConnectionState(ConnectionMemory memory, MonotonicClock clock) {
    this.memory = memory;
    this.clock = clock;
    this.acceptedMs = clock.millis();
  }

  @Override
  public long ageMs() {
    return clock.millis() - acceptedMs;
  }

  @Override
  public synchronized boolean tryRetain(long bytes) {
    if (closed) {
      return true;
    }
    boolean fits = memory.tryAdd(Math.max(bytes, GUARANTEED_BYTES) - Math.max(retainedBytes, GUARANTEED_BYTES));
    retainedBytes = fits ? bytes : retainedBytes;
    return fits;
  }

  /** Releases the retained memory. */
  synchronized void close() {
    var _ = tryRetain(0);
    closed = true;
  }

  /** Records that a periodic check has found no request in progress. A paused process makes no checks. */
  void onIdleCheck() {
    idleChecks.incrementAndGet();
  }

  @Override
  public long idleMs() {
    return idleChecks.get() * KafkaServer.CHECK_INTERVAL_MS;
  }

  void onLibrary(ClientSoftware.Library library) {
    retriesUnchanged = RETRY_UNCHANGED.contains(library.name());
    hasLibraryName = true;
  }

  @Override
  public boolean hasLibraryName() {
    return hasLibraryName;
  }

  @Override
  public boolean retriesUnchanged() {
    return retriesUnchanged;
  }

  void onClientGone() {
    clientGone = true;
  }

  @Override
  public boolean isClientGone() {
    return clientGone;
  }

  void stop() {
    stopping = true;
  }

  @Override
  public boolean isStopping() {
    return stopping;
  }

  @Override
  public void closeAfterResponses() {
    closesAfterResponses = true;
  }

  boolean closesAfterResponses() {
    return closesAfterResponses;
  }
}
