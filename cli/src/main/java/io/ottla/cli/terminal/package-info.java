/** The input and output of commands: standard streams, tables, progress lines and exit codes. */
@NullMarked
package io.ottla.cli.terminal;

import org.jspecify.annotations.NullMarked;
