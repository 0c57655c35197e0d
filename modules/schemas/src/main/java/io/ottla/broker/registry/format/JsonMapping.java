package io.ottla.broker.registry.format;

/** The representation of a payload as JSON. */
public enum JsonMapping {
  /** The mapping of typed topics: bare union values and readable logical types, or Protobuf's original field names. */
  PLAIN,
  /** The mapping of the REST Proxy's formats: Avro's JSON encoding, or Protobuf's lowerCamelCase names. */
  PROXY
}
