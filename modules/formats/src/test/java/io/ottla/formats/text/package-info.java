@NullMarked
package io.ottla.formats.text;

import org.jspecify.annotations.NullMarked;
