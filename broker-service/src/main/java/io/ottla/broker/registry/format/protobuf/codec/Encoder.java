package io.ottla.broker.registry.format.protobuf.codec;

import static com.google.protobuf.Descriptors.FieldDescriptor.Type.STRING;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.google.protobuf.WireFormat;
import io.ottla.broker.registry.format.InvalidPayloadException;
import io.ottla.broker.registry.format.PayloadBudget;
import io.ottla.broker.registry.format.PayloadOutput;
import io.ottla.broker.registry.format.protobuf.codec.WellKnownText.Time;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Converts JSON to a payload while it parses the JSON. Like Protobuf's libraries, it writes fields in the order of
 * their numbers and omits default values. A key therefore has the same bytes, and so the same partition, whichever
 * client wrote it. Each method starts at the first token of its value and ends at the last.
 */
final class Encoder {
  /** Jackson's shared table of names would retain the keys of maps, which clients choose. */
  private static final JsonFactory JSON = JsonFactory.builder().disable(JsonFactory.Feature.CANONICALIZE_FIELD_NAMES)
      .build();
  private static final String TYPE_MEMBER = "@type";
  private static final int BYTES_PER_MAP_KEY = 100;

  private final MessageTypes types;
  private final char[] json;
  private final int length;
  private final JsonParser in;
  private final PayloadOutput out;
  private final WireWriter wire;
  private final PayloadBudget budget;
  private final FieldStack stack;

  private Encoder(MessageTypes types, char[] json, int length, JsonParser in, PayloadOutput out,
      PayloadBudget budget) {
    this.types = types;
    this.json = json;
    this.length = length;
    this.in = in;
    this.out = out;
    this.wire = new WireWriter(out, budget);
    this.budget = budget;
    this.stack = new FieldStack(budget);
  }

  static void encode(MessageTypes types, MessageType type, char[] json, int length, PayloadOutput out,
      PayloadBudget budget) {
    budget.spend(1 + length / 4);
    try (JsonParser in = JSON.createParser(json, 0, length)) {
      if (in.nextToken() == null) {
        throw new InvalidPayloadException("", "it is empty, which is not valid JSON");
      }
      new Encoder(types, json, length, in, out, budget).message(type, 1);
      if (in.nextToken() != null) {
        throw new InvalidPayloadException("", "it has more than one JSON value");
      }
    } catch (JsonProcessingException e) {
      throw new InvalidPayloadException("", "it is not valid JSON: " + e.getOriginalMessage());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void message(MessageType type, int depth) throws IOException {
    MessageType.checkDepth(depth);
    switch (type.form) {
      case OBJECT -> members(type, depth, false);
      case UNWRAPPED -> field(type.fields[0], depth);
      case TIMESTAMP -> time(type, WellKnownText.parseTimestamp(JsonScalars.string(in)));
      case DURATION -> time(type, WellKnownText.parseDuration(JsonScalars.string(in)));
      case FIELD_MASK -> fieldMask(type.fields[0], JsonScalars.string(in));
      case VALUE -> single(type.fields[kindOfValue()], true, depth);
      case ANY -> any(type, depth);
    }
  }

  private void members(MessageType type, int depth, boolean isInAny) throws IOException {
    expect(JsonToken.START_OBJECT, "an object");
    int first = stack.size();
    budget.spend(type.oneofCount / 16 + type.requiredFields.size() / 8);
    @Nullable
    Field[] oneofs = new Field[type.oneofCount];
    boolean[] present = new boolean[type.requiredFields.size()];
    boolean expectsType = isInAny;
    for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
      JsonToken token = in.nextToken();
      if (expectsType && name.equals(TYPE_MEMBER)) {
        expectsType = false;
        continue;
      }
      try {
        Field field = type.field(name);
        if (field == null) {
          throw new InvalidPayloadException("", "the message " + type.fullName() + " has no such field");
        }
        stack.push(field.index, out.size());
        if (token != JsonToken.VALUE_NULL || (!field.repeated && field.acceptsNull())) {
          markAsSet(field, oneofs, present);
          field(field, depth);
        }
      } catch (InvalidPayloadException e) {
        throw e.within(name);
      }
    }
    for (int i = 0; i < present.length; i++) {
      if (!present[i]) {
        throw type.requiredFields.get(i).missing();
      }
    }
    sortFields(type, first);
    stack.truncate(first);
  }

  private static void markAsSet(Field field, @Nullable Field[] oneofs, boolean[] present) {
    if (field.requiredIndex >= 0) {
      present[field.requiredIndex] = true;
    }
    if (field.oneofIndex >= 0) {
      Field other = oneofs[field.oneofIndex];
      if (other != null && other.index != field.index) {
        throw new InvalidPayloadException("", "the field " + other.name + " of the same oneof is already set");
      }
      oneofs[field.oneofIndex] = field;
    }
  }

  /** Moves the bytes of a message's fields into the order of their numbers, and rejects a repeated member. */
  private void sortFields(MessageType type, int first) {
    int count = stack.size() - first;
    int ordered = 1;
    while (ordered < count && stack.fieldIndex(first + ordered - 1) < stack.fieldIndex(first + ordered)) {
      ordered++;
    }
    if (ordered >= count) {
      return;
    }
    int start = stack.position(first);
    long temporary = out.size() - start + (long) count * Long.BYTES;
    budget.spend(count + temporary / 256);
    budget.allocate(temporary);
    long[] order = new long[count];
    Arrays.setAll(order, i -> (long) stack.fieldIndex(first + i) << 32 | (first + i));
    Arrays.sort(order);
    byte[] unsorted = Arrays.copyOfRange(out.array(), start, out.size());
    int end = out.size();
    out.truncate(start);
    for (int i = 0; i < count; i++) {
      int entry = (int) order[i];
      if (i > 0 && order[i - 1] >>> 32 == order[i] >>> 32) {
        throw new InvalidPayloadException("", "the field occurs twice")
            .within(type.fields[stack.fieldIndex(entry)].name);
      }
      int next = entry + 1 < stack.size() ? stack.position(entry + 1) : end;
      out.write(unsorted, stack.position(entry) - start, next - stack.position(entry));
    }
    budget.free(temporary);
  }

  private void field(Field field, int depth) throws IOException {
    if (field.map) {
      map(field, depth);
    } else if (field.repeated) {
      list(field, depth);
    } else {
      single(field, field.hasPresence, depth);
    }
  }

  private void single(Field field, boolean writesDefault, int depth) throws IOException {
    switch (field.type) {
      case MESSAGE -> {
        int start = wire.open(field);
        message(field.message(), depth + 1);
        wire.close(start);
      }
      case GROUP -> {
        wire.tag(field.number, WireFormat.WIRETYPE_START_GROUP);
        message(field.message(), depth + 1);
        wire.tag(field.number, WireFormat.WIRETYPE_END_GROUP);
      }
      case STRING -> {
        String value = JsonScalars.string(in);
        if (writesDefault || !value.isEmpty()) {
          wire.string(field, value);
        }
      }
      case BYTES -> {
        byte[] value = JsonScalars.bytes(in);
        if (writesDefault || value.length > 0) {
          wire.bytes(field, value);
        }
      }
      default -> number(field, JsonScalars.number(field, in), writesDefault);
    }
  }

  private void number(Field field, long value, boolean writesDefault) {
    if (writesDefault || value != 0) {
      wire.tag(field.number, field.wireType);
      wire.number(field, value);
    }
  }

  private void list(Field field, int depth) throws IOException {
    expect(JsonToken.START_ARRAY, "an array");
    if (in.nextToken() == JsonToken.END_ARRAY) {
      return;
    }
    int start = field.packed ? wire.open(field) : -1;
    int index = 0;
    try {
      do {
        if (field.packed) {
          wire.number(field, JsonScalars.number(field, in));
        } else {
          single(field, true, depth);
        }
        index++;
      } while (in.nextToken() != JsonToken.END_ARRAY);
    } catch (InvalidPayloadException e) {
      throw e.within(index);
    }
    if (field.packed) {
      wire.close(start);
    }
  }

  private void map(Field field, int depth) throws IOException {
    expect(JsonToken.START_OBJECT, "an object");
    Field key = field.message().fields[0];
    Set<Object> keys = new HashSet<>();
    for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
      in.nextToken();
      try {
        MessageType.checkDepth(depth + 1);
        budget.allocate(BYTES_PER_MAP_KEY);
        int start = wire.open(field);
        if (!keys.add(key(key, name))) {
          throw new InvalidPayloadException("", "the key occurs twice");
        }
        single(field.message().fields[1], true, depth + 1);
        wire.close(start);
      } catch (InvalidPayloadException e) {
        throw e.within(name);
      }
    }
    budget.free((long) BYTES_PER_MAP_KEY * keys.size());
  }

  /** Writes the key of a map's entry, and returns its value. */
  private Object key(Field key, String name) {
    if (key.type == STRING) {
      wire.string(key, name);
      return name;
    }
    long value = JsonScalars.key(key, name);
    number(key, value, true);
    return value;
  }

  private void time(MessageType type, Time time) {
    number(type.fields[0], time.seconds(), false);
    number(type.fields[1], time.nanos(), false);
  }

  private void fieldMask(Field paths, String mask) {
    for (int start = 0; start < mask.length();) {
      int comma = mask.indexOf(',', start);
      int end = comma < 0 ? mask.length() : comma;
      if (end > start) {
        String path = WellKnownText.parseMaskPath(mask.substring(start, end));
        WellKnownText.maskPath(path); // Rejects a path that could not be decoded.
        wire.string(paths, path);
      }
      start = end + 1;
    }
  }

  /** Returns the index of the field of {@code google.protobuf.Value} for the current token. */
  private int kindOfValue() {
    return switch (in.currentToken()) {
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> 1;
      case VALUE_STRING -> 2;
      case VALUE_TRUE, VALUE_FALSE -> 3;
      case START_OBJECT -> 4;
      case START_ARRAY -> 5;
      default -> 0;
    };
  }

  private void any(MessageType type, int depth) throws IOException {
    expect(JsonToken.START_OBJECT, "an object");
    String url = findTypeUrl();
    if (url == null) {
      if (in.nextToken() != JsonToken.END_OBJECT) {
        throw new InvalidPayloadException("", "a google.protobuf.Any needs the member \"@type\" with a type URL");
      }
      return;
    }
    MessageType content = types.typeOfUrl(url);
    wire.string(type.fields[0], url);
    int beforeValue = out.size();
    int start = wire.open(type.fields[1]);
    MessageType.checkDepth(depth + 1);
    if (content.form == JsonForm.OBJECT) {
      members(content, depth + 1, true);
    } else {
      valueOfAny(content, depth + 1);
    }
    if (out.size() == start) {
      out.truncate(beforeValue);
    } else {
      wire.close(start);
    }
  }

  /** Looks ahead with a second parser, because "@type" can follow the members that it explains. */
  private @Nullable String findTypeUrl() throws IOException {
    int start = (int) in.currentTokenLocation().getCharOffset();
    try (JsonParser ahead = JSON.createParser(json, start, length - start)) {
      ahead.nextToken();
      String name;
      while ((name = ahead.nextFieldName()) != null && !name.equals(TYPE_MEMBER)) {
        ahead.nextToken();
        ahead.skipChildren();
      }
      budget.spend(10 + ahead.currentLocation().getCharOffset() / 8);
      return name == null ? null : ahead.nextTextValue();
    }
  }

  /** A type with a JSON form of its own is in the member "value". */
  private void valueOfAny(MessageType content, int depth) throws IOException {
    Set<String> expected = new HashSet<>(Set.of(TYPE_MEMBER, "value"));
    for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
      in.nextToken();
      try {
        if (!expected.remove(name)) {
          throw new InvalidPayloadException("", "an Any with this type has only \"@type\" and \"value\", once each");
        }
        if (name.equals("value")) {
          message(content, depth);
        }
      } catch (InvalidPayloadException e) {
        throw e.within(name);
      }
    }
    if (!expected.isEmpty()) {
      throw new InvalidPayloadException("/value", "an Any with this type needs the member \"value\"");
    }
  }

  private void expect(JsonToken token, String description) {
    if (in.currentToken() != token) {
      throw JsonScalars.expected(description, in);
    }
  }
}
