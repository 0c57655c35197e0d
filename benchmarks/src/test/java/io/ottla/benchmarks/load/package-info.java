@NullMarked
package io.ottla.benchmarks.load;

import org.jspecify.annotations.NullMarked;
