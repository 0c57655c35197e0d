/** The workloads with many producers and many partitions, on disks whose flushes are delayed. */
@NullMarked
package io.ottla.benchmarks.disks;

import org.jspecify.annotations.NullMarked;
