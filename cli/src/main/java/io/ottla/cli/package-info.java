/**
 * The {@code ottla} command-line tool. It has one class per command, does not use Spring, and reports each kind of
 * failure with its own exit code.
 */
@NullMarked
package io.ottla.cli;

import org.jspecify.annotations.NullMarked;
