/** Tests. */
@NullMarked
package io.ottla.cli.backup;

import org.jspecify.annotations.NullMarked;
