package io.ottla.broker.transaction;

import org.jspecify.annotations.Nullable;

/** The coordinator's response to the start of an {@link AtomicWrite}: either a producer or an earlier result. */
public record WriteStart(@Nullable Producer producer, @Nullable String result) {}
