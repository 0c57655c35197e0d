/**
 * Limits the memory that clients can make a process hold, directly or through requests that other nodes forward. This
 * package does no I/O.
 */
@NullMarked
package io.ottla.common.memory;

import org.jspecify.annotations.NullMarked;
