package io.ottla.broker.registry.format;

import io.ottla.common.metadata.registry.SchemaType;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A key or value whose schema identifier has been read. The layout of the rest depends on the schema's type. */
public final class Frame {
  private static final List<Integer> FIRST_MESSAGE = List.of(0);
  /** The lowest first byte of a Protobuf message. As the start of a path, it means four levels of nesting. */
  private static final int LOWEST_TAG = 8;

  private final int id;
  private final @Nullable UUID guid;
  private final ByteBuffer afterIdentifier;
  /** The whole key or value, if the identifier is in a header. */
  private final @Nullable ByteBuffer separatePayload;

  /** @param messagePath the index of a Protobuf message at each nesting level; empty for the other types */
  public record Body(List<Integer> messagePath, ByteBuffer payload) {}

  Frame(int id, @Nullable UUID guid, ByteBuffer afterIdentifier, @Nullable ByteBuffer separatePayload) {
    this.id = id;
    this.guid = guid;
    this.afterIdentifier = afterIdentifier;
    this.separatePayload = separatePayload;
  }

  /** Returns the schema's id, or -1 if the schema is identified by its guid. */
  public int id() {
    return id;
  }

  public @Nullable UUID guid() {
    return guid;
  }

  public boolean inHeader() {
    return separatePayload != null;
  }

  /** Separates the message path from the payload. Throws {@link InvalidPayloadException} if the path is malformed. */
  public Body body(SchemaType type) {
    if (type != SchemaType.PROTOBUF) {
      return new Body(List.of(), separatePayload != null ? separatePayload : afterIdentifier);
    }
    ByteBuffer rest = afterIdentifier.duplicate();
    List<Integer> path = readPath(rest);
    return new Body(path, separatePayload != null ? separatePayload : rest.slice());
  }

  /**
   * Like {@link #body(SchemaType)}, but also accepts the first message of a Protobuf schema without a path, as
   * {@code @kafkajs/confluent-schema-registry} writes it. Bytes that could start either a path or a message are a path
   * if the schema has a message there.
   *
   * @param requireMessage throws {@link InvalidPayloadException} for a path that the schema does not have
   */
  public Body body(SchemaType type, Consumer<List<Integer>> requireMessage) {
    if (type != SchemaType.PROTOBUF || inHeader()
        || (afterIdentifier.hasRemaining() && (afterIdentifier.get(0) & 0xFF) < LOWEST_TAG)) {
      return body(type);
    }
    try {
      Body body = body(type);
      requireMessage.accept(body.messagePath());
      return body;
    } catch (InvalidPayloadException e) {
      return new Body(FIRST_MESSAGE, afterIdentifier);
    }
  }

  private static List<Integer> readPath(ByteBuffer in) {
    int count = readIndex(in);
    if (count == 0) {
      return FIRST_MESSAGE;
    }
    if (count > SchemaText.MAX_DEPTH) {
      throw malformedPath();
    }
    List<Integer> path = new ArrayList<>(count);
    while (path.size() < count) {
      path.add(readIndex(in));
    }
    return List.copyOf(path);
  }

  /** Reads a zigzag varint that must not be negative. */
  private static int readIndex(ByteBuffer in) {
    long zigzag = 0;
    for (int shift = 0; shift < Integer.SIZE && in.hasRemaining(); shift += 7) {
      byte next = in.get();
      zigzag |= (next & 0x7FL) << shift;
      if (next >= 0) {
        if ((zigzag & 1) != 0 || zigzag >>> Integer.SIZE != 0) {
          throw malformedPath();
        }
        return (int) (zigzag >>> 1);
      }
    }
    throw malformedPath();
  }

  private static InvalidPayloadException malformedPath() {
    return new InvalidPayloadException("", "the schema id is not followed by a valid Protobuf message path");
  }
}
