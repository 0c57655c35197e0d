/** The commands of tiered storage. */
@NullMarked
package io.ottla.cli.storage;

import org.jspecify.annotations.NullMarked;
