package io.ottla.broker.registry.format.provider;

import io.ottla.broker.registry.format.SchemaFormat;
import io.ottla.broker.registry.format.avro.AvroFormat;
import io.ottla.broker.registry.format.jsonschema.JsonSchemaFormat;
import io.ottla.broker.registry.format.protobuf.ProtobufFormat;
import io.ottla.common.metadata.registry.SchemaType;

/** The factory of schema formats. A format loads its libraries when it parses its first schema. */
public final class SchemaFormats {
  private SchemaFormats() {
  }

  public static SchemaFormat of(SchemaType type) {
    return switch (type) {
      case AVRO -> new AvroFormat();
      case PROTOBUF -> new ProtobufFormat();
      case JSON -> new JsonSchemaFormat();
    };
  }
}
