/** Tests. */
@NullMarked
package io.ottla.cli.work;

import org.jspecify.annotations.NullMarked;
