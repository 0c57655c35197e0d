package io.ottla.broker.records.typed;

import io.ottla.broker.registry.AuthorizedRegistry;
import io.ottla.broker.registry.RegisteredSchemas;
import io.ottla.broker.registry.RegisteredVersion;
import io.ottla.broker.registry.SchemaClient;
import io.ottla.broker.registry.SubjectSchema;
import io.ottla.broker.registry.Submission;
import io.ottla.broker.registry.format.ParsedSchema;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.registry.RegistryImage;
import io.ottla.common.metadata.registry.RegistryMode;
import io.ottla.common.metadata.registry.SchemaType;
import org.jspecify.annotations.Nullable;

/** Looks up, parses and registers the schemas whose texts a produce request contains. Not thread-safe. */
final class SchemaTexts {
  private final RegisteredSchemas schemas;
  private final AuthorizedRegistry registry;
  private final SchemaClient client;
  /** Only one parsed schema is kept, because each record can have a text of its own. */
  private @Nullable Parsed last;

  record Text(SchemaType type, String text) {}

  private record Parsed(Text text, ParsedSchema schema) {}

  SchemaTexts(RegisteredSchemas schemas, AuthorizedRegistry registry, SchemaClient client) {
    this.schemas = schemas;
    this.registry = registry;
    this.client = client;
  }

  /**
   * Returns the live version that has the schema, or null if the client can register it. Otherwise throws the error of
   * the registration, so that the request fails before it has registered any of its other schemas.
   */
  @Nullable
  SubjectSchema find(String subject, Text text) {
    Submission submission = Submission.of(text.type(), text.text());
    try {
      RegisteredVersion found = registry.lookUp(subject, submission, false);
      return new SubjectSchema(subject, found.version().version(), schemas.resolve(found.schema()));
    } catch (OttlaException e) {
      if (e.code() != ErrorCode.SUBJECT_NOT_FOUND && e.code() != ErrorCode.SCHEMA_ID_NOT_FOUND) {
        throw e;
      }
    }
    client.requireWritable(subject);
    if (schemas.image().effectiveMode(subject) == RegistryMode.READWRITE
        && registry.check(subject, submission).isEmpty()) {
      return null;
    }
    return register(subject, text); // fails, unless the cause has just been removed
  }

  SubjectSchema register(String subject, Text text) {
    RegistryImage before = schemas.image();
    SubjectSchema added = registry.registerText(subject, text.type(), text.text(), client::warn);
    client.warnOfKeyChange(before, subject, added.version(), added.schema().id());
    return added;
  }

  ParsedSchema parse(Text text) {
    Parsed parsed = last;
    if (parsed == null || !parsed.text().equals(text)) {
      parsed = new Parsed(text, registry.parse(text.type(), text.text()));
      last = parsed;
    }
    return parsed.schema();
  }
}
