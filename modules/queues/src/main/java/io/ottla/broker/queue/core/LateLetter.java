package io.ottla.broker.queue.core;

import java.util.UUID;

/**
 * Identifies one of the {@link LateLetters}. Brokers exchange it as JSON, so its names must not change.
 *
 * @param signer the id of the queue that has signed the letter
 */
public record LateLetter(UUID signer, long serial) {}
