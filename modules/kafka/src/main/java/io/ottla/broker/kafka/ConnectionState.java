package io.ottla.broker.kafka;

import io.ottla.broker.records.direct.ProducerConnection;
import io.ottla.common.record.BatchFormat;
import io.ottla.common.time.MonotonicClock;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The state that a {@link KafkaConnection} shares with its produce requests. Thread-safe. */
final class ConnectionState implements ProducerConnection {
  /** The ApiVersions names of the libraries that retry their batches unchanged. */
  private static final Set<String> RETRY_UNCHANGED = Set.of("apache-kafka-java", "kafka-python");
  /** Occurs in the names or versions of librdkafka, its bindings and kafka-python, and in their default client ids. */
  private static final Pattern RECOGNIZABLE = Pattern.compile("rdkafka|confluent-kafka|kafka-python");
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
  private volatile boolean recognizable;
  private volatile boolean hasHandshakeOfOldJava;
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
    recognizable = retriesUnchanged || RECOGNIZABLE.matcher(library.name() + " " + library.version()).find();
    hasLibraryName = true;
  }

  void onApiVersions(short version) {
    hasHandshakeOfOldJava = version == 1 || version == 2;
  }

  /** Identifies the releases that send no library name, and the bindings of librdkafka that send their own. */
  void onClientId(@Nullable String clientId) {
    if (clientId != null && RECOGNIZABLE.matcher(clientId).lookingAt()) {
      recognizable = true;
    }
  }

  /** Java clients before 2.4 send no name. kafkajs has the same handshake, but its batches have the leader epoch 0. */
  @Override
  public boolean hasRecognizableRetries(ByteBuffer batch) {
    return recognizable || (hasHandshakeOfOldJava && batch.remaining() >= BatchFormat.RECORDS
        && batch.getInt(batch.position() + BatchFormat.PARTITION_LEADER_EPOCH) == -1);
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
