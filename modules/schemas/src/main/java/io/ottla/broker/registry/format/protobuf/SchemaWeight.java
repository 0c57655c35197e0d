package io.ottla.broker.registry.format.protobuf;

import io.ottla.broker.registry.format.InvalidSchemaException;

/** Estimates and limits the heap that a schema needs together with its imports, before the memory is allocated. */
final class SchemaWeight {
  /** A message, field or other declaration, with its descriptor and its part of a codec. */
  static final int DECLARATION = 600;
  /** A part of a name, an element of a list, or a member of an option's value. */
  static final int ELEMENT = 60;
  private static final long MAX_BYTES = 24 * 1024 * 1024;

  private long bytes;

  void add(long more) {
    bytes += more;
    if (bytes > MAX_BYTES) {
      throw InvalidSchemaException.tooLarge("The schema and its imports need more than " + (MAX_BYTES >> 20)
          + " MiB of memory. Use fewer declarations or shorter names.");
    }
  }

  long bytes() {
    return bytes;
  }
}
