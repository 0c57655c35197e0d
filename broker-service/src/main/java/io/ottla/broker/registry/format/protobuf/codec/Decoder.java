package io.ottla.broker.registry.format.protobuf.codec;

import static com.google.protobuf.Descriptors.FieldDescriptor.Type.BYTES;
import static com.google.protobuf.Descriptors.FieldDescriptor.Type.DOUBLE;
import static com.google.protobuf.Descriptors.FieldDescriptor.Type.GROUP;
import static com.google.protobuf.Descriptors.FieldDescriptor.Type.STRING;

import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.WireFormat;
import io.ottla.broker.registry.format.InvalidPayloadException;
import io.ottla.broker.registry.format.JsonMapping;
import io.ottla.broker.registry.format.PayloadBudget;
import io.ottla.broker.registry.format.PayloadOutput;
import io.ottla.broker.registry.format.protobuf.codec.WellKnownText.Time;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Converts a payload to JSON. Fields can occur in any order and more than once, so the decoder first collects the
 * positions of a message's fields on a stack, sorts them, and then reads the values. As in Protobuf's libraries, the
 * last scalar wins, messages are merged, and unknown fields are skipped. A range of the stack is written {@code from}
 * and {@code to}, which is exclusive.
 */
final class Decoder {
  private static final int BYTES_PER_MAP_ENTRY = 120;

  private final MessageTypes types;
  private final WireReader in;
  private final int endOfPayload;
  private final JsonWriter out;
  private final PayloadBudget budget;
  private final FieldStack stack;
  /** The REST Proxy uses lowerCamelCase names, and includes fields that have their default value. */
  private final boolean proxy;

  Decoder(MessageTypes types, WireReader in, JsonMapping mapping, PayloadOutput out, PayloadBudget budget) {
    this.types = types;
    this.in = in;
    this.endOfPayload = in.limit;
    this.out = new JsonWriter(out);
    this.budget = budget;
    this.stack = new FieldStack(budget);
    this.proxy = mapping == JsonMapping.PROXY;
  }

  void decode(MessageType type) {
    collect(type, WireReader.NO_GROUP, 1);
    arrange(type, 0);
    message(type, 0, stack.size(), 1);
  }

  /** Pushes the known fields of the message at the reader's position. */
  private void collect(MessageType type, int group, int depth) {
    int steps = 1;
    for (int start = in.position, tag; (tag = in.nextTag(group)) != 0; start = in.position) {
      Field field = type.field(tag >>> 3);
      try {
        if (field != null) {
          field.isPackedList(tag);
          stack.push(field.index, start);
        }
        in.skip(tag, depth);
      } catch (InvalidPayloadException e) {
        throw field == null ? e : e.within(name(field));
      }
      // Unlike a length-delimited value, a group is read again at each level of nesting.
      steps += (tag & 7) == WireFormat.WIRETYPE_START_GROUP ? 1 + (in.position - start) / 8 : 1;
    }
    budget.spend(steps);
  }

  /** Pushes and sorts the fields of the message that the occurrences of a field form together. Returns their start. */
  private int open(Field field, MessageType type, int from, int to, int depth) {
    MessageType.checkDepth(depth);
    int start = stack.size();
    for (int entry = from; entry < to; entry++) {
      seek(entry);
      if (field.type == GROUP) {
        collect(type, field.number, depth);
      } else {
        in.limit = in.endOfValue();
        collect(type, WireReader.NO_GROUP, depth);
      }
    }
    arrange(type, start);
    return start;
  }

  /** Moves to the value of an occurrence, whose bounds have been checked, and returns its tag. */
  private int seek(int entry) {
    in.position = stack.position(entry);
    in.limit = endOfPayload;
    return (int) in.varint();
  }

  private void arrange(MessageType type, int start) {
    if (type.oneofCount > 0 && stack.size() - start > 1) {
      dropReplacedMembers(type, start);
    }
    stack.sort(start);
  }

  /** A member of a oneof replaces all earlier occurrences of the other members. */
  private void dropReplacedMembers(MessageType type, int start) {
    budget.spend(type.oneofCount / 16);
    // For each oneof: 0 before its last member is found, then that member's number, and -1 from any other member on.
    int[] winners = new int[type.oneofCount];
    int kept = stack.size();
    for (int entry = stack.size() - 1; entry >= start; entry--) {
      Field field = type.fields[stack.fieldIndex(entry)];
      if (field.oneofIndex >= 0) {
        int winner = winners[field.oneofIndex];
        winners[field.oneofIndex] = winner == 0 || winner == field.number ? field.number : -1;
      }
      if (field.oneofIndex < 0 || winners[field.oneofIndex] > 0) {
        stack.copy(entry, --kept);
      }
    }
    stack.remove(start, kept);
  }

  private void message(MessageType type, int from, int to, int depth) {
    switch (type.form) {
      case OBJECT -> {
        out.raw('{');
        members(type, from, to, depth);
        out.raw('}');
      }
      case UNWRAPPED -> field(type.fields[0], from, to, depth);
      case TIMESTAMP -> out.string(WellKnownText.timestamp(time(type, from, to)));
      case DURATION -> out.string(WellKnownText.duration(time(type, from, to)));
      case FIELD_MASK -> fieldMask(type.fields[0], from, to);
      case VALUE -> dynamicValue(type, from, to, depth);
      case ANY -> any(type, from, to, depth);
    }
  }

  private void members(MessageType type, int from, int to, int depth) {
    if (proxy || !type.requiredFields.isEmpty()) {
      budget.spend(type.fields.length);
      for (int index = 0, start = from; index < type.fields.length; index++) {
        int end = stack.find(start, to, index + 1);
        member(type.fields[index], start, end, depth);
        start = end;
      }
      return;
    }
    for (int start = from; start < to;) {
      int end = stack.find(start, to, stack.fieldIndex(start) + 1);
      member(type.fields[stack.fieldIndex(start)], start, end, depth);
      start = end;
    }
  }

  private void member(Field field, int from, int to, int depth) {
    if (from == to && field.requiredIndex >= 0) {
      throw field.missing();
    }
    boolean omitsDefault = !proxy || field.descriptor.isExtension();
    if (field.hasPresence ? from == to : omitsDefault && isDefault(field, from, to)) {
      return;
    }
    out.name(name(field));
    try {
      field(field, from, to, depth);
    } catch (InvalidPayloadException e) {
      throw e.within(name(field));
    }
  }

  private boolean isDefault(Field field, int from, int to) {
    if (field.repeated) {
      for (int entry = from; entry < to; entry++) {
        if (!field.isPackedList(seek(entry)) || in.varint() != 0) {
          return false;
        }
      }
      return true;
    }
    if (from == to) {
      return true;
    }
    seek(to - 1);
    return (field.type == STRING || field.type == BYTES ? in.varint() : in.number(field)) == 0;
  }

  private String name(Field field) {
    return proxy ? field.jsonName : field.name;
  }

  private void field(Field field, int from, int to, int depth) {
    if (field.map) {
      map(field, from, to, depth);
    } else if (field.repeated) {
      list(field, from, to, depth);
    } else {
      single(field, from, to, depth);
    }
  }

  /** Writes the value that the occurrences form together, or the default value if there are none. */
  private void single(Field field, int from, int to, int depth) {
    if (field.isMessage) {
      int start = open(field, field.message(), from, to, depth + 1);
      message(field.message(), start, stack.size(), depth + 1);
      stack.truncate(start);
    } else if (field.type != STRING && field.type != BYTES) {
      number(field, from == to ? defaultNumber(field) : lastNumber(field, from, to));
    } else if (from == to) {
      out.raw("\"\"");
    } else {
      seek(to - 1);
      int end = in.endOfValue();
      if (field.type == STRING) {
        in.checkUtf8(end);
        out.string(in.data, in.position, end);
      } else {
        out.base64(in.data, in.position, end);
      }
    }
  }

  private static long defaultNumber(Field field) {
    return field.closedEnum ? field.descriptor.getEnumType().getValue(0).getNumber() : 0;
  }

  private long lastNumber(Field field, int from, int to) {
    if (from == to) {
      return 0;
    }
    seek(to - 1);
    return in.number(field);
  }

  private String lastText(Field field, int from, int to) {
    if (from == to) {
      return field.type == STRING ? "" : WireReader.text(field.type, 0);
    }
    seek(to - 1);
    return in.text(field);
  }

  private void number(Field field, long value) {
    switch (field.type) {
      case INT64, UINT64, SINT64, FIXED64, SFIXED64 -> out.string(WireReader.text(field.type, value));
      case FLOAT -> floatingPoint(Float.toString(Float.intBitsToFloat((int) value)));
      case DOUBLE -> floatingPoint(Double.toString(Double.longBitsToDouble(value)));
      case ENUM -> {
        EnumValueDescriptor constant = field.descriptor.getEnumType().findValueByNumber((int) value);
        if (field.isNullValue) {
          out.raw("null");
        } else if (constant == null) {
          out.raw(Long.toString(value));
        } else {
          out.string(constant.getName());
        }
      }
      default -> out.raw(WireReader.text(field.type, value));
    }
  }

  /** NaN and the infinities are strings. */
  private void floatingPoint(String text) {
    if (Character.isDigit(text.charAt(text.length() - 1))) {
      out.raw(text);
    } else {
      out.string(text);
    }
  }

  private void list(Field field, int from, int to, int depth) {
    out.raw('[');
    int index = 0;
    try {
      for (int entry = from; entry < to; entry++) {
        if (field.isPackedList(seek(entry))) {
          in.limit = in.endOfValue();
          budget.spend((in.limit - in.position) / 2);
          for (; in.position < in.limit; index++) {
            out.separate();
            number(field, in.number(field));
          }
        } else {
          out.separate();
          single(field, entry, entry + 1, depth);
          index++;
        }
      }
    } catch (InvalidPayloadException e) {
      throw e.within(index);
    }
    out.raw(']');
  }

  private void map(Field field, int from, int to, int depth) {
    MessageType entryType = field.message();
    long bytes = 0;
    Map<String, Integer> lastEntries = new LinkedHashMap<>();
    for (int entry = from; entry < to; entry++) {
      int start = open(field, entryType, entry, entry + 1, depth + 1);
      String key = lastText(entryType.fields[0], start, stack.find(start, stack.size(), 1));
      stack.truncate(start);
      if (lastEntries.put(key, entry) == null) {
        bytes += BYTES_PER_MAP_ENTRY + 2L * key.length();
        budget.allocate(BYTES_PER_MAP_ENTRY + 2L * key.length());
      }
    }
    out.raw('{');
    lastEntries.forEach((key, entry) -> {
      out.name(key);
      int start = open(field, entryType, entry, entry + 1, depth + 1);
      int value = stack.find(start, stack.size(), 1);
      try {
        single(entryType.fields[1], value, stack.find(value, stack.size(), 2), depth + 1);
      } catch (InvalidPayloadException e) {
        throw e.within(key);
      }
      stack.truncate(start);
    });
    out.raw('}');
    budget.free(bytes);
  }

  private Time time(MessageType type, int from, int to) {
    int nanos = stack.find(from, to, 1);
    return new Time(lastNumber(type.fields[0], from, nanos), lastNumber(type.fields[1], nanos, to));
  }

  private void fieldMask(Field paths, int from, int to) {
    StringBuilder mask = new StringBuilder();
    for (int entry = from; entry < to; entry++) {
      mask.append(entry == from ? "" : ",").append(WellKnownText.maskPath(lastText(paths, entry, entry + 1)));
    }
    out.string(mask.toString());
  }

  private void dynamicValue(MessageType type, int from, int to, int depth) {
    if (from == to) {
      out.raw("null");
      return;
    }
    Field kind = type.fields[stack.fieldIndex(to - 1)];
    if (kind.type == DOUBLE && !Double.isFinite(Double.longBitsToDouble(lastNumber(kind, from, to)))) {
      throw new InvalidPayloadException("", "JSON cannot represent NaN or infinity in a google.protobuf.Value");
    }
    single(kind, stack.find(from, to, kind.index), to, depth);
  }

  private void any(MessageType type, int from, int to, int depth) {
    int value = stack.find(from, to, 1);
    String url = lastText(type.fields[0], from, value);
    out.raw('{');
    if (!url.isEmpty() || !isDefault(type.fields[1], value, to)) {
      MessageType content = types.typeOfUrl(url);
      out.name("@type");
      out.string(url);
      int start = open(type.fields[1], content, Math.max(value, to - 1), to, depth + 1);
      if (content.form == JsonForm.OBJECT) {
        members(content, start, stack.size(), depth + 1);
      } else {
        out.name("value");
        message(content, start, stack.size(), depth + 1);
      }
      stack.truncate(start);
    }
    out.raw('}');
  }
}
