package io.ottla.broker.registry.format.compatibility.protobuf;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a linked Protobuf file that determine how its data is read.
 *
 * @param declared the full names of the file's own messages, including the nested ones
 * @param messages the messages of the file and of its transitive imports, by full name
 */
public record ProtoModel(String packageName, List<String> declared, Map<String, Message> messages) {
  /**
   * @param isMapEntry whether the compiler generated the message for a map field
   * @param fields the fields and extensions, by number
   */
  public record Message(String name, boolean isMapEntry, SortedMap<Integer, Field> fields) {}

  /**
   * @param messageName the full name of the type of a message or group field
   * @param oneof null also for a proto3 {@code optional} field, whose oneof is generated
   */
  public record Field(int number, String name, Label label, Type type, @Nullable String messageName,
      @Nullable String oneof) {}

  /** A proto3 field without a label is optional. */
  public enum Label {
    OPTIONAL,
    REQUIRED,
    REPEATED
  }

  /** The field types, with the names that descriptors use. */
  public enum Type {
    DOUBLE,
    FLOAT,
    INT64,
    UINT64,
    INT32,
    FIXED64,
    FIXED32,
    BOOL,
    STRING,
    GROUP,
    MESSAGE,
    BYTES,
    UINT32,
    ENUM,
    SFIXED32,
    SFIXED64,
    SINT32,
    SINT64;

    /** Returns the same type for all types that can read each other's values. */
    Type encoding() {
      return switch (this) {
        case INT32, INT64, UINT32, UINT64, BOOL, ENUM -> INT64;
        case SINT32, SINT64 -> SINT64;
        case FIXED32, SFIXED32 -> FIXED32;
        case FIXED64, SFIXED64 -> FIXED64;
        case STRING, BYTES -> BYTES;
        case DOUBLE, FLOAT, GROUP, MESSAGE -> this;
      };
    }

    /** Returns whether repeated values may be packed into one, which a singular field cannot read. */
    boolean isPackable() {
      return encoding() != BYTES && this != MESSAGE && this != GROUP;
    }
  }
}
