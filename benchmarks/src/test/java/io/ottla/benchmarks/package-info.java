@NullMarked
package io.ottla.benchmarks;

import org.jspecify.annotations.NullMarked;
