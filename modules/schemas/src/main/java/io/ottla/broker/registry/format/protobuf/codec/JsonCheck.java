package io.ottla.broker.registry.format.protobuf.codec;

import static com.google.protobuf.Descriptors.FieldDescriptor.JavaType.MESSAGE;
import static io.ottla.broker.registry.format.protobuf.codec.JsonForm.TYPE_MEMBER;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.Descriptors.OneofDescriptor;
import io.ottla.broker.registry.format.InvalidPayloadException;
import io.ottla.broker.registry.format.PayloadBudget;
import io.ottla.formats.json.JsonDefaults;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;

/**
 * A streaming pass over a JSON value, which checks it and charges the cost of {@code JsonFormat}'s parser. That parser
 * builds a tree without a limit, and its errors have no JSON Pointer. It also accepts malformed JSON, ignores trailing
 * text and the extra members of an {@code Any}, and keeps only the last of two members with the same name. Each method
 * starts at the first token of its value and ends at the last.
 */
final class JsonCheck {
  /** Jackson's shared table of names would retain the keys of maps, which clients choose. */
  private static final JsonFactory JSON =
      JsonDefaults.factory().disable(JsonFactory.Feature.CANONICALIZE_PROPERTY_NAMES)
          .streamReadConstraints(JsonDefaults.readLimits().maxNameLength(Integer.MAX_VALUE).build()).build();
  /** The copies of the text and of its strings, with up to two bytes per character. */
  private static final int BYTES_PER_JSON_BYTE = 10;
  /** A node of Gson's tree, and the value in the message. */
  private static final int BYTES_PER_VALUE = 130;
  private static final int BYTES_PER_MEMBER = 150;
  private static final int BYTES_PER_LIST = 200;
  /** The parser builds a table of names for each type. */
  private static final int BYTES_PER_DECLARED_FIELD = 100;

  private final MessageTypes types;
  private final CharBuffer json;
  private final JsonParser in;
  private final PayloadBudget budget;
  private final Set<MessageType> seenTypes = new HashSet<>();
  /** The text for the library, up to the position {@link #copied} of the input. */
  private final StringBuilder checked;
  private int copied;

  private JsonCheck(MessageTypes types, CharBuffer json, JsonParser in, PayloadBudget budget) {
    this.types = types;
    this.json = json;
    this.in = in;
    this.budget = budget;
    this.checked = new StringBuilder(json.limit());
  }

  /** Returns the same value, with its numbers in a form that the library reads exactly. */
  static String check(MessageTypes types, MessageType type, ByteBuffer utf8, PayloadBudget budget) {
    budget.spend(1 + utf8.remaining() / 2);
    budget.allocate((long) BYTES_PER_JSON_BYTE * utf8.remaining());
    CharBuffer json = CharBuffer.allocate(utf8.remaining());
    if (UTF_8.newDecoder().decode(utf8.duplicate(), json, true).isError()) {
      throw new InvalidPayloadException("", "it is not valid UTF-8");
    }
    try (JsonParser in = JSON.createParser(ObjectReadContext.empty(), json.array(), 0, json.flip().limit())) {
      if (in.nextToken() == null) {
        throw new InvalidPayloadException("", "it is empty, which is not valid JSON");
      }
      JsonCheck check = new JsonCheck(types, json, in, budget);
      check.message(type, 1);
      if (in.nextToken() != null) {
        throw new InvalidPayloadException("", "it has more than one JSON value");
      }
      check.copyUpTo(json.limit());
      return check.checked.toString();
    } catch (JacksonException e) {
      throw new InvalidPayloadException("", "it is not valid JSON: " + e.getOriginalMessage());
    }
  }

  private void message(MessageType type, int depth) {
    enter(type, depth);
    switch (type.form) {
      case OBJECT -> members(type, depth, false);
      case UNWRAPPED -> field(type.fields[0], depth);
      case TIMESTAMP -> JsonScalars.checkTimestamp(in);
      case DURATION -> JsonScalars.checkDuration(in);
      case FIELD_MASK -> {
        budget.allocate((long) BYTES_PER_VALUE * in.getStringLength());
        JsonScalars.checkFieldMask(in);
      }
      case VALUE -> dynamicValue(type, depth);
      case ANY -> any(depth);
    }
  }

  private void enter(MessageType type, int depth) {
    MessageType.checkDepth(depth);
    type.checkHasJsonForm();
    budget.spend(type.stepsPerMessage);
    budget.allocate(type.bytesPerMessage + (seenTypes.add(type) ? BYTES_PER_DECLARED_FIELD * type.fields.length : 0));
  }

  private void members(MessageType type, int depth, boolean isInAny) {
    expect(JsonToken.START_OBJECT, "an object");
    Map<Field, Boolean> isSet = new HashMap<>();
    Map<OneofDescriptor, Field> oneofs = new HashMap<>();
    boolean expectsType = isInAny;
    for (String name = in.nextName(); name != null; name = in.nextName()) {
      budget.spend(type.stepsPerValue);
      budget.allocate(BYTES_PER_MEMBER);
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
        boolean hasValue = token != JsonToken.VALUE_NULL || acceptsNull(field);
        if (isSet.put(field, hasValue) != null) {
          throw new InvalidPayloadException("", "the field occurs twice");
        }
        if (hasValue) {
          OneofDescriptor oneof = field.descriptor.getContainingOneof();
          Field other = oneof == null ? null : oneofs.put(oneof, field);
          if (other != null) {
            throw new InvalidPayloadException("", "the field " + other.name + " of the same oneof is already set");
          }
          field(field, depth);
        }
      } catch (InvalidPayloadException e) {
        throw e.within(name);
      }
    }
    for (Field field : type.requiredFields) {
      if (!isSet.getOrDefault(field, false)) {
        throw field.missing();
      }
    }
  }

  /** Returns whether null is a value of the field, as opposed to the absence of a value. */
  private static boolean acceptsNull(Field field) {
    return !field.repeated
        && (field.isNullValue || (field.descriptor.getJavaType() == MESSAGE && field.message().form == JsonForm.VALUE));
  }

  private void field(Field field, int depth) {
    budget.allocate(field.repeated ? BYTES_PER_LIST : 0);
    if (field.map) {
      map(field.message(), depth + 1);
    } else if (field.repeated) {
      expect(JsonToken.START_ARRAY, "an array");
      for (int index = 0; in.nextToken() != JsonToken.END_ARRAY; index++) {
        try {
          value(field, depth);
        } catch (InvalidPayloadException e) {
          throw e.within(index);
        }
      }
    } else {
      value(field, depth);
    }
  }

  private void map(MessageType entry, int depth) {
    expect(JsonToken.START_OBJECT, "an object");
    Set<String> keys = new HashSet<>();
    for (String key = in.nextName(); key != null; key = in.nextName()) {
      in.nextToken();
      try {
        enter(entry, depth);
        budget.allocate(BYTES_PER_MEMBER);
        JsonScalars.checkKey(entry.fields[0], key);
        if (!keys.add(key)) {
          throw new InvalidPayloadException("", "the key occurs twice");
        }
        value(entry.fields[1], depth);
      } catch (InvalidPayloadException e) {
        throw e.within(key);
      }
    }
  }

  private void value(Field field, int depth) {
    budget.spend(5);
    budget.allocate(BYTES_PER_VALUE);
    if (field.descriptor.getJavaType() == MESSAGE) {
      message(field.message(), depth + 1);
      return;
    }
    String replacement = JsonScalars.check(field, in);
    if (replacement != null) {
      replaceToken(replacement);
    }
  }

  private void replaceToken(String replacement) {
    budget.allocate((long) BYTES_PER_JSON_BYTE * Math.max(0, replacement.length() - in.getStringLength()));
    copyUpTo((int) in.currentTokenLocation().getCharOffset());
    checked.append(replacement);
    copied = (int) in.currentLocation().getCharOffset();
  }

  private void copyUpTo(int end) {
    checked.append(json.array(), copied, end - copied);
  }

  private void dynamicValue(MessageType type, int depth) {
    switch (in.currentToken()) {
      case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT -> replaceToken(JsonScalars.checkDynamicNumber(type.fields[1], in));
      case VALUE_STRING -> JsonScalars.string(in);
      case START_OBJECT -> value(type.fields[4], depth);
      case START_ARRAY -> value(type.fields[5], depth);
      default -> {
        // Null and booleans are always valid.
      }
    }
  }

  private void any(int depth) {
    expect(JsonToken.START_OBJECT, "an object");
    String url = findTypeUrl();
    if (url == null) {
      if (in.nextToken() != JsonToken.END_OBJECT) {
        throw new InvalidPayloadException("", "a google.protobuf.Any needs the member \"@type\" with a type URL");
      }
      return;
    }
    JsonScalars.checkText(url);
    MessageType content = types.typeOfUrl(url);
    if (content.form == JsonForm.OBJECT) {
      enter(content, depth + 1);
      members(content, depth + 1, true);
    } else {
      valueOfAny(content, depth + 1);
    }
  }

  /** Looks ahead with a second parser, because "@type" can follow the members that it explains. */
  private @Nullable String findTypeUrl() {
    int start = (int) in.currentTokenLocation().getCharOffset();
    try (JsonParser ahead = JSON.createParser(ObjectReadContext.empty(), json.array(), start, json.limit() - start)) {
      ahead.nextToken();
      String name;
      while ((name = ahead.nextName()) != null && !name.equals(TYPE_MEMBER)) {
        ahead.nextToken();
        ahead.skipChildren();
      }
      budget.spend(10 + ahead.currentLocation().getCharOffset() / 8);
      return name == null ? null : ahead.nextStringValue();
    }
  }

  /** A type with a JSON form of its own is in the member "value". */
  private void valueOfAny(MessageType content, int depth) {
    budget.allocate(2L * (BYTES_PER_MEMBER + BYTES_PER_VALUE));
    Set<String> expected = new HashSet<>(Set.of(TYPE_MEMBER, "value"));
    for (String name = in.nextName(); name != null; name = in.nextName()) {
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
