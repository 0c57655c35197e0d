/** JSON in keys and values: its limits, the canonical form of a key, and the detection of JSON in stored bytes. */
@NullMarked
package io.ottla.formats.json;

import org.jspecify.annotations.NullMarked;
