/**
 * Disk utilities shared by controllers and brokers: the I/O threads of a log directory and the classification of disk
 * errors.
 */
@NullMarked
package io.ottla.common.disk;

import org.jspecify.annotations.NullMarked;
