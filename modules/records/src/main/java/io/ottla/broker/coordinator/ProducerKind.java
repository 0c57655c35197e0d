package io.ottla.broker.coordinator;

import java.util.OptionalLong;

/**
 * Divides the producer ids between brokers and clients. If a client could write with a broker's id, the leader would
 * take the broker's next batch for a duplicate, and acknowledge records that it has not written.
 */
public enum ProducerKind {
  /** A broker that writes the records of the REST API. It uses even ids. */
  BROKER,
  /** A client that builds its own batches. It uses odd ids. */
  CLIENT;

  /** Returns the kind of producer that may use this id, which must not be negative. */
  public static ProducerKind of(long producerId) {
    return producerId % 2 == 0 ? BROKER : CLIENT;
  }

  /** Returns a source that skips the ids of the other kind. */
  public ProducerIdSource idsFrom(ProducerIdSource all) {
    return () -> {
      OptionalLong id = all.next();
      while (id.isPresent() && of(id.getAsLong()) != this) {
        id = all.next();
      }
      return id;
    };
  }
}
