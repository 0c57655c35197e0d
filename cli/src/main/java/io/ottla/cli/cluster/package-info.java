/** The commands that start, stop and show a cluster: {@code up}, {@code dev}, {@code node}, {@code down} and
 * {@code status}. */
@NullMarked
package io.ottla.cli.cluster;

import org.jspecify.annotations.NullMarked;
