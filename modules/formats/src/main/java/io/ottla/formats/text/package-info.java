/**
 * Converts bytes in any encoding to lines and rows of UTF-8 text, or rejects them with an error that names their
 * probable format.
 */
@NullMarked
package io.ottla.formats.text;

import org.jspecify.annotations.NullMarked;
