/** Validation of record values against the JSON Schema of their topic, within limits on time and memory. */
@NullMarked
package io.ottla.broker.schema;

import org.jspecify.annotations.NullMarked;
