package io.ottla.broker.http.api.transaction;

import io.ottla.broker.group.core.GroupCoordinator;
import io.ottla.broker.group.core.OffsetCommit;
import io.ottla.broker.group.core.TopicPartition;
import io.ottla.broker.http.api.ApiFilter;
import io.ottla.broker.http.api.GuardHeaders;
import io.ottla.broker.http.api.ProduceRoute;
import io.ottla.broker.http.api.UnknownNames;
import io.ottla.broker.http.api.group.ConsumerBody;
import io.ottla.broker.http.api.records.produce.AtomicFields;
import io.ottla.broker.http.api.records.produce.EnvelopeFormat;
import io.ottla.broker.http.api.records.produce.ProduceParameters;
import io.ottla.broker.http.api.records.produce.ProduceParser;
import io.ottla.broker.http.api.records.produce.RecordDelays;
import io.ottla.broker.http.api.records.produce.SchemaOptions;
import io.ottla.broker.records.produce.ProduceGuard;
import io.ottla.broker.records.produce.ProducerRecord;
import io.ottla.broker.registry.RegistryFacade;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.transaction.AtomicWriteCommand;
import io.ottla.common.config.NodeConfig.HttpLimits;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.TopicName;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Parses the body of an atomic write. {@link ProduceParser} parses the records, and passes the fields that a produce
 * request does not have to this class: each record's {@code topic}, and the request's {@code commit}.
 */
final class AtomicWriteBody implements AtomicFields {
  private static final List<String> COMMIT_FIELDS = List.of("group", "consumer", "offsets");
  private static final List<String> OFFSET_FIELDS =
      List.of("topic", "partition", "next_offset", "expected_offset", "topic_id", "metadata");
  private static final String COMMIT_FORM =
      "'commit' has the form "
          + "{\"group\":\"billing\",\"offsets\":[{\"topic\":\"orders\",\"partition\":0,\"next_offset\":8}]}.";
  /** The heap size of the objects for a topic or an offset, without their strings. */
  private static final int ENTRY_BYTES = 512;
  /** The heap size of a record's entries in the lists of topics and partitions, and in the response. */
  private static final int RECORD_BYTES = 128;
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(3);

  private final BrokerView cluster;
  private final int maxOffsets;
  private final HeldMemory memory;
  /** Maps each name to one instance, which all records of the topic share. */
  private final Map<String, String> names = new HashMap<>();
  private final List<String> topics = new ArrayList<>();
  private @Nullable String topic;
  private boolean caughtUp;
  private AtomicWriteCommand.@Nullable Commit commit;

  private AtomicWriteBody(BrokerView cluster, int maxOffsets, HeldMemory memory) {
    this.cluster = cluster;
    this.maxOffsets = maxOffsets;
    this.memory = memory;
  }

  /**
   * Parses a request, and modifies its body.
   *
   * @throws OttlaException if the request is invalid or too large, or BUSY if the memory is not available now
   */
  public static AtomicWriteCommand parse(byte[] body, HttpServletRequest request, HttpServletResponse response,
      BrokerView cluster, RegistryFacade registry, HttpLimits limits) {
    EnvelopeFormat format = EnvelopeFormat.of(request);
    SchemaOptions schemas = new SchemaOptions(request, response, registry);
    ProduceParameters query = ProduceParameters.of(request, limits);
    String key = GuardHeaders.onlyKey(request);
    ProduceGuard.IdempotencyKey identity =
        key == null ? null : GuardHeaders.identity(key, request, ProduceRoute.ATOMIC_WRITE, null, body);
    HeldMemory memory = ApiFilter.memory(request);
    AtomicWriteBody fields = new AtomicWriteBody(cluster, limits.maxRecords(), memory);
    List<ProducerRecord> records =
        ProduceParser.parseAtomic(body, format, query.textKeys(), limits.maxRecords(), fields, memory);
    memory.reserve(0);
    return new AtomicWriteCommand(fields.topics, records, fields.commit, query.timeoutMs(), identity,
        format.encodings(records, schemas, query.textKeys()), format.handling(request));
  }

  @Override
  public boolean hasCommit() {
    return commit != null;
  }

  @Override
  public void readTopic(JsonParser json) {
    if (json.currentToken() != JsonToken.VALUE_STRING) {
      throw ErrorCode.MALFORMED_BODY
          .exception("'topic' must be a string in record " + topics.size() + " of the request.");
    }
    topic = names.computeIfAbsent(json.getString(), this::newTopic);
  }

  private String newTopic(String name) {
    if (names.size() == AtomicWriteCommand.MAX_PARTITIONS) {
      throw AtomicWriteCommand.tooManyPartitions();
    }
    requireTopicName(name);
    // The topic's key format determines how its records are parsed, and another broker may just have created it.
    if (!caughtUp && cluster.image().topic(name).isEmpty()) {
      catchUp();
    }
    memory.add(ENTRY_BYTES + name.length());
    return name;
  }

  private void catchUp() {
    try {
      caughtUp = cluster.catchUp(CATCH_UP_TIMEOUT);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    if (!caughtUp) {
      throw ErrorCode.CONTROLLER_NOT_AVAILABLE
          .exception("This broker's metadata may be out of date, and no controller responds. Retry the request.");
    }
  }

  private static void requireTopicName(String name) {
    if (TopicName.problem(name).isPresent()) {
      throw ErrorCode.INVALID_TOPIC_NAME.exception(UnknownNames.quoted(List.of(name)) + " is not a legal topic name.");
    }
  }

  @Override
  public RecordDelays endRecord() {
    String name = topic;
    if (name == null) {
      throw ErrorCode.INCOMPLETE_REQUEST
          .exception("'topic' is missing in record " + topics.size() + " of the request.");
    }
    memory.add(RECORD_BYTES + name.length());
    topics.add(name);
    topic = null;
    return new RecordDelays(cluster, name);
  }

  /** Unknown fields are rejected, because each could be a misspelled fence. */
  @Override
  public void readCommit(JsonParser json) {
    if (json.currentToken() == JsonToken.VALUE_NULL) {
      return;
    }
    require(json, JsonToken.START_OBJECT);
    String group = null;
    String consumer = null;
    List<OffsetCommit> offsets = List.of();
    for (String field = json.nextName(); field != null; field = json.nextName()) {
      json.nextToken();
      switch (field) {
        case "group" -> group = name(json);
        case "consumer" -> consumer = name(json);
        case "offsets" -> offsets = offsets(json);
        default -> throw UnknownNames.rejected(field, COMMIT_FIELDS, COMMIT_FORM);
      }
    }
    if (group == null || offsets.isEmpty()) {
      throw ErrorCode.INCOMPLETE_REQUEST.exception("'group' or 'offsets' is missing or empty. " + COMMIT_FORM);
    }
    commit = new AtomicWriteCommand.Commit(group, consumer, offsets);
  }

  private static @Nullable String name(JsonParser json) {
    if (json.currentToken() == JsonToken.VALUE_NULL) {
      return null;
    }
    require(json, JsonToken.VALUE_STRING);
    GroupCoordinator.requireName(json.getString());
    return json.getString();
  }

  private List<OffsetCommit> offsets(JsonParser json) {
    require(json, JsonToken.START_ARRAY);
    Map<TopicPartition, OffsetCommit> offsets = new LinkedHashMap<>();
    while (json.nextToken() != JsonToken.END_ARRAY) {
      if (offsets.size() == maxOffsets) {
        throw ErrorCode.REQUEST_TOO_LARGE.exception("A request may contain at most " + maxOffsets + " offsets.");
      }
      OffsetCommit offset = offset(json);
      requireTopicName(offset.partition().topic());
      memory.add(ENTRY_BYTES + 2L * (offset.partition().topic().length() + offset.metadata().length()));
      if (offsets.put(offset.partition(), offset) != null) {
        throw ErrorCode.MALFORMED_BODY
            .exception("'offsets' lists partition " + offset.partition() + " more than once.");
      }
    }
    return List.copyOf(offsets.values());
  }

  private static OffsetCommit offset(JsonParser json) {
    require(json, JsonToken.START_OBJECT);
    ObjectNode entry = JsonNodeFactory.instance.objectNode();
    for (String field = json.nextName(); field != null; field = json.nextName()) {
      if (field.equals("offset")) {
        // Other endpoints disagree on whether this is the last processed record or the next one.
        throw ErrorCode.MALFORMED_BODY
            .exception("Use 'next_offset' instead of 'offset': the offset of the last processed record plus 1.");
      }
      if (!OFFSET_FIELDS.contains(field)) {
        throw UnknownNames.rejected(field, OFFSET_FIELDS, COMMIT_FORM);
      }
      switch (json.nextToken()) {
        case VALUE_STRING -> entry.put(field, json.getString());
        case VALUE_NUMBER_INT -> entry.put(field, json.getBigIntegerValue());
        case VALUE_NULL -> entry.putNull(field);
        default -> throw ErrorCode.MALFORMED_BODY.exception("'" + field + "' has the wrong type. " + COMMIT_FORM);
      }
    }
    if (!entry.has("next_offset")) {
      throw ErrorCode.INCOMPLETE_REQUEST.exception("'next_offset' is missing. " + COMMIT_FORM);
    }
    return ConsumerBody.commit(entry, false);
  }

  private static void require(JsonParser json, JsonToken token) {
    if (json.currentToken() != token) {
      throw ErrorCode.MALFORMED_BODY.exception(COMMIT_FORM);
    }
  }
}
