/** The {@code groups} commands, which administer consumer groups. */
@NullMarked
package io.ottla.cli.groups;

import org.jspecify.annotations.NullMarked;
