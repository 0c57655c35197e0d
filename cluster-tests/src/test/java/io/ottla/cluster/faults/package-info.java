/** The fault run: it starts workloads on real processes, injects faults, and runs the checkers. */
@NullMarked
package io.ottla.cluster.faults;

import org.jspecify.annotations.NullMarked;
