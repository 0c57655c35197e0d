package io.ottla.broker.registry.format.protobuf;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/** A random .proto file with the messages M0, M1 and M2, which can evolve by random changes. */
final class RandomSchema {
  private static final int MESSAGES = 3;
  private static final List<String> KEYS = List.of("int32", "int64", "uint32", "uint64", "sint32", "sint64", "fixed32",
      "fixed64", "sfixed32", "sfixed64", "bool", "string");
  private static final List<String> OTHERS = List.of("float", "double", "bytes", "string", "E", "M0", "M1", "M2");
  private static final List<String> WELL_KNOWN = List.of("Timestamp", "Duration", "Struct", "Value", "ListValue",
      "Int64Value", "BytesValue", "FloatValue");

  private enum Shape {
    SINGULAR,
    OPTIONAL,
    REQUIRED,
    REPEATED,
    MAP,
    FIRST_ONEOF,
    SECOND_ONEOF
  }

  private record Field(int number, String name, Shape shape, String type, String key) {}

  private final Random random;
  private final boolean proto3;
  private final boolean hasWellKnownTypes;
  private final List<List<Field>> messages = new ArrayList<>();
  private int lastNumber;

  RandomSchema(Random random, boolean hasWellKnownTypes) {
    this.random = random;
    this.proto3 = random.nextBoolean();
    this.hasWellKnownTypes = hasWellKnownTypes;
    for (int i = 0; i < MESSAGES; i++) {
      List<Field> fields = new ArrayList<>();
      for (int count = 1 + random.nextInt(8); count > 0; count--) {
        fields.add(newField());
      }
      Collections.shuffle(fields, random);
      messages.add(fields);
    }
  }

  private Field newField() {
    lastNumber += random.nextInt(8) == 0 ? 300 : 1;
    return new Field(lastNumber, "field_no" + lastNumber, pick(List.of(Shape.values())), type(), pick(KEYS));
  }

  private String type() {
    if (hasWellKnownTypes && random.nextInt(4) == 0) {
      return "google.protobuf." + pick(WELL_KNOWN);
    }
    return pick(random.nextBoolean() ? KEYS : OTHERS);
  }

  private <T> T pick(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  /** Adds, removes or changes one field. */
  void evolve() {
    List<Field> fields = messages.get(random.nextBoolean() ? 0 : random.nextInt(MESSAGES));
    Field field = fields.isEmpty() ? newField() : fields.remove(random.nextInt(fields.size()));
    fields.addAll(switch (random.nextInt(6)) {
      case 0 -> List.<Field>of();
      case 1 -> List.of(field, newField());
      case 2 -> List.of(new Field(field.number, field.name + "x", field.shape, field.type, pick(KEYS)));
      case 3 -> List.of(new Field(field.number, field.name, field.shape, type(), field.key));
      default -> List.of(new Field(field.number, field.name, pick(List.of(Shape.values())), field.type, field.key));
    });
  }

  String text() {
    StringBuilder text = new StringBuilder((proto3 ? Protos.PROTO3 : "") + "package p.q;\n");
    if (hasWellKnownTypes) {
      List.of("timestamp", "duration", "struct", "wrappers")
          .forEach(file -> text.append("import \"google/protobuf/").append(file).append(".proto\";\n"));
    }
    for (int i = 0; i < MESSAGES; i++) {
      text.append("message M").append(i).append(" {\n");
      StringBuilder[] oneofs = {new StringBuilder(), new StringBuilder()};
      for (Field field : messages.get(i)) {
        int oneof = List.of(Shape.FIRST_ONEOF, Shape.SECOND_ONEOF).indexOf(field.shape);
        (oneof < 0 ? text : oneofs[oneof]).append(declaration(field));
        text.append(field.number % 3 == 0 ? "message N" + field.number + " {}\n" : "");
      }
      for (int oneof = 0; oneof < oneofs.length; oneof++) {
        text.append(oneofs[oneof].isEmpty() ? "" : "oneof choice" + oneof + " {\n" + oneofs[oneof] + "}\n");
      }
      text.append("}\n");
    }
    return text.append("enum E { ZERO = 0; ONE = 1; NEGATIVE = -7; }\n").toString();
  }

  private String declaration(Field field) {
    String singular = proto3 ? "" : "optional ";
    String start = switch (field.shape) {
      case SINGULAR -> singular + field.type;
      case OPTIONAL -> "optional " + field.type;
      // A required message could contain itself.
      case REQUIRED -> (proto3 || field.type.startsWith("M") ? singular : "required ") + field.type;
      case REPEATED -> "repeated " + field.type;
      case MAP -> "map<" + field.key + ", " + field.type + ">";
      case FIRST_ONEOF, SECOND_ONEOF -> field.type;
    };
    return start + " " + field.name + " = " + field.number + ";\n";
  }
}
