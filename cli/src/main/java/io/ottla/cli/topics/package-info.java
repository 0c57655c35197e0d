/** The {@code topics} commands. */
@NullMarked
package io.ottla.cli.topics;

import org.jspecify.annotations.NullMarked;
