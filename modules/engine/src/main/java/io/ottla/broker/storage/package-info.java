/**
 * The file system implementation of the storage ports: the layout of a log directory, and the flushes that make it
 * survive a power failure.
 */
@NullMarked
package io.ottla.broker.storage;

import org.jspecify.annotations.NullMarked;
