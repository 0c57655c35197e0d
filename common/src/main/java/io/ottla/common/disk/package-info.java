/** Disk utilities for controllers and brokers: the I/O threads of a log directory and disk error classification. */
@NullMarked
package io.ottla.common.disk;

import org.jspecify.annotations.NullMarked;
