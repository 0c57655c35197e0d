/** The commands that start and stop a local cluster, and {@code status}. */
@NullMarked
package io.ottla.cli.cluster;

import org.jspecify.annotations.NullMarked;
