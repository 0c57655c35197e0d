/** JSON Schema in the registry. It translates every draft to one model, which is compared and validated. */
@NullMarked
package io.ottla.broker.registry.format.jsonschema;

import org.jspecify.annotations.NullMarked;
