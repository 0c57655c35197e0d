package io.ottla.broker.registry.format.protobuf.codec;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.FieldMask;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.util.Durations;
import com.google.protobuf.util.FieldMaskUtil;
import com.google.protobuf.util.Timestamps;
import io.ottla.broker.registry.format.InvalidPayloadException;
import io.ottla.broker.registry.format.PayloadBudget;
import java.util.List;
import java.util.Objects;

/**
 * Builds a {@code DynamicMessage}, and checks the rules that apply only after all occurrences of a field are merged:
 * required fields, and the values of well-known types that JSON can represent. {@code JsonFormat} would report these
 * without a location, change a field mask that is not in snake_case, and parse the content of an {@code Any} without a
 * limit on its memory or depth.
 */
final class MessageCheck {
  private final MessageTypes types;
  private final PayloadBudget budget;
  private final boolean forJson;

  MessageCheck(MessageTypes types, PayloadBudget budget, boolean forJson) {
    this.types = types;
    this.budget = budget;
    this.forJson = forJson;
  }

  Message parse(MessageType type, ByteString payload, int depth) {
    WireScan.charge(type, payload, depth, forJson, budget);
    try {
      Message message = DynamicMessage.newBuilder(type.descriptor).mergeFrom(payload, types.extensionRegistry())
          .buildPartial();
      check(type, message, depth);
      return message;
    } catch (InvalidProtocolBufferException e) {
      throw ProtobufCodec.rejectedByLibrary(e);
    }
  }

  private void check(MessageType type, Message message, int depth) {
    for (Field field : type.requiredFields) {
      if (!message.hasField(field.descriptor)) {
        throw field.missing();
      }
    }
    if (forJson) {
      checkJsonForm(type, message, depth);
    }
    message.getAllFields().forEach((descriptor, value) -> {
      if (descriptor.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
        Field field = Objects.requireNonNull(type.field(descriptor.getNumber()));
        try {
          checkField(field, value, depth + 1);
        } catch (InvalidPayloadException e) {
          throw type.form == JsonForm.OBJECT && !type.isMapEntry ? e.within(field.name) : e;
        }
      }
    });
  }

  private void checkField(Field field, Object value, int depth) {
    if (!(value instanceof List<?> elements)) {
      check(field.message(), (Message) value, depth);
      return;
    }
    for (int i = 0; i < elements.size(); i++) {
      Message element = (Message) elements.get(i);
      try {
        check(field.message(), element, depth);
      } catch (InvalidPayloadException e) {
        throw field.map ? e.within(field.message().fields[0].keyText(get(element, 0))) : e.within(i);
      }
    }
  }

  private void checkJsonForm(MessageType type, Message message, int depth) {
    // The scan does not see the empty message that the library inserts for a map's missing value.
    type.checkHasJsonForm();
    switch (type.form) {
      case TIMESTAMP -> require(Timestamps.isValid((Long) get(message, 0), (Integer) get(message, 1)),
          "the timestamp is not a time in the years 1 to 9999");
      case DURATION -> require(Durations.isValid((Long) get(message, 0), (Integer) get(message, 1)),
          "the duration exceeds 10,000 years, or its parts are inconsistent");
      case VALUE -> require(Double.isFinite((Double) get(message, 1)),
          "JSON cannot represent NaN or infinity in a google.protobuf.Value");
      case FIELD_MASK -> ((List<?>) get(message, 0)).forEach(path -> checkPath((String) path));
      case ANY -> {
        String url = (String) get(message, 0);
        ByteString content = (ByteString) get(message, 1);
        if (!url.isEmpty() || !content.isEmpty() || !message.getUnknownFields().asMap().isEmpty()) {
          checkContent(types.typeOfUrl(url), content, depth + 1);
        }
      }
      case OBJECT, UNWRAPPED -> {
        // Every value has a JSON form.
      }
    }
  }

  private static void checkPath(String path) {
    FieldMask mask = FieldMask.newBuilder().addPaths(path).build();
    require(JsonScalars.MASK_CHARACTERS.matcher(path).matches() && !path.contains(",")
        && FieldMaskUtil.fromJsonString(FieldMaskUtil.toJsonString(mask)).equals(mask),
        "the field mask has a path that is not in snake_case");
  }

  private void checkContent(MessageType type, ByteString content, int depth) {
    try {
      parse(type, content, depth);
    } catch (InvalidPayloadException e) {
      throw type.form == JsonForm.OBJECT ? e : e.within("value");
    }
  }

  private static Object get(Message message, int fieldIndex) {
    return message.getField(message.getDescriptorForType().getField(fieldIndex));
  }

  private static void require(boolean condition, String problem) {
    if (!condition) {
      throw new InvalidPayloadException("", problem);
    }
  }
}
