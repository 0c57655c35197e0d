/** Microbenchmarks of the data path and of metadata changes, run by {@code benchmarks/micro.sh}. */
@NullMarked
package io.ottla.benchmarks.micro;

import org.jspecify.annotations.NullMarked;
