/** The {@code produce} command, which converts standard input to records and produces them in order per key. */
@NullMarked
package io.ottla.cli.produce;

import org.jspecify.annotations.NullMarked;
