/**
 * Decodes keys and values in the schema registry's wire format to JSON, for every kind of reader. {@link Decodings} is
 * the entry point.
 */
@NullMarked
package io.ottla.broker.records.decode;

import org.jspecify.annotations.NullMarked;
