/** Avro schemas: parsing, compatibility, validation, and the conversion of payloads from and to JSON. */
@NullMarked
package io.ottla.broker.registry.format.avro;

import org.jspecify.annotations.NullMarked;
