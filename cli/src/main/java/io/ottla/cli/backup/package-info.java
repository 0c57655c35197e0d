/**
 * The {@code backup} and {@code restore} commands, which copy a cluster's topics, records and consumer groups to and
 * from a directory.
 */
@NullMarked
package io.ottla.cli.backup;

import org.jspecify.annotations.NullMarked;
