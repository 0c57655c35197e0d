/** The base classes and connection options that commands share. */
@NullMarked
package io.ottla.cli.command;

import org.jspecify.annotations.NullMarked;
