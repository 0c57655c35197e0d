@NullMarked
package io.ottla.benchmarks.report;

import org.jspecify.annotations.NullMarked;
