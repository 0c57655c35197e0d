/** A model of JSON Schema that is independent of drafts and libraries, and the compatibility rules on it. */
@NullMarked
package io.ottla.broker.registry.format.compatibility.jsonschema;

import org.jspecify.annotations.NullMarked;
