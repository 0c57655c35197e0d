package io.ottla.common.config;

import jakarta.validation.constraints.Positive;
import jakarta.validation.constraints.PositiveOrZero;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.bind.Name;

// @formatter:off: as in NodeConfig
/** The settings for how long a broker remembers idempotency keys and transactional ids. */
public record IdempotencySettings(
    @Name("idempotency.min.window.ms") @DefaultValue("60000")
    @PositiveOrZero(message = "must be a whole number from 0 to 2147483647")
    @Doc("The time in milliseconds for which a broker does not evict an idempotency key for lack of memory, and "
        + "rejects new keys with 429 instead. Also applies to atomic writes. Set the same value on every broker.")
    int minWindowMs,
    @Name("transaction.idempotency.window.ms") @DefaultValue("86400000") @Positive(message = COUNT)
    @Doc("The time in milliseconds after its commit for which the idempotency key of an atomic write is remembered. "
        + "Set the same value on every broker.")
    int atomicWindowMs,
    @Name("transactional.id.expiration.ms") @DefaultValue("604800000") @Positive(message = COUNT)
    @Doc("The time in milliseconds after which a transactional id without an open transaction expires.")
    int transactionalIdExpirationMs) {
  // @formatter:on

  private static final String COUNT = "must be between 1 and 2147483647";
}
