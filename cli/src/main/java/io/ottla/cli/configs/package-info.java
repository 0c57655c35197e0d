/** The {@code configs} commands, and the options and output that they share with topic settings. */
@NullMarked
package io.ottla.cli.configs;

import org.jspecify.annotations.NullMarked;
