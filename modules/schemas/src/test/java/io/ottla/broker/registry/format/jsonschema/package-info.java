@NullMarked
package io.ottla.broker.registry.format.jsonschema;

import org.jspecify.annotations.NullMarked;
