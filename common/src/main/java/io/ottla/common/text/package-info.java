/** Checksummed text files and spelling suggestions. */
@NullMarked
package io.ottla.common.text;

import org.jspecify.annotations.NullMarked;
