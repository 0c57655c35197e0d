@NullMarked
package io.ottla.benchmarks.harness;

import org.jspecify.annotations.NullMarked;
