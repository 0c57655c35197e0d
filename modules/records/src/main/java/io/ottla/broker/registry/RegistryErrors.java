package io.ottla.broker.registry;

import io.ottla.broker.registry.format.InvalidSchemaException;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.registry.SchemaReference;
import io.ottla.common.metadata.registry.SubjectNames;
import java.util.Optional;

/** The errors that several of the registry's operations return. */
final class RegistryErrors {
  private RegistryErrors() {
  }

  static void requireValidSubject(String subject) {
    Optional<String> problem = SubjectNames.problem(subject);
    if (problem.isPresent()) {
      throw ErrorCode.INVALID_SUBJECT.exception(problem.get());
    }
  }

  static OttlaException noSubject(String subject) {
    return ErrorCode.SUBJECT_NOT_FOUND.exception("Subject '" + subject + "' not found.");
  }

  static OttlaException noVersion(int version) {
    return ErrorCode.SUBJECT_VERSION_NOT_FOUND.exception("Version " + version + " not found.");
  }

  static OttlaException noSchema(Object id) {
    return ErrorCode.SCHEMA_ID_NOT_FOUND.exception("Schema " + id + " not found.");
  }

  static OttlaException noReference(SchemaReference reference) {
    return ErrorCode.INVALID_REGISTRY_SCHEMA.exception("The reference '" + reference.name() + "' names version "
        + reference.version() + " of subject '" + reference.subject() + "', which does not exist. Register it first.");
  }

  static OttlaException of(InvalidSchemaException failure) {
    return (failure.isTooLarge() ? ErrorCode.SCHEMA_TOO_LARGE : ErrorCode.INVALID_REGISTRY_SCHEMA)
        .exception(String.valueOf(failure.getMessage()));
  }
}
