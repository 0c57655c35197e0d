package io.ottla.broker.transaction.core;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.ottla.broker.coordinator.core.Producer;
import org.jspecify.annotations.Nullable;

/**
 * The coordinator's response to the start of an {@link AtomicWrite}: either a producer or an earlier result.
 *
 * @param windowMs how long the coordinator currently remembers the user's idempotency keys
 */
public record WriteStart(@Nullable Producer producer, @Nullable String result,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) long windowMs) {}
