/** The {@code backup} and {@code restore} commands, which copy topics, records and groups to and from a directory. */
@NullMarked
package io.ottla.cli.backup;

import org.jspecify.annotations.NullMarked;
