package io.ottla.broker.registry.format.protobuf.codec;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.ottla.broker.registry.format.InvalidPayloadException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The lookup tables for one message type. Extensions that the schema or its imports declare count as fields. */
final class MessageType {
  /** The recursion limit of Protobuf's libraries. The entry of a map counts as a message. */
  private static final int MAX_DEPTH = 100;

  final Descriptor descriptor;
  final JsonForm form;
  /** In the order of their numbers. */
  final Field[] fields;
  final List<Field> requiredFields = new ArrayList<>();
  final boolean isMapEntry;
  /** The estimated size of a {@code DynamicMessage} and its builder, without their values. */
  final int bytesPerMessage;
  /** The library visits every declared field of each message. */
  final int stepsPerMessage;
  /** The library can sort a message's fields again for each value. */
  final int stepsPerValue;
  private final int[] numbers;
  private final Map<String, Field> byName = new HashMap<>();
  /** The reason why {@code JsonFormat} would lose data or print invalid JSON for this type, if it would. */
  private @Nullable String jsonProblem;

  MessageType(Descriptor descriptor, Collection<FieldDescriptor> extensions, MessageTypes types) {
    this.descriptor = descriptor;
    this.form = JsonForm.of(descriptor);
    this.isMapEntry = descriptor.getOptions().getMapEntry();
    Map<Integer, Field> byNumber = new TreeMap<>();
    for (FieldDescriptor source : descriptor.getFields()) {
      Field field = new Field(source, source.isRequired() ? requiredFields.size() : -1, types);
      if (source.isRequired()) {
        requiredFields.add(field);
      }
      byNumber.put(source.getNumber(), field);
      addName(field.name, field);
      addName(source.getJsonName(), field);
      if (descriptor.isExtensionNumber(source.getNumber())) {
        jsonProblem = "the field " + field.name + " is in an extension range";
      }
    }
    for (FieldDescriptor source : extensions) {
      Field field = new Field(source, -1, types);
      byNumber.put(source.getNumber(), field);
      addName(field.name, field);
    }
    if (JsonForm.isRedefined(descriptor)) {
      jsonProblem = "it has the name of a well-known type, but other fields";
    } else if (descriptor.getOptions().getMessageSetWireFormat()) {
      jsonProblem = "it has the option message_set_wire_format";
    }
    fields = byNumber.values().toArray(Field[]::new);
    numbers = byNumber.keySet().stream().mapToInt(Integer::intValue).toArray();
    bytesPerMessage = 240 + 8 * descriptor.getOneofCount();
    stepsPerMessage = 10 + fields.length / 2;
    stepsPerValue = 4 + fields.length / 16;
  }

  private void addName(String name, Field field) {
    Field other = byName.put(name, field);
    if (other != null && !other.descriptor.equals(field.descriptor)) {
      jsonProblem = "the fields " + other.name + " and " + field.name + " have the same JSON name";
    } else if (name.equals(JsonForm.TYPE_MEMBER) || name.chars().anyMatch(c -> c < ' ' || c == '"' || c == '\\')) {
      jsonProblem = "the json_name of the field " + field.name + " is reserved or needs escaping";
    }
  }

  @Nullable
  Field field(int number) {
    if (number <= numbers.length && numbers[number - 1] == number) {
      return fields[number - 1];
    }
    int index = Arrays.binarySearch(numbers, number);
    return index < 0 ? null : fields[index];
  }

  /** Accepts the original name and the JSON name. */
  @Nullable
  Field field(String name) {
    return byName.get(name);
  }

  String fullName() {
    return descriptor.getFullName();
  }

  void checkHasJsonForm() {
    if (jsonProblem != null) {
      throw new InvalidPayloadException("", "the message " + fullName() + " has no JSON form, because " + jsonProblem);
    }
  }

  static void checkDepth(int depth) {
    if (depth > MAX_DEPTH) {
      throw InvalidPayloadException.limit("messages are nested more than " + MAX_DEPTH + " levels deep");
    }
  }
}
