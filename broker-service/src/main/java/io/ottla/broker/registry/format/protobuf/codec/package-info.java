/**
 * Validates Protobuf payloads, and converts them to and from Protobuf's JSON mapping. The conversions stream between
 * the two encodings without building messages, so their memory is bounded and their errors have a location.
 */
@NullMarked
package io.ottla.broker.registry.format.protobuf.codec;

import org.jspecify.annotations.NullMarked;
