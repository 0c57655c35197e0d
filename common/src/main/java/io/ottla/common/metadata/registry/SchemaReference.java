package io.ottla.common.metadata.registry;

import static java.util.Objects.requireNonNull;

/**
 * A schema's reference to a version of a subject.
 *
 * @param name the name that the schema's text uses: an Avro full name, a Protobuf import path or a {@code $ref} URL
 */
public record SchemaReference(String name, String subject, int version) {
  public SchemaReference {
    requireNonNull(name, "name");
    requireNonNull(subject, "subject");
  }
}
