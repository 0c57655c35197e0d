package io.ottla.broker.records.produce;

import io.ottla.broker.records.produce.EncodedRecords.Problem;
import io.ottla.broker.records.typed.Encoding;
import io.ottla.broker.records.typed.JsonEncoder;
import io.ottla.broker.records.typed.RecordEncodings;
import io.ottla.broker.records.typed.SchemaSelector;
import io.ottla.broker.records.typed.SelectedSchema;
import io.ottla.broker.records.typed.TypedValidation;
import io.ottla.broker.registry.RegisteredSchemas;
import io.ottla.broker.registry.format.InvalidPayloadException;
import io.ottla.broker.registry.format.PayloadBudget;
import io.ottla.broker.schema.Violation;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.error.Outcome;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.settings.RecordPart;
import io.ottla.common.metadata.settings.TopicTyping;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the JSON keys and values of one request, and validates its binary ones against the registry. It collects the
 * problems of the records instead of failing, because a retry of written records must succeed even if they have become
 * invalid. Methods block, and throw only temporary errors. Not thread-safe.
 */
public final class RecordEncoder {
  /** In place of a key's schema id: the key keeps the bytes that the client sent. */
  public static final int NOT_ENCODED = 0;
  /** In place of a key's schema id: the request or the topic selects the schema. */
  static final int SELECTED = -1;
  /** The heap size of a record's entries in the arrays of a pass and of its result. */
  private static final int RECORD_BYTES = 96;
  private static final int PROBLEM_BYTES = 100;
  private static final String NOT_REGISTERED = "The schema was not registered, because a record is invalid.";

  private final RegisteredSchemas schemas;
  private final ProducerRecords records;
  private final RecordEncodings encodings;
  private final IntFunction<TopicImage> topics;
  private final HeldMemory memory;
  private SchemaSelector selector;
  private boolean triedCatchUp;
  private @Nullable OttlaException catchUpFailure;

  /** @param topics returns the topic of the record at an index */
  public RecordEncoder(RegisteredSchemas schemas, ProducerRecords records, RecordEncodings encodings,
      IntFunction<TopicImage> topics, HeldMemory memory) {
    this.schemas = schemas;
    this.records = records;
    this.encodings = encodings;
    this.topics = topics;
    this.memory = memory;
    this.selector = new SchemaSelector(schemas, encodings);
  }

  public EncodedRecords encode(Validation mode) {
    return encode(mode, _ -> SELECTED);
  }

  /**
   * A record that a latest version rejects may match a newer version that another broker has registered. In that case
   * the broker catches up, and encodes all records again if it finds one. If the request has new schemas, the first
   * pass is the dry run of {@link DraftRegistration}.
   *
   * @param keySchemas returns the id with which an earlier attempt has encoded the key at an index
   */
  EncodedRecords encode(Validation mode, IntUnaryOperator keySchemas) {
    long before = memory.bytes();
    Pass pass = new Pass(keySchemas);
    pass.run(true);
    if (pass.dependsOnLatest() && catchUp() && selector.isOutdated()) {
      selector = new SchemaSelector(schemas, encodings);
      pass = new Pass(keySchemas);
      memory.hold(before);
      pass.run(true);
    }
    if (selector.hasDrafts()) {
      DraftRegistration registration = new DraftRegistration(selector, mode);
      registration.checkRules(pass.withDrafts(), schemas.metadata(), topics, pass::reject);
      Map<Integer, Problem> rejected = pass.problems;
      if (registration.register(pass.withDrafts(), rejected)) {
        pass = new Pass(keySchemas);
        memory.hold(before);
        pass.run(true);
        rejected.forEach(pass::reject); // their schemas may still be drafts
      }
    }
    if (pass.growth > 0) {
      encodings.quota().accept(pass.growth);
    }
    return pass.result();
  }

  /** Returns false if the catch-up fails, or if this request has already tried it. */
  private boolean catchUp() {
    if (triedCatchUp) {
      return false;
    }
    triedCatchUp = true;
    try {
      schemas.catchUp();
      return true;
    } catch (OttlaException e) {
      catchUpFailure = e;
      return false;
    }
  }

  /**
   * Encodes only the keys, to find the partitions of an earlier attempt. A key with a given id is not validated, so its
   * topic need not exist.
   */
  public EncodedRecords encodeKeys(IntUnaryOperator keySchemas) {
    Pass pass = new Pass(keySchemas);
    pass.run(false);
    return pass.result();
  }

  /** One conversion of all records, with a work limit of its own. */
  private final class Pass {
    private final IntUnaryOperator keySchemas;
    private final PayloadBudget budget = new PayloadBudget(memory);
    private final TypedValidation validation = new TypedValidation(schemas, budget, encodings.client()::mayRead);
    private final JsonEncoder encoder = new JsonEncoder(selector, budget, memory);
    private final @Nullable SelectedSchema[] selected = new SelectedSchema[2 * records.size()];
    private final byte[] @Nullable [] encoded = new byte[2 * records.size()][];
    private final Map<Integer, Problem> problems = new HashMap<>();
    /** The records of a large request often fail alike. */
    private final Map<Problem, Problem> distinct = new HashMap<>();
    /** The previous record's topic, encoding and schema, which the next record usually has too. */
    private @Nullable Selection previous;
    private boolean previousAccepted;
    private long growth;
    /** The reason why a record has no usable schema, whatever its data is. */
    private @Nullable String missingSchema;

    private record Selection(TopicImage topic, RecordPart part, Encoding encoding, SelectedSchema schema) {}

    Pass(IntUnaryOperator keySchemas) {
      this.keySchemas = keySchemas;
    }

    /** Converts all keys first, so that the partitions do not depend on the work that the values take. */
    void run(boolean complete) {
      memory.addUpToAll((long) RECORD_BYTES * records.size());
      try {
        for (int i = 0; i < records.size(); i++) {
          convert(i, RecordPart.KEY, complete);
        }
        for (int i = 0; complete && i < records.size(); i++) {
          if (problems.isEmpty() || !problems.containsKey(i)) {
            convert(i, RecordPart.VALUE, true);
          }
        }
      } finally {
        encoder.releaseMemory();
      }
    }

    /** Returns whether a newer version of a subject could remove a problem. */
    boolean dependsOnLatest() {
      return !problems.isEmpty() && selector.hasSelectedLatest();
    }

    EncodedRecords result() {
      for (int i = 0; selector.hasDrafts() && i < records.size(); i++) {
        discardDraft(i, RecordPart.KEY);
        discardDraft(i, RecordPart.VALUE);
      }
      return withDrafts();
    }

    /** Rejects a record whose schema is still a draft, because the retry of a failed request can write records. */
    private void discardDraft(int index, RecordPart part) {
      int slot = EncodedRecords.slot(index, part);
      SelectedSchema schema = selected[slot];
      if (schema != null && schema.isDraft()) {
        selected[slot] = null;
        encoded[slot] = null;
        missingSchema = NOT_REGISTERED;
        if (!problems.containsKey(index)) {
          reject(index, new Problem(ErrorCode.RECORD_SCHEMA_UNAVAILABLE, NOT_REGISTERED, part, null, true));
        }
      }
    }

    EncodedRecords withDrafts() {
      return new EncodedRecords(stored(), selected, problems, dependsOnLatest() ? catchUpFailure : null, missingSchema);
    }

    private void convert(int index, RecordPart part, boolean complete) {
      Encoding encoding = encodings.of(index, part);
      ByteBuffer data = records.part(index, part);
      int pinned = part == RecordPart.KEY ? keySchemas.applyAsInt(index) : SELECTED;
      try {
        boolean converts = data != null && encoding.converts(part, data, records.headers(index));
        if (pinned == SELECTED) {
          convertAsSelected(index, part, encoding, data, converts);
        } else if (pinned != NOT_ENCODED && data != null && converts) {
          SelectedSchema schema = selector.pinned(pinned, encoding);
          selected[EncodedRecords.slot(index, part)] = schema;
          encode(index, part, encoding, schema, data);
          if (complete) {
            requireLive(topics.apply(index), part, schema);
          }
        } else if (complete) {
          validation.validate(topics.apply(index), part, data, records.headers(index));
        }
      } catch (InvalidPayloadException e) {
        Violation violation = e.violation();
        reject(index, new Problem(ErrorCode.SCHEMA_VIOLATION, TypedValidation.describe(part, violation), part,
            violation, false));
      } catch (OttlaException e) {
        if (e.code().retriable() || e.code().outcome() != Outcome.REFUSED) {
          throw e;
        }
        if (e.code() == ErrorCode.RECORD_SCHEMA_UNAVAILABLE) {
          missingSchema = e.getMessage();
        }
        reject(index, new Problem(e.code(), e.getMessage(), part, null, false));
      }
    }

    private void convertAsSelected(int index, RecordPart part, Encoding encoding, @Nullable ByteBuffer data,
        boolean converts) {
      TopicImage topic = topics.apply(index);
      if (encoding.choice() == null && !(converts && topic.typing().rule(part).isTyped())) {
        if (encoding.message() != null && data != null) {
          throw ErrorCode.INVALID_QUERY_PARAMETER.exception("Query parameter '" + part.label() + "_message' applies "
              + "only to JSON that the broker encodes. Add '" + part.label() + "_schema_id', or remove it.");
        }
        validation.validate(topic, part, data, records.headers(index));
        return;
      }
      SelectedSchema schema = select(topic, part, encoding);
      selected[EncodedRecords.slot(index, part)] = schema;
      if (data != null && converts) {
        // A rejected key is encoded too, because an earlier attempt may have written it to that partition.
        encode(index, part, encoding, schema, data);
        requireAccepted(topic, part, schema);
      } else if (data != null) {
        validation.validate(schema, part, data, records.headers(index));
        validation.validate(topic, part, data, records.headers(index));
      }
    }

    @SuppressWarnings("ReferenceEquality") // comparing topics would compare their partitions
    private SelectedSchema select(TopicImage topic, RecordPart part, Encoding encoding) {
      Selection last = previous;
      if (last == null || last.topic() != topic || last.part() != part || !last.encoding().equals(encoding)) {
        try {
          last = new Selection(topic, part, encoding, selector.select(topic, part, encoding));
        } catch (InvalidPayloadException e) {
          throw missing(part, e);
        }
        previous = last;
        previousAccepted = false;
      }
      return last.schema();
    }

    private void requireAccepted(TopicImage topic, RecordPart part, SelectedSchema schema) {
      if (!previousAccepted) {
        requireLive(topic, part, schema);
        previousAccepted = true;
      }
    }

    private void requireLive(TopicImage topic, RecordPart part, SelectedSchema schema) {
      try {
        validation.requireAccepted(topic, part, schema);
      } catch (InvalidPayloadException e) {
        throw missing(part, e);
      }
    }

    private InvalidPayloadException missing(RecordPart part, InvalidPayloadException cause) {
      missingSchema = "The " + part.label() + " has no usable schema: " + cause.getMessage() + ".";
      return cause;
    }

    private void encode(int index, RecordPart part, Encoding encoding, SelectedSchema schema, ByteBuffer json) {
      try {
        store(index, part, encoder.encode(schema, encoding.input(), json), json);
      } catch (InvalidPayloadException e) {
        // All keys of a request have one version, because a retry must find their partitions.
        if (part == RecordPart.VALUE && !e.isLimit() && encodeWithOlderVersion(index, encoding, schema, json)) {
          return;
        }
        InvalidPayloadException shown = schema.isDraft() ? e : validation.forClient(schema.id(), e);
        if (schema.version() != null && encoding.isLatest()
            && !SchemaSelector.followsLatest(topics.apply(index), part, encoding)) {
          shown = new InvalidPayloadException(shown.jsonPointer(), shown.getMessage() + "; the topic's "
              + TopicTyping.KEY_VERSION + " selects version " + schema.version());
        }
        if (encoding.input() != Encoding.Input.PROXY_JSON) {
          throw shown;
        }
        throw ErrorCode.INVALID_REQUEST.exception("The " + part.label() + " cannot be converted with "
            + (schema.isDraft() ? "its schema" : "schema " + schema.id()) + shown.violation().location() + ".");
      }
    }

    /** Encodes a value with the newest earlier version that it fits, and returns false if there is none. */
    private boolean encodeWithOlderVersion(int index, Encoding encoding, SelectedSchema latest, ByteBuffer json) {
      for (SelectedSchema older : selector.alternatives(latest, encoding)) {
        byte[] bytes;
        try {
          bytes = encoder.encodeIfFits(older, encoding.input(), json);
        } catch (InvalidPayloadException e) {
          throw validation.forClient(older.id(), e);
        }
        if (bytes != null) {
          requireLive(topics.apply(index), RecordPart.VALUE, older);
          selected[EncodedRecords.slot(index, RecordPart.VALUE)] = older;
          store(index, RecordPart.VALUE, bytes, json);
          return true;
        }
      }
      return false;
    }

    private void store(int index, RecordPart part, byte[] bytes, ByteBuffer json) {
      encoded[EncodedRecords.slot(index, part)] = bytes;
      growth += bytes.length - json.remaining();
    }

    private void reject(int index, Problem problem) {
      Problem known = distinct.putIfAbsent(problem, problem);
      memory.addUpToAll(PROBLEM_BYTES + (known == null ? 2 * PROBLEM_BYTES + 4L * problem.message().length() : 0));
      problems.put(index, known == null ? problem : known);
    }

    private ProducerRecords stored() {
      ProducerRecords stored = new ProducerRecords(records.size());
      EncodedHeaders headers = new EncodedHeaders();
      for (int i = 0; i < records.size(); i++) {
        byte[] key = encoded[EncodedRecords.slot(i, RecordPart.KEY)];
        byte[] value = encoded[EncodedRecords.slot(i, RecordPart.VALUE)];
        stored.addReplacing(records, i, key, value, headers.of(records.headers(i), key != null, value != null));
      }
      return stored;
    }
  }
}
