package io.ottla.broker.checkpoint;

import io.ottla.common.wire.WireJson;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Locale;
import java.util.Set;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.POJONode;
import tools.jackson.databind.util.RawValue;

/**
 * The stored form of a checkpoint: a JSON object whose first field is the CRC32C of the bytes after that field.
 *
 * <p>A tree needs about ten times the heap of its text. The parts that can be large therefore stay <em>packed</em>:
 * they are nodes that hold their JSON text.
 */
final class CheckpointJson {
  static final String TOPICS = "topics";
  static final String GROUPS = "groups";
  static final String QUEUES = "queues";
  static final String SUBSCRIPTIONS = "subscriptions";
  static final String COVERED_GROUPS = "covered_groups";
  static final String COVERED_QUEUES = "covered_queues";
  static final String REGISTRY = "registry";
  /** Sentences that name the groups and queues whose progress is not current. */
  static final String STALE = "stale";

  private static final Set<String> PACKED_LISTS =
      Set.of(TOPICS, GROUPS, QUEUES, SUBSCRIPTIONS, COVERED_GROUPS, COVERED_QUEUES);
  private static final ObjectMapper JSON = WireJson.mapper();
  private static final int HEAD_BYTES = head(new byte[0], 0).length;

  private CheckpointJson() {
  }

  static ObjectNode object() {
    return JSON.createObjectNode();
  }

  static JsonNode pack(JsonNode tree) {
    return packed(new String(WireJson.write(tree), StandardCharsets.UTF_8));
  }

  private static JsonNode packed(String text) {
    return new POJONode(new RawValue(text));
  }

  /** Returns the text of a packed node. */
  static String text(JsonNode packed) {
    return (String) ((RawValue) ((POJONode) packed).getPojo()).rawValue();
  }

  static JsonNode unpack(JsonNode packed) {
    return JSON.readTree(text(packed));
  }

  /** Returns a text field of a packed object without building its tree, or an empty string. */
  static String field(JsonNode packed, String name) {
    try (JsonParser parser = JSON.createParser(text(packed))) {
      parser.nextToken();
      for (String field = parser.nextName(); field != null; field = parser.nextName()) {
        parser.nextToken();
        if (field.equals(name)) {
          return parser.getString();
        }
        parser.skipChildren();
      }
      return "";
    }
  }

  /** @param checkpoint has at least one field */
  static byte[] encode(ObjectNode checkpoint) {
    byte[] body = WireJson.write(checkpoint);
    byte[] bytes = Arrays.copyOf(head(body, 1), HEAD_BYTES + body.length - 1);
    System.arraycopy(body, 1, bytes, HEAD_BYTES, body.length - 1);
    return bytes;
  }

  private static byte[] head(byte[] bytes, int from) {
    CRC32C crc = new CRC32C();
    crc.update(bytes, from, bytes.length - from);
    return String.format(Locale.ROOT, "{\"crc32c\":\"%08x\",", crc.getValue()).getBytes(StandardCharsets.UTF_8);
  }

  /** Returns the checkpoint without its checksum, or null if the bytes are corrupt. */
  static @Nullable ObjectNode decode(byte[] bytes) {
    if (bytes.length < HEAD_BYTES || !Arrays.equals(head(bytes, HEAD_BYTES), Arrays.copyOf(bytes, HEAD_BYTES))) {
      return null;
    }
    ObjectNode checkpoint = object();
    try (JsonParser parser = JSON.createParser(bytes)) {
      parser.nextToken();
      for (String field = parser.nextName(); field != null; field = parser.nextName()) {
        if (parser.nextToken() == JsonToken.START_ARRAY && PACKED_LISTS.contains(field)) {
          ArrayNode list = checkpoint.putArray(field);
          while (parser.nextToken() != JsonToken.END_ARRAY) {
            list.add(readPacked(parser, bytes));
          }
        } else {
          checkpoint.set(field, field.equals(REGISTRY) ? readPacked(parser, bytes) : JSON.readTree(parser));
        }
      }
    } catch (IOException | JacksonException e) {
      return null;
    }
    return checkpoint.without("crc32c");
  }

  private static JsonNode readPacked(JsonParser parser, byte[] bytes) throws IOException {
    if (!parser.isExpectedStartObjectToken()) {
      throw new IOException("expected an object");
    }
    int start = (int) parser.currentTokenLocation().getByteOffset();
    int end = (int) parser.skipChildren().currentLocation().getByteOffset();
    return packed(new String(bytes, start, end - start, StandardCharsets.UTF_8));
  }
}
