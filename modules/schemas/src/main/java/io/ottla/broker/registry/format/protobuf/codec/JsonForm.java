package io.ottla.broker.registry.format.protobuf.codec;

import com.google.protobuf.AnyProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.DurationProto;
import com.google.protobuf.EmptyProto;
import com.google.protobuf.FieldMaskProto;
import com.google.protobuf.StructProto;
import com.google.protobuf.TimestampProto;
import com.google.protobuf.WrappersProto;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** How the JSON mapping represents a message. All forms except {@link #OBJECT} belong to well-known types. */
enum JsonForm {
  OBJECT,
  ANY,
  TIMESTAMP,
  DURATION,
  FIELD_MASK,
  VALUE,
  /** The value of the message's only field: the wrappers, {@code Struct} and {@code ListValue}. */
  UNWRAPPED;

  /** The member of an {@code Any} that holds the type URL. */
  static final String TYPE_MEMBER = "@type";
  static final Map<String, Descriptor> WELL_KNOWN = Declarations
      .of(List.of(AnyProto.getDescriptor(), DurationProto.getDescriptor(), EmptyProto.getDescriptor(),
          FieldMaskProto.getDescriptor(), StructProto.getDescriptor(), TimestampProto.getDescriptor(),
          WrappersProto.getDescriptor()))
      .messages().stream().collect(Collectors.toUnmodifiableMap(Descriptor::getFullName, type -> type));

  static JsonForm of(Descriptor message) {
    if (!WELL_KNOWN.containsKey(message.getFullName())) {
      return OBJECT;
    }
    return switch (message.getName()) {
      case "Any" -> ANY;
      case "Timestamp" -> TIMESTAMP;
      case "Duration" -> DURATION;
      case "FieldMask" -> FIELD_MASK;
      case "Value" -> VALUE;
      case "Empty", "FieldsEntry" -> OBJECT;
      default -> UNWRAPPED;
    };
  }

  /** Returns whether a type has a well-known name and other fields. {@code JsonFormat} compares only the name. */
  static boolean isRedefined(Descriptor message) {
    Descriptor known = WELL_KNOWN.get(message.getFullName());
    return known != null && !signature(known).equals(signature(message));
  }

  private static List<Object> signature(Descriptor message) {
    return List.of(message.isExtendable(), message.getFields().stream().map(JsonForm::signature).toList());
  }

  private static List<Object> signature(FieldDescriptor field) {
    return List.of(field.getNumber(), field.getName(), field.getType(), field.isRequired(), Field.typeName(field),
        field.isRepeated(),
        field.isMapField(), field.hasPresence(), field.getContainingOneof() != null);
  }
}
