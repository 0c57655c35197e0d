package io.ottla.broker.registry;

import io.ottla.common.metadata.registry.RegistryImage;
import io.ottla.common.metadata.registry.StoredSchema;
import io.ottla.common.metadata.registry.SubjectVersion;

/** A version of a subject with its stored schema. */
public record RegisteredVersion(SubjectVersion version, StoredSchema schema) {
  static RegisteredVersion of(RegistryImage image, SubjectVersion version) {
    return new RegisteredVersion(version, image.schema(version.id()).orElseThrow());
  }
}
