package io.ottla.common.security;

/**
 * A client quota, which each broker enforces separately.
 *
 * @param entity the clients to which the quota applies
 * @param key the quantity that is limited, such as {@code producer_byte_rate}
 * @param value the limit
 */
public record Quota(QuotaEntity entity, String key, double value) {}
