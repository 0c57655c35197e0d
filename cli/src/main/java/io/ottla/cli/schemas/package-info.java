/** The {@code schemas} commands, and the copying of a schema registry that imports and backups share. */
@NullMarked
package io.ottla.cli.schemas;

import org.jspecify.annotations.NullMarked;
