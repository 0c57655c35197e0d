/** The {@code work} command, which runs a program for each record of a queue. */
@NullMarked
package io.ottla.cli.work;

import org.jspecify.annotations.NullMarked;
