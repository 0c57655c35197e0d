/** The {@code ottla} command-line tool: one class per command, no Spring, and one exit code per kind of failure. */
@NullMarked
package io.ottla.cli;

import org.jspecify.annotations.NullMarked;
