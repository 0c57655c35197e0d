package io.ottla.broker.records.direct;

import java.nio.ByteBuffer;

/** The network connection whose requests a {@link ProduceQueue} appends. Thread-safe; no method blocks. */
public interface ProducerConnection {
  /** The most requests of one connection that the listener has in progress. */
  int MAX_REQUESTS = 64;

  /**
   * Returns the total time for which the connection has waited for a request while it had none in progress. A pause of
   * the broker's process does not count, because requests may have arrived in the meantime.
   */
  long idleMs();

  /** Returns the time since the broker accepted the connection. */
  long ageMs();

  /** Returns whether the client has sent the name of its library, which kafkajs and some old libraries never do. */
  boolean hasLibraryName();

  /** Returns whether the client's library is known to retry each batch unchanged, and never to rebuild it. */
  boolean retriesUnchanged();

  /** Returns whether the library that has built this batch, which need not be valid, repeats its bytes in a retry. */
  boolean hasRecognizableRetries(ByteBuffer batch);

  /** Sets the memory that the connection keeps for rejected batches. Returns false if an increase does not fit. */
  boolean tryRetain(long bytes);

  /** Returns whether the client can no longer receive responses, so that it may retry on another connection. */
  boolean isClientGone();

  /** Returns whether the broker is waiting for the connection's requests in order to shut down. */
  boolean isStopping();

  /** Sends the responses to the requests in progress, discards all later requests, and closes the connection. */
  void closeAfterResponses();
}
