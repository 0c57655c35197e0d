package io.ottla.broker.registry.format.protobuf;

import static com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Type.TYPE_ENUM;
import static com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Type.TYPE_GROUP;
import static com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Type.TYPE_MESSAGE;

import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import io.ottla.broker.registry.format.InvalidSchemaException;
import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The names that the Protobuf language defines or derives. */
final class Names {
  static final int MAX_FIELD_NUMBER = (1 << 29) - 1;
  /** Every declaration repeats the name of its scope in its own full name. */
  static final int MAX_LENGTH = 4096;
  private static final Map<String, FieldDescriptorProto.Type> SCALARS = Arrays
      .stream(FieldDescriptorProto.Type.values())
      .filter(type -> type != TYPE_MESSAGE && type != TYPE_GROUP && type != TYPE_ENUM)
      .collect(Collectors.toUnmodifiableMap(Names::keyword, type -> type));

  private Names() {
  }

  static FieldDescriptorProto.@Nullable Type scalar(String keyword) {
    return SCALARS.get(keyword);
  }

  private static String keyword(FieldDescriptorProto.Type scalar) {
    return scalar.name().substring("TYPE_".length()).toLowerCase(Locale.ROOT);
  }

  static String typeOf(FieldDescriptorProto field) {
    return field.hasTypeName() ? field.getTypeName() : keyword(field.getType());
  }

  static String qualify(String scope, String name) {
    return scope.isEmpty() ? name : scope + "." + name;
  }

  /** Returns the full name of a declaration, and limits its length. */
  static String declare(String scope, String name) {
    String fullName = qualify(scope, name);
    if (fullName.length() > MAX_LENGTH) {
      throw InvalidSchemaException
          .tooLarge("A full name in the schema has more than " + MAX_LENGTH + " characters: " + fullName);
    }
    return fullName;
  }

  static String jsonName(String fieldName) {
    return camelCase(fieldName, false);
  }

  static String mapEntryName(String fieldName) {
    return camelCase(fieldName, true) + "Entry";
  }

  private static String camelCase(String name, boolean startsWithCapital) {
    StringBuilder result = new StringBuilder(name.length());
    boolean capital = startsWithCapital;
    for (int i = 0; i < name.length(); i++) {
      char c = name.charAt(i);
      if (c != '_') {
        result.append(capital ? Character.toUpperCase(c) : c);
      }
      capital = c == '_';
    }
    return result.toString();
  }
}
