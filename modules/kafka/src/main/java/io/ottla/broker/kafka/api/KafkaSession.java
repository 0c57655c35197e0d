package io.ottla.broker.kafka.api;

import io.ottla.broker.records.direct.ProducerConnection;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The part of a client's connection that handlers may use. Thread-safe. */
public interface KafkaSession {
  /**
   * Returns the connection's only object of the given type, and creates it on first use. An {@link AutoCloseable} is
   * closed after the connection's last request, and must not block then.
   */
  <T> T state(Class<T> type, Supplier<T> factory);

  /**
   * Returns a future that completes if the connection closes during the current request. A handler that waits stops
   * waiting then. Each request has its own future, so callbacks do not accumulate.
   */
  CompletableFuture<Void> disconnected();

  /**
   * Charges bytes to the user's fetch quota, or returns false if the quota is exceeded. It is for a handler that must
   * undo its work if the response cannot have the records.
   */
  boolean chargeFetch(long bytes);

  /** Returns a number that is higher for a connection that the broker has accepted later. */
  long connectionNumber();

  /** Returns a handle to the connection that may be kept after the current request. */
  ProducerConnection producerConnection();
}
