package io.ottla.broker.registry;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.MessageOptions;
import java.util.Base64;
import java.util.Random;

/** A random Protobuf file with maps, oneofs and nested messages in any order, in each form that clients send. */
final class RandomProtoFile {
  private static final int MAX_DEPTH = 3;

  private final Random random;
  private final FileDescriptorProto.Builder file = FileDescriptorProto.newBuilder().setName("a").setSyntax("proto3");
  private final StringBuilder source = new StringBuilder("syntax = \"proto3\";\n");
  private final StringBuilder withEntries = new StringBuilder(source);
  private int names;

  RandomProtoFile(long seed) {
    this.random = new Random(new Random(seed).nextLong());
    for (int count = random.nextInt(1, 3); count > 0; count--) {
      file.addMessageType(message("", 1));
    }
  }

  /** Returns the text that the author has written. */
  String source() {
    return source.toString();
  }

  /** Returns the text of the descriptor, which declares the entry type of each map. */
  String withEntries() {
    return withEntries.toString();
  }

  /** Returns the descriptor that protoc builds, in base64. */
  String descriptor() {
    return Base64.getEncoder().encodeToString(file.build().toByteArray());
  }

  private DescriptorProto message(String scope, int depth) {
    DescriptorProto.Builder message = DescriptorProto.newBuilder().setName("M" + names++);
    String fullName = scope + "." + message.getName();
    print("message " + message.getName() + " {\n");
    for (int count = random.nextInt(7 - depth); count > 0; count--) {
      switch (random.nextInt(depth < MAX_DEPTH ? 6 : 4)) {
        case 0 -> message.addField(scalar());
        case 1 -> oneof(message);
        case 2, 3 -> map(message, fullName);
        default -> message.addNestedType(message(fullName, depth + 1));
      }
    }
    print("}\n");
    return message.build();
  }

  private FieldDescriptorProto.Builder scalar() {
    int number = nextNumber();
    print("string f" + number + " = " + number + ";\n");
    return field("f" + number, number);
  }

  private void oneof(DescriptorProto.Builder message) {
    String name = "o" + names++;
    print("oneof " + name + " {\n");
    for (int count = random.nextInt(1, 3); count > 0; count--) {
      message.addField(scalar().setOneofIndex(message.getOneofDeclCount()));
    }
    print("}\n");
    message.addOneofDeclBuilder().setName(name);
  }

  private void map(DescriptorProto.Builder message, String fullName) {
    int number = nextNumber();
    String entry = "F" + number + "Entry";
    boolean ofMessages = random.nextBoolean();
    FieldDescriptorProto.Builder value = ofMessages ? typed(field("value", 2), fullName) : field("value", 2);
    message.addNestedTypeBuilder().setName(entry).setOptions(MessageOptions.newBuilder().setMapEntry(true))
        .addField(field("key", 1)).addField(value);
    message.addField(
        typed(field("f" + number, number), fullName + "." + entry).setLabel(FieldDescriptorProto.Label.LABEL_REPEATED));
    String declaration = " f" + number + " = " + number + ";\n";
    source.append("map<string, " + (ofMessages ? message.getName() : "string") + ">" + declaration);
    withEntries.append("repeated " + fullName + "." + entry + declaration + "message " + entry
        + " { option map_entry = true; string key = 1; " + (ofMessages ? fullName : "string") + " value = 2; }\n");
  }

  /** The numbers are unique and not ascending, so that normalization moves fields. */
  private int nextNumber() {
    return 1_000 * random.nextInt(10) + names++;
  }

  private static FieldDescriptorProto.Builder field(String name, int number) {
    return FieldDescriptorProto.newBuilder().setName(name).setNumber(number)
        .setLabel(FieldDescriptorProto.Label.LABEL_OPTIONAL).setType(FieldDescriptorProto.Type.TYPE_STRING);
  }

  private static FieldDescriptorProto.Builder typed(FieldDescriptorProto.Builder field, String type) {
    return field.setType(FieldDescriptorProto.Type.TYPE_MESSAGE).setTypeName(type);
  }

  private void print(String text) {
    source.append(text);
    withEntries.append(text);
  }
}
