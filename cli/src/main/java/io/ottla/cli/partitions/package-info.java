/** The {@code partitions} commands: reassignment, leader election and replica comparison. */
@NullMarked
package io.ottla.cli.partitions;

import org.jspecify.annotations.NullMarked;
