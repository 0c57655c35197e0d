/** The state of idempotent producers in a log, and its snapshots. */
@NullMarked
package io.ottla.broker.log.producer;

import org.jspecify.annotations.NullMarked;
