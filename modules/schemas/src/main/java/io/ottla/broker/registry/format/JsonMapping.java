package io.ottla.broker.registry.format;

/** The representation of a payload as JSON. */
public enum JsonMapping {
  /** The mapping of typed topics: bare union values and readable logical types, or Protobuf's original field names. */
  PLAIN,
  /**
   * Like {@link #PLAIN}, but Avro input must have the form of the output: no string is converted to a number, a Boolean
   * or null, times are ISO-8601, and a bare value fits only one branch. Such input has the same payload in both.
   */
  STRICT,
  /**
   * Like {@link #PLAIN}, for a value that a newer version has rejected. Avro's bytes do not accept base64 that looks
   * like a number, because it may be an invalid amount for a decimal of that version.
   */
  FALLBACK,
  /** The mapping of the REST Proxy's formats: Avro's JSON encoding, or Protobuf's lowerCamelCase names. */
  PROXY
}
