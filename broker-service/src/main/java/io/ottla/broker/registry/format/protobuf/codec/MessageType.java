package io.ottla.broker.registry.format.protobuf.codec;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.ottla.broker.registry.format.InvalidPayloadException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The lookup tables for one message type. Extensions that the schema or its imports declare count as fields. */
final class MessageType {
  /** The default recursion limit of Protobuf's libraries. The entry of a map counts as a message. */
  static final int MAX_DEPTH = 100;

  final Descriptor descriptor;
  final JsonForm form;
  /** In the order of their numbers. */
  final Field[] fields;
  final List<Field> requiredFields = new ArrayList<>();
  final int oneofCount;
  private final int[] numbers;
  private final Map<String, Field> byName = new HashMap<>();

  MessageType(Descriptor descriptor, List<FieldDescriptor> extensions, MessageTypes types) {
    this.descriptor = descriptor;
    this.form = JsonForm.of(descriptor);
    this.oneofCount = descriptor.getOneofCount();
    Map<Integer, FieldDescriptor> byNumber = new TreeMap<>();
    descriptor.getFields().forEach(field -> byNumber.put(field.getNumber(), field));
    extensions.forEach(field -> byNumber.putIfAbsent(field.getNumber(), field));
    Map<String, Integer> owners = new HashMap<>();
    descriptor.getFields().forEach(field -> owners.put(field.getName(), field.getNumber()));
    fields = new Field[byNumber.size()];
    int index = 0;
    for (FieldDescriptor source : byNumber.values()) {
      String name = source.isExtension() ? "[" + source.getFullName() + "]" : source.getName();
      // If two fields have the same JSON name, such as a_b and aB, one of them keeps its original name.
      boolean hasJsonName = !source.isExtension()
          && owners.computeIfAbsent(source.getJsonName(), _ -> source.getNumber()) == source.getNumber();
      Field field = new Field(source, index, source.isRequired() ? requiredFields.size() : -1, name,
          hasJsonName ? source.getJsonName() : name, types);
      fields[index++] = field;
      byName.put(field.name, field);
      byName.put(field.jsonName, field);
      if (source.isRequired()) {
        requiredFields.add(field);
      }
    }
    numbers = Arrays.stream(fields).mapToInt(field -> field.number).toArray();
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

  static void checkDepth(int depth) {
    if (depth > MAX_DEPTH) {
      throw InvalidPayloadException.limit("messages are nested more than " + MAX_DEPTH + " levels deep");
    }
  }
}
