package io.ottla.broker.http.api.transaction;

import io.ottla.broker.group.GroupCall;
import io.ottla.broker.group.GroupGateway;
import io.ottla.broker.group.core.TopicPartition;
import io.ottla.broker.http.api.records.produce.CompactJson;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.http.HttpError;
import io.ottla.common.memory.HeldMemory;
import io.ottla.formats.json.JsonDefaults;
import io.ottla.formats.json.JsonLimits;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/**
 * The compensating action of a rejected atomic write: the consumer that the write names receives its uncommitted
 * records again. Otherwise its next commit would pass records that have no output.
 *
 * <p>The body of a rejected write may be invalid anywhere, so this class reads the field {@code commit} leniently, and
 * independently of {@link AtomicWriteBody}. Not thread-safe.
 */
final class ConsumerRewind {
  private static final byte[] FIELD = "\"commit\"".getBytes(StandardCharsets.US_ASCII);
  private static final JsonFactory PARSERS = JsonDefaults.factory().disable(JsonFactory.Feature.CHARSET_DETECTION)
      .streamReadConstraints(JsonDefaults.readLimits().maxStringLength(JsonLimits.SHORT_TEXT).build()).build();
  private static final Set<Integer> TEMPORARY_STATUSES = Set.of(408, 429);
  private static final Set<Integer> TEMPORARY_CODES = Set.of(40910, 40913);
  /** The heap size of a partition's entry, without its topic's name. */
  private static final int ENTRY_BYTES = 128;

  private final byte[] body;
  private final int commitAt;
  private final int maxPartitions;
  private final HeldMemory memory;
  private final List<TopicPartition> partitions = new ArrayList<>();
  private @Nullable String group;
  private @Nullable String consumer;

  /** Must be called before the records are parsed, which overwrites their part of the body. */
  ConsumerRewind(byte[] body, int maxPartitions, HeldMemory memory) {
    this.body = body;
    this.commitAt = findCommit(body);
    this.maxPartitions = maxPartitions;
    this.memory = memory;
  }

  /** Returns the index of the value of the top-level field {@code commit}, or -1. */
  private static int findCommit(byte[] body) {
    int depth = 0;
    boolean afterName = false;
    for (int i = 0; i < body.length; i++) {
      switch (body[i]) {
        case '{', '[' -> depth++;
        case '}', ']' -> depth--;
        case '"' -> {
          afterName =
              depth == 1 && Arrays.equals(FIELD, 0, FIELD.length, body, i, Math.min(i + FIELD.length, body.length));
          i = CompactJson.endOfString(body, i, body.length);
        }
        case ':' -> {
          if (afterName) {
            return i + 1;
          }
        }
        default -> {
          // a comma, white space, or part of a number or a literal
        }
      }
    }
    return -1;
  }

  /**
   * Rewinds the consumer if the write has failed permanently, and returns the error for the client. That error is
   * temporary if the consumer could not be rewound, so that the client retries the write before it polls again.
   *
   * @param groups applies the client's ACLs, and rejects the consumers of other users
   */
  OttlaException after(OttlaException failure, GroupGateway groups) {
    if (commitAt < 0 || !isPermanent(failure.code())) {
      return failure;
    }
    try {
      readCommit();
      if (group != null && consumer != null && !partitions.isEmpty()) {
        groups.call(new GroupCall.Rewind(group, consumer, partitions));
      }
      return failure;
    } catch (OttlaException e) {
      return isPermanent(e.code()) ? failure
          : ErrorCode.LEADER_NOT_AVAILABLE.exception("The write was rejected, but its consumer could not be moved back "
              + "to the committed offsets. Retry the request before the next poll. " + e.getMessage());
    }
  }

  private static boolean isPermanent(ErrorCode code) {
    HttpError error = HttpError.of(code);
    return error.status() < 500 && !TEMPORARY_STATUSES.contains(error.status())
        && !TEMPORARY_CODES.contains(error.errorCode());
  }

  private void readCommit() {
    try (JsonParser json = PARSERS.createParser(ObjectReadContext.empty(), body, commitAt, body.length - commitAt)) {
      if (json.nextToken() != JsonToken.START_OBJECT) {
        return;
      }
      for (String field = json.nextName(); field != null; field = json.nextName()) {
        JsonToken token = json.nextToken();
        switch (field) {
          case "group" -> group = json.getValueAsString();
          case "consumer" -> consumer = json.getValueAsString();
          case "offsets" -> {
            while (token == JsonToken.START_ARRAY && json.nextToken() != JsonToken.END_ARRAY) {
              readPartition(json);
            }
          }
          default -> {
            // skipped below
          }
        }
        json.skipChildren();
      }
    } catch (JacksonException | IllegalStateException e) {
      // The fields before the invalid JSON still apply.
    }
  }

  private void readPartition(JsonParser json) {
    if (json.currentToken() != JsonToken.START_OBJECT || partitions.size() == maxPartitions) {
      json.skipChildren();
      return;
    }
    String topic = null;
    int partition = -1;
    for (String field = json.nextName(); field != null; field = json.nextName()) {
      json.nextToken();
      if (field.equals("topic")) {
        topic = json.getValueAsString();
      } else if (field.equals("partition")) {
        partition = json.getValueAsInt(-1);
      }
      json.skipChildren();
    }
    if (topic != null && partition >= 0) {
      memory.add(ENTRY_BYTES + 2L * topic.length());
      partitions.add(new TopicPartition(topic, partition));
    }
  }
}
