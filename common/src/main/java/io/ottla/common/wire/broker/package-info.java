/**
 * Messages that a broker sends to the controllers on its own behalf: registration, heartbeats, ISR changes and metadata
 * fetches.
 */
@NullMarked
package io.ottla.common.wire.broker;

import org.jspecify.annotations.NullMarked;
