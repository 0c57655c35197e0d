/** Runs the programs in {@code examples/} with the commands of their READMEs. */
@NullMarked
package io.ottla.cluster.examples;

import org.jspecify.annotations.NullMarked;
