/** The commands that list, describe and abort transactions. */
@NullMarked
package io.ottla.cli.transactions;

import org.jspecify.annotations.NullMarked;
