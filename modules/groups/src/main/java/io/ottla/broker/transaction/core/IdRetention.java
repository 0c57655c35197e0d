package io.ottla.broker.transaction.core;

import java.util.concurrent.TimeUnit;

/**
 * How long a coordinator keeps the ids without an open transaction, in milliseconds.
 *
 * @param producerMs for the id of a Kafka producer ({@code transactional.id.expiration.ms})
 * @param keyMs for the idempotency key of an atomic write ({@code transaction.idempotency.window.ms})
 * @param minKeyMs how long such a key is not evicted for lack of memory ({@code idempotency.min.window.ms})
 */
public record IdRetention(long producerMs, long keyMs, long minKeyMs) {
  public static final IdRetention DEFAULT =
      new IdRetention(TimeUnit.DAYS.toMillis(7), TimeUnit.DAYS.toMillis(1), TimeUnit.MINUTES.toMillis(1));

  public IdRetention {
    minKeyMs = Math.min(minKeyMs, keyMs);
  }
}
