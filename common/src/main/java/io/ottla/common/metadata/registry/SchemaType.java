package io.ottla.common.metadata.registry;

/** The languages of registered schemas. The names are those of Confluent's API, and are stored. */
public enum SchemaType {
  AVRO,
  PROTOBUF,
  /** JSON Schema. */
  JSON
}
