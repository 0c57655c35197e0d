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
import org.jspecify.annotations.Nullable;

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

  private static final String PACKAGE = "google.protobuf";

  /** Loads the library's classes only for a schema that needs them. */
  private static final class WellKnown {
    static final Map<String, Descriptor> TYPES = Declarations
        .of(List.of(AnyProto.getDescriptor(), DurationProto.getDescriptor(), EmptyProto.getDescriptor(),
            FieldMaskProto.getDescriptor(), StructProto.getDescriptor(), TimestampProto.getDescriptor(),
            WrappersProto.getDescriptor()))
        .messages().stream().collect(Collectors.toUnmodifiableMap(Descriptor::getFullName, type -> type));
  }

  static @Nullable Descriptor wellKnownType(String fullName) {
    return fullName.startsWith(PACKAGE) ? WellKnown.TYPES.get(fullName) : null;
  }

  /** A schema can define a type with a well-known name and other fields, which is an ordinary message. */
  static JsonForm of(Descriptor message) {
    Descriptor known = wellKnownType(message.getFullName());
    if (known == null || !signature(known).equals(signature(message))) {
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

  private static List<Object> signature(Descriptor message) {
    return List.of(message.isExtendable(), message.getFields().stream().map(JsonForm::signature).toList());
  }

  private static List<Object> signature(FieldDescriptor field) {
    return List.of(field.getNumber(), field.getType(), field.toProto().getTypeName(), field.toProto().getLabel(),
        field.isMapField(), field.hasPresence(), field.toProto().hasOneofIndex());
  }
}
