package io.ottla.common.metadata.json;

import io.ottla.common.metadata.MetadataReplayException;
import io.ottla.common.metadata.PartitionState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.exc.StreamReadException;
import tools.jackson.core.util.JsonParserDelegate;
import tools.jackson.databind.exc.UnrecognizedPropertyException;

/**
 * Reads a stream of stored objects: first an object's type, then its fields. Malformed input is a
 * {@link JacksonException}; a version or field that only a newer build knows is a {@link MetadataReplayException}.
 *
 * <p>The reader also interns values, because 100,000 partitions have only a few distinct replica lists and states.
 */
final class TypedReader extends JsonParserDelegate {
  private final Map<Object, Object> interned = new HashMap<>();

  TypedReader(JsonParser parser) {
    super(parser);
  }

  /** Rejects JSON nulls, which Jackson would accept for optional fields. The stored format omits null fields. */
  @Override
  public @Nullable JsonToken nextToken() {
    JsonToken token = super.nextToken();
    require(token != JsonToken.VALUE_NULL, "a value is null");
    return token;
  }

  /** Reads the type and version of the object that starts at the current token, and returns the type. */
  String type() {
    require(isExpectedStartObjectToken() && "type".equals(nextName()) && nextToken() == JsonToken.VALUE_STRING,
        "expected an object that starts with its type");
    String type = getString();
    require("version".equals(nextName()) && nextToken() == JsonToken.VALUE_NUMBER_INT, "expected a version");
    if (getIntValue() != StrictMapper.VERSION) {
      throw new MetadataReplayException("type " + type + " has unknown version " + getIntValue());
    }
    return type;
  }

  /** Deserializes the remaining fields of the current object. Call {@link #type} first. */
  <T> T fields(Class<T> shape) {
    require(nextToken() == JsonToken.PROPERTY_NAME, "an object has no fields");
    try {
      return StrictMapper.MAPPER.readValue(this, shape);
    } catch (UnrecognizedPropertyException e) {
      throw new MetadataReplayException("unknown field " + e.getPropertyName(), e);
    }
  }

  void require(boolean condition, String problem) {
    if (!condition) {
      throw new StreamReadException(this, problem);
    }
  }

  PartitionState state(PartitionState state) {
    return interned.get(state) instanceof PartitionState known
        ? known
        : intern(new PartitionState(list(state.replicas()), list(state.isr()), list(state.elr()),
            state.lastKnownLeader(), list(state.adding()), list(state.removing()), state.leader(),
            state.leaderRecoveryState(), state.leaderEpoch(), state.partitionEpoch(), list(state.directories())));
  }

  <T> @Nullable List<T> optionalList(@Nullable List<T> list) {
    return list == null ? null : list(list);
  }

  @SuppressWarnings("unchecked") // equal lists have the same element type
  private <T> List<T> list(List<T> list) {
    return interned.get(list) instanceof List<?> known
        ? (List<T>) known
        : intern(List.copyOf(list.stream().map(this::intern).toList()));
  }

  @SuppressWarnings("unchecked") // equal values have the same type
  <T> T intern(T value) {
    return (T) interned.computeIfAbsent(value, _ -> value);
  }
}
