/** Statistics, and the tables and the chart that the program writes into the manual. */
@NullMarked
package io.ottla.benchmarks.report;

import org.jspecify.annotations.NullMarked;
