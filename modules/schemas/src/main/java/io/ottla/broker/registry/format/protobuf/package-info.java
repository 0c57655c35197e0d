/**
 * Protobuf schemas. As in protoc, a {@code FileDescriptorProto} is also the syntax tree. In its <em>source form</em>,
 * type names are as written and every option is uninterpreted. Linking resolves the names and the options.
 */
@NullMarked
package io.ottla.broker.registry.format.protobuf;

import org.jspecify.annotations.NullMarked;
