package io.ottla.broker.registry.format.provider;

import io.ottla.broker.registry.format.InvalidSchemaException;
import io.ottla.broker.registry.format.SchemaFormat;
import io.ottla.broker.registry.format.avro.AvroFormat;
import io.ottla.broker.registry.format.protobuf.ProtobufFormat;
import io.ottla.common.metadata.registry.SchemaType;

/** The factory of schema formats. A format loads its libraries when it parses its first schema. */
public final class SchemaFormats {
  private SchemaFormats() {
  }

  public static SchemaFormat of(SchemaType type) {
    return switch (type) {
      // Avro
      case AVRO -> new AvroFormat();
      // Protobuf
      case PROTOBUF -> new ProtobufFormat();
      // JSON Schema
      case JSON -> unsupported(type);
    };
  }

  private static SchemaFormat unsupported(SchemaType type) {
    throw new InvalidSchemaException(type + " schemas are not supported.");
  }
}
