/** The workloads that measure one feature each. */
@NullMarked
package io.ottla.benchmarks.features;

import org.jspecify.annotations.NullMarked;
