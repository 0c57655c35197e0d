package io.ottla.common.security;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A client quota, which each broker enforces separately.
 *
 * @param entity the clients to which the quota applies
 * @param key the quantity that is limited, such as {@code producer_byte_rate}
 * @param value the limit
 */
public record Quota(QuotaEntity entity, String key, double value) {
  /** The error message for a quota whose entity is not a user. */
  public static final String ONLY_USERS =
      "Quotas can be set for a user or as the default for all users, but not for client ids or IP addresses.";
  private static final List<String> KEYS = List.of("consumer_byte_rate", "producer_byte_rate", "request_rate");

  /** Returns the validation error for a quota, or empty if it is valid. A null value removes the quota. */
  public static Optional<String> problem(QuotaEntity entity, String key, @Nullable Double value) {
    if (entity.user() == null || entity.clientId() != null || entity.ip() != null) {
      return Optional.of(ONLY_USERS);
    }
    if (!KEYS.contains(key)) {
      return Optional.of("The quota key must be one of " + KEYS + ".");
    }
    return value == null || (value > 0 && value < Double.POSITIVE_INFINITY)
        ? Optional.empty()
        : Optional.of("A quota must be a finite number greater than 0.");
  }
}
