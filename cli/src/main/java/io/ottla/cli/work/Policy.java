package io.ottla.cli.work;

import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * The settings of a queue that a worker depends on.
 *
 * @param hasDelay whether the queue itself delays a released record
 */
record Policy(String topic, Duration lease, int maxDeliveries, boolean hasDelay, boolean hasDeadLetterTopic) {
  static final Duration MAX_BACKOFF = Duration.ofMinutes(5);
  private static final Duration FIRST_BACKOFF = Duration.ofSeconds(1);
  /** With five deliveries, the waits add up to 85 s, which outlasts an outage of a minute. */
  private static final int BACKOFF_FACTOR = 4;

  static Policy of(JsonNode description) {
    return new Policy(description.path("topic").asString(), Duration.ofMillis(description.path("lease_ms").asLong()),
        description.path("max_deliveries").asInt(Integer.MAX_VALUE),
        description.path("retry_delay_ms").asLong() > 0 || !description.path("retry_ms").isEmpty(),
        description.hasNonNull("dead_letter_topic"));
  }

  boolean isLast(Delivery delivery) {
    return delivery.count() >= maxDeliveries;
  }

  /**
   * Returns the exponential backoff after a failed delivery, or nothing if the queue determines what happens next.
   *
   * @param chosen the first wait that the user has specified, which overrides the queue's waits
   */
  Optional<Duration> backoff(Delivery delivery, @Nullable Duration chosen) {
    if (isLast(delivery) || (chosen == null && hasDelay))
      return Optional.empty();
    long firstMs = (chosen == null ? FIRST_BACKOFF : chosen).toMillis();
    // The conversion to long saturates.
    long grownMs = (long) (firstMs * Math.pow(BACKOFF_FACTOR, delivery.count() - 1));
    return Optional.of(Duration.ofMillis(Math.min(grownMs, MAX_BACKOFF.toMillis())));
  }
}
