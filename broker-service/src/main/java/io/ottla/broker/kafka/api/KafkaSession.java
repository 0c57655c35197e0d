package io.ottla.broker.kafka.api;

import io.ottla.broker.records.direct.ProducerConnection;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The part of a client's connection that handlers may use. Thread-safe. */
public interface KafkaSession {
  /** Returns the connection's only object of the given type, and creates it on first use. */
  <T> T state(Class<T> type, Supplier<T> factory);

  /**
   * Returns a future that completes if the connection closes during the current request. A handler that waits stops
   * waiting then. Each request has its own future, so callbacks do not accumulate.
   */
  CompletableFuture<Void> disconnected();

  /** Returns a handle to the connection that may be kept after the current request. */
  ProducerConnection producerConnection();
}
