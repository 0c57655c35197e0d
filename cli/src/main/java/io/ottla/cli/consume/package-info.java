/** The {@code consume} command, which prints the records of partitions as lines on standard output. */
@NullMarked
package io.ottla.cli.consume;

import org.jspecify.annotations.NullMarked;
