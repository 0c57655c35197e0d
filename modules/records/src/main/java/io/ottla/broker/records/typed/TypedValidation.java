package io.ottla.broker.records.typed;

import io.ottla.broker.registry.RegisteredSchemas;
import io.ottla.broker.registry.ResolvedSchema;
import io.ottla.broker.registry.format.Frame;
import io.ottla.broker.registry.format.InvalidPayloadException;
import io.ottla.broker.registry.format.PayloadBudget;
import io.ottla.broker.registry.format.PayloadCodec;
import io.ottla.broker.registry.format.WireFormat;
import io.ottla.broker.schema.Violation;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.registry.SchemaType;
import io.ottla.common.metadata.registry.StoredSchema;
import io.ottla.common.metadata.settings.RecordPart;
import io.ottla.common.metadata.settings.SubjectNameStrategy;
import io.ottla.common.metadata.settings.TopicTyping.Rule;
import io.ottla.common.metadata.settings.TopicTyping.Validation;
import io.ottla.common.record.Header;
import java.nio.ByteBuffer;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Validates the keys and values of one request against the rules of their topics. Before it rejects a schema id, it
 * catches up with the metadata, once per request. Methods block, so they must not run on the event loop. They throw
 * {@link InvalidPayloadException} for invalid data, and {@link OttlaException} if the request exceeds a limit or the
 * metadata may be out of date. Not thread-safe.
 */
public final class TypedValidation {
  private final RegisteredSchemas schemas;
  private final PayloadBudget budget;
  private final IntPredicate mayRead;
  private final Map<Integer, Boolean> readable = new HashMap<>();
  /** By part, the schema of the previous record, which the next record usually has too. */
  private final Map<RecordPart, Accepted> accepted = new EnumMap<>(RecordPart.class);
  private boolean caughtUp;
  private @Nullable OttlaException outdated;

  /**
   * @param storedId the schema's id, also if the record identifies the schema by its guid
   * @param codec null if the payload is not validated
   */
  private record Accepted(UUID topicId, Rule rule, int id, @Nullable UUID guid, int storedId, SchemaType type,
      List<Integer> messagePath, @Nullable PayloadCodec codec) {
    boolean covers(TopicImage topic, Rule current, Frame frame) {
      return id == frame.id() && Objects.equals(guid, frame.guid()) && topicId.equals(topic.id())
          && rule.equals(current);
    }
  }

  /** @param mayRead returns whether the client may read the schema with an id */
  public TypedValidation(RegisteredSchemas schemas, PayloadBudget budget, IntPredicate mayRead) {
    this.mayRead = mayRead;
    this.schemas = schemas;
    this.budget = budget;
  }

  /** Returns the error message for a record that is rejected because of this violation. */
  public static String describe(RecordPart part, Violation violation) {
    return "The " + part.label() + " does not match the topic's schema" + violation.location() + ".";
  }

  /** Validates data in the wire format. Accepts null, and any data of a part that is not typed. */
  public void validate(TopicImage topic, RecordPart part, @Nullable ByteBuffer data, List<Header> headers) {
    Rule rule = topic.typing().rule(part);
    if (data == null || !rule.isTyped()) {
      return;
    }
    Frame frame = WireFormat.read(data, headers, part == RecordPart.KEY);
    Accepted schema = accepted.get(part);
    Frame.Body body =
        schema != null && schema.covers(topic, rule, frame) ? body(frame, schema.type(), schema.storedId()) : null;
    if (schema == null || body == null || !body.messagePath().equals(schema.messagePath())) {
      List<StoredSchema> candidates = candidates(frame);
      StoredSchema first = candidates.getFirst();
      body = body(frame, first.type(), first.id());
      requireLive(topic, part, candidates.stream().map(StoredSchema::id).toList(), body.messagePath());
      schema = new Accepted(topic.id(), rule, frame.id(), frame.guid(), first.id(), first.type(), body.messagePath(),
          rule.validation() == Validation.FULL ? codec(first.id(), body.messagePath()) : null);
      accepted.put(part, schema);
    }
    if (schema.codec() != null) {
      try {
        schema.codec().validate(body.payload(), budget);
      } catch (InvalidPayloadException e) {
        throw forClient(schema.storedId(), e);
      }
    }
  }

  /** Removes the details of an error, which can quote the schema, unless the client may read that schema. */
  public InvalidPayloadException forClient(int schemaId, InvalidPayloadException error) {
    return readable.computeIfAbsent(schemaId, mayRead::test) ? error
        : invalid("schema " + schemaId + " rejects it; the details need DESCRIBE on a subject with that schema");
  }

  /** Validates data in the wire format against the schema that the request selects, regardless of the topic. */
  public void validate(SelectedSchema schema, RecordPart part, ByteBuffer data, List<Header> headers) {
    Frame frame = WireFormat.read(data, headers, part == RecordPart.KEY);
    if (candidates(frame).stream().noneMatch(one -> one.id() == schema.id())) {
      throw invalid("the data was not written with schema " + schema.id() + ", which the request selects");
    }
    Frame.Body body = body(frame, schema.type(), schema.id());
    codec(schema.id(), body.messagePath()).validate(body.payload(), budget);
  }

  /** Checks that a topic accepts the data that a schema encodes. */
  public void requireAccepted(TopicImage topic, RecordPart part, SelectedSchema schema) {
    if (topic.typing().rule(part).isTyped() && !schema.isDraft()) {
      requireLive(topic, part, List.of(schema.id()), schema.messagePath());
    }
  }

  /** Returns at least one schema. After an import, several ids can have the same guid. */
  private List<StoredSchema> candidates(Frame frame) {
    UUID guid = frame.guid();
    do {
      List<StoredSchema> found =
          guid != null ? schemas.image().schemas(guid) : schemas.image().schema(frame.id()).stream().toList();
      if (!found.isEmpty()) {
        return found;
      }
    } while (catchUp());
    throw invalid("the registry has no schema with the " + (guid != null ? "guid " + guid : "id " + frame.id()));
  }

  private void requireLive(TopicImage topic, RecordPart part, List<Integer> ids, List<Integer> messagePath) {
    int id = ids.getFirst();
    SubjectNameStrategy strategy = topic.typing().rule(part).strategy();
    String subject = strategy.subject(topic.name(), part,
        strategy == SubjectNameStrategy.TOPIC_NAME ? null : codec(id, messagePath).recordName());
    if (subject == null) {
      throw invalid("schema " + id + " has no record name, which the strategy " + strategy + " needs");
    }
    do {
      if (ids.stream().anyMatch(one -> schemas.image().isLive(subject, one))) {
        return;
      }
    } while (catchUp());
    // A record name is not shown, because the client may lack the permission to read the schema.
    throw invalid("schema " + id + " is not a live version of the subject "
        + (strategy == SubjectNameStrategy.TOPIC_NAME ? subject : "that the strategy " + strategy + " selects"));
  }

  private Frame.Body body(Frame frame, SchemaType type, int id) {
    return frame.body(type, path -> codec(id, path));
  }

  private PayloadCodec codec(int id, List<Integer> messagePath) {
    ResolvedSchema schema;
    try {
      schema = schemas.known(id);
    } catch (OttlaException e) {
      throw e.code().retriable() ? e : invalid("schema " + id + " cannot be parsed");
    }
    if (schema == null) {
      throw invalid("the registry has no schema with the id " + id);
    }
    try {
      return schema.parsed().codec(messagePath);
    } catch (InvalidPayloadException e) {
      throw forClient(id, e);
    }
  }

  /** Returns false if this request has already caught up. A failure is repeated without another wait. */
  private boolean catchUp() {
    if (outdated != null) {
      throw outdated;
    }
    if (caughtUp) {
      return false;
    }
    try {
      schemas.catchUp();
    } catch (OttlaException e) {
      outdated = ErrorCode.CONTROLLER_NOT_AVAILABLE.exception(e.getMessage());
      throw outdated;
    }
    caughtUp = true;
    return true;
  }

  private static InvalidPayloadException invalid(String message) {
    return new InvalidPayloadException("", message);
  }
}
