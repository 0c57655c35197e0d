package io.ottla.broker.queue.core;

import org.jspecify.annotations.Nullable;

/**
 * A failed attempt to post a record to a subscription's URL.
 *
 * @param status the receiver's HTTP status, or null if there was no response
 */
public record PushFailure(long atMs, @Nullable Integer status, String error) {}
