package io.ottla.broker.http.api.group;

import io.ottla.broker.group.core.OffsetCommit;
import io.ottla.broker.group.core.Position;
import io.ottla.broker.group.core.Subscription;
import io.ottla.broker.group.core.TopicPartition;
import io.ottla.broker.http.api.BodyReader;
import io.ottla.broker.http.api.ClientListener;
import io.ottla.broker.http.api.JsonInput;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.UnknownNames;
import io.ottla.common.error.ErrorCode;
import io.ottla.formats.Timestamps;
import io.ottla.formats.json.JsonDefaults;
import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/**
 * The body of a consumer request. The clients of different REST proxies send different forms, and all forms that do not
 * contradict each other are accepted.
 */
public final class ConsumerBody {
  private static final ObjectMapper MAPPER = JsonDefaults.mapper().build();
  private static final String PARTITIONS = "partitions";
  private static final String OFFSETS = "offsets";
  static final String COMMIT_EXAMPLE = "{\"offsets\":[{\"topic\":\"orders\",\"partition\":0,\"offset\":7}]}";
  /** The optional fields of each partition's entry in an offset commit request. */
  private static final List<String> COMMIT_FIELDS = List.of("next_offset", "expected_offset");

  /** The accepted content types. Some clients send a record format's type, although the body has no records. */
  private static final Pattern TYPES = Pattern.compile("application/(vnd\\.kafka\\.(\\w+\\.)?v2\\+)?json");

  private final JsonNode json;

  private ConsumerBody(JsonNode json) {
    this.json = json;
  }

  /** Reads the body. An absent body counts as an empty object. */
  public static ConsumerBody read(BodyReader bodies, HttpServletRequest request) throws IOException {
    byte[] body = bodies.read(request);
    String type = request.getContentType();
    if (body.length > 0 && type != null && !TYPES.matcher(MediaTypes.essence(type)).matches()) {
      throw ErrorCode.UNSUPPORTED_V2_MEDIA_TYPE.exception("Content-Type must be " + MediaTypes.V2 + ".");
    }
    JsonNode json = body.length == 0 ? null : JsonInput.read(body, parser -> MAPPER.readTree(parser));
    if (json != null && !json.isObject()) {
      throw ErrorCode.MALFORMED_BODY.exception("The request body must be an object.");
    }
    return new ConsumerBody(json == null ? MAPPER.createObjectNode() : json);
  }

  ConsumerCreation creation(ClientListener listener) {
    return new ConsumerCreation(json, listener);
  }

  /** Rejects a subscription or an assignment that tries to select records, because polls would return all of them. */
  void requireNoFilter() {
    for (String name : List.of("filter", "text", "key")) {
      if (json.hasNonNull(name)) {
        throw ErrorCode.MALFORMED_BODY.exception("A consumer cannot select records with '" + name + "'. Use the query "
            + "parameter of a group's tail: GET /consumers/{group}/records.");
      }
    }
  }

  /** Returns a warning if the body has non-null fields other than {@code used}, or else an empty list. */
  List<String> ignoredFields(String... used) {
    List<String> ignored = json.properties().stream().filter(field -> !field.getValue().isNull())
        .map(Map.Entry::getKey).filter(name -> !List.of(used).contains(name)).toList();
    return ignored.isEmpty() ? List.of()
        : List.of("These fields have no effect: " + UnknownNames.quoted(ignored) + ".");
  }

  Subscription subscription() {
    JsonNode topics = json.path("topics");
    JsonNode pattern = json.path("topic_pattern");
    if (json.hasNonNull("topics") && json.hasNonNull("topic_pattern")) {
      throw ErrorCode.ILLEGAL_GROUP_STATE.exception("'topics' and 'topic_pattern' are mutually exclusive.");
    }
    if (pattern.isString()) {
      return new Subscription.Pattern(pattern.asString());
    }
    if (!topics.isArray()) {
      throw ErrorCode.INCOMPLETE_REQUEST.exception("A subscription needs 'topics', a list of names, or "
          + "'topic_pattern', a string.");
    }
    SortedSet<String> names = new TreeSet<>();
    for (JsonNode topic : topics) {
      if (!topic.isString()) {
        throw ErrorCode.INCOMPLETE_REQUEST.exception("'topics' must be a list of names.");
      }
      names.add(topic.asString());
    }
    return new Subscription.Names(names);
  }

  /** Returns the partitions that the body lists, or null if the body has no {@code partitions} field. */
  @Nullable
  SortedSet<TopicPartition> partitions() {
    if (json.path(PARTITIONS).isMissingNode()) {
      return null;
    }
    SortedSet<TopicPartition> partitions = new TreeSet<>();
    list(PARTITIONS).forEach(entry -> partitions.add(partition(entry)));
    return partitions;
  }

  SortedSet<TopicPartition> requiredPartitions() {
    SortedSet<TopicPartition> partitions = partitions();
    if (partitions == null) {
      throw ErrorCode.INCOMPLETE_REQUEST.exception("'partitions' is missing: a list of objects with 'topic' and "
          + "'partition'.");
    }
    return partitions;
  }

  private List<JsonNode> list(String field) {
    JsonNode list = json.path(field);
    if (json.hasNonNull(field) && (!list.isArray() || !list.valueStream().allMatch(JsonNode::isObject))) {
      throw ErrorCode.MALFORMED_BODY.exception("'" + field + "' must be an array of objects.");
    }
    return list.valueStream().toList();
  }

  private static TopicPartition partition(JsonNode entry) {
    JsonNode topic = entry.path("topic");
    if (!topic.isString()) {
      throw ErrorCode.INCOMPLETE_REQUEST.exception("'topic' is missing or not a string.");
    }
    return new TopicPartition(topic.asString(), Math.toIntExact(wholeNumber(entry, "partition", Integer.MAX_VALUE)));
  }

  private static long wholeNumber(JsonNode entry, String field, long max) {
    JsonNode value = entry.path(field);
    if (!value.isIntegralNumber() || !value.canConvertToLong() || value.asLong() < 0 || value.asLong() > max) {
      throw ErrorCode.INCOMPLETE_REQUEST.exception("'" + field + "' is missing or not a non-negative whole number.");
    }
    return value.asLong();
  }

  /**
   * Returns whether a commit request lists no offsets, which means "commit all delivered records". Throws on an unknown
   * field, because ignoring a misspelled field would commit all delivered records instead of the listed offsets.
   */
  boolean hasNoOffsets() {
    return commitList().isEmpty() && !json.path(OFFSETS).isArray() && !json.path(PARTITIONS).isArray();
  }

  private List<JsonNode> commitList() {
    json.propertyNames().forEach(field -> {
      if (!field.equals(OFFSETS) && !field.equals(PARTITIONS)) {
        throw UnknownNames.rejected(field, List.of(), "A commit has the form " + COMMIT_EXAMPLE + ".");
      }
    });
    List<JsonNode> offsets = list(OFFSETS);
    List<JsonNode> partitions = list(PARTITIONS);
    if (!offsets.isEmpty() && !partitions.isEmpty()) {
      throw ErrorCode.MALFORMED_BODY.exception("A commit has either 'offsets' or 'partitions', not both.");
    }
    return offsets.isEmpty() ? partitions : offsets;
  }

  /**
   * Rejects a field of a commit entry that looks like a misspelling of an optional field. Other unknown fields are
   * allowed, because clients commit by sending back the records that they polled.
   */
  private static void rejectMisspellings(JsonNode entry) {
    entry.propertyNames().forEach(field -> {
      if (!COMMIT_FIELDS.contains(field) && UnknownNames.misspellingOf(field, COMMIT_FIELDS).isPresent()) {
        throw UnknownNames.rejected(field, COMMIT_FIELDS, "");
      }
    });
  }

  /** Returns the offsets to commit. If {@code ofLastRecord}, the client sent last processed offsets, so 1 is added. */
  List<OffsetCommit> commits(boolean ofLastRecord) {
    List<OffsetCommit> commits = new ArrayList<>();
    for (JsonNode entry : commitList()) {
      rejectMisspellings(entry);
      commits.add(commit(entry, ofLastRecord));
    }
    return commits;
  }

  /** Parses one entry of a commit. */
  public static OffsetCommit commit(JsonNode entry, boolean ofLastRecord) {
    long next = entry.has("next_offset")
        ? wholeNumber(entry, "next_offset", Long.MAX_VALUE)
        : wholeNumber(entry, "offset", Long.MAX_VALUE - 1) + (ofLastRecord ? 1 : 0);
    return new OffsetCommit(partition(entry), new Position(next, -1), entry.path("metadata").asString(""), false,
        expectedOffset(entry), topicId(entry));
  }

  private static @Nullable UUID topicId(JsonNode entry) {
    try {
      return entry.hasNonNull("topic_id") ? UUID.fromString(entry.path("topic_id").asString("")) : null;
    } catch (IllegalArgumentException e) {
      throw ErrorCode.INCOMPLETE_REQUEST.exception("'topic_id' must be a UUID, as in the Topic-Id header of a read.");
    }
  }

  private static @Nullable Long expectedOffset(JsonNode entry) {
    JsonNode value = entry.path("expected_offset");
    if (!entry.hasNonNull("expected_offset")) {
      return null;
    }
    if (!value.isIntegralNumber() || !value.canConvertToLong() || value.asLong() < OffsetCommit.NONE) {
      throw ErrorCode.INCOMPLETE_REQUEST.exception("'expected_offset' must be the committed offset, or -1 if there is "
          + "none.");
    }
    return value.asLong();
  }

  /** Returns the target offsets of a seek request. */
  SortedMap<TopicPartition, Long> offsets() {
    SortedMap<TopicPartition, Long> offsets = new TreeMap<>();
    list(OFFSETS).forEach(entry -> offsets.put(partition(entry), wholeNumber(entry, "offset", Long.MAX_VALUE)));
    return offsets;
  }

  /** Returns the target timestamps of a seek request, in milliseconds since 1970. */
  Map<TopicPartition, Long> timestamps() {
    Map<TopicPartition, Long> times = new TreeMap<>();
    for (JsonNode entry : list("timestamps")) {
      try {
        times.put(partition(entry), Timestamps.parse(entry.path("timestamp").asString("")));
      } catch (IllegalArgumentException e) {
        throw ErrorCode.INCOMPLETE_REQUEST.exception("'timestamp': " + e.getMessage() + ".");
      }
    }
    return times;
  }
}
