/** Converts bytes to lines of UTF-8 text, and rejects invalid text with the number of its line. */
@NullMarked
package io.ottla.formats.text;

import org.jspecify.annotations.NullMarked;
