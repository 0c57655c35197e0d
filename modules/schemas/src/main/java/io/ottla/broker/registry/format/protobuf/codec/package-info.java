/**
 * Validates Protobuf payloads, and converts them to and from JSON with the library's {@code DynamicMessage} and
 * {@code JsonFormat}. The other classes check the library's input, because the library has no memory limit, changes
 * some invalid values instead of rejecting them, and reports no location.
 */
@NullMarked
package io.ottla.broker.registry.format.protobuf.codec;

import org.jspecify.annotations.NullMarked;
