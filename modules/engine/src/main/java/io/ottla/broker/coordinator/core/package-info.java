/**
 * The building blocks of a coordinator that stores its state in a partition of a compacted internal topic: the record,
 * its field encoding, and the interface to the log.
 */
@NullMarked
package io.ottla.broker.coordinator.core;

import org.jspecify.annotations.NullMarked;
