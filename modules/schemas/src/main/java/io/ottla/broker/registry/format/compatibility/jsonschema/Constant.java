package io.ottla.broker.registry.format.compatibility.jsonschema;

import org.jspecify.annotations.Nullable;

/**
 * A value of {@code enum} or {@code const}.
 *
 * @param json a text that is the same for equal values
 * @param scalar the String or BigDecimal, if the value is a string or a number
 */
public record Constant(JsonType type, String json, @Nullable Object scalar) {}
