package io.ottla.broker.registry.format.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Label;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Builds descriptors from a short notation, such as {@code M: 1 a int32, 2 b string repeated, 3 c N @choice; N:}. A
 * message named {@code M.N} is nested in the preceding top-level message, and the type {@code string>int32} is a map.
 * The enums Small and Large have two and four values.
 */
final class FileSketch {
  private FileSketch() {
  }

  static FileDescriptor build(String syntax, String packageName, String sketch, FileDescriptor... imports) {
    FileDescriptorProto.Builder file = FileDescriptorProto.newBuilder().setName(packageName + ".proto")
        .setSyntax(syntax).setPackage(packageName).addEnumType(enumOf("Small", 2)).addEnumType(enumOf("Large", 4));
    for (FileDescriptor imported : imports) {
      file.addDependency(imported.getName());
    }
    for (String message : sketch.split(";", -1)) {
      String name = message.substring(0, message.indexOf(':')).strip();
      DescriptorProto.Builder type = name.contains(".")
          ? file.getMessageTypeBuilder(file.getMessageTypeCount() - 1).addNestedTypeBuilder()
          : file.addMessageTypeBuilder();
      type.setName(name.substring(name.indexOf('.') + 1));
      addFields(type, message.substring(message.indexOf(':') + 1), syntax.equals("proto3"));
    }
    try {
      return FileDescriptor.buildFrom(file.build(), imports);
    } catch (DescriptorValidationException e) {
      throw new IllegalArgumentException(sketch, e);
    }
  }

  private static void addFields(DescriptorProto.Builder type, String fields, boolean proto3) {
    List<String> oneofs = new ArrayList<>();
    for (String text : fields.isBlank() ? new String[0] : fields.split(",", -1)) {
      String[] words = text.strip().split(" +", -1);
      FieldDescriptorProto.Builder field = field(Integer.parseInt(words[0]), words[1], words[2], type);
      String modifier = words.length > 3 ? words[3] : "";
      if (modifier.startsWith("@")) {
        if (!oneofs.contains(modifier.substring(1))) {
          oneofs.add(modifier.substring(1));
          type.addOneofDeclBuilder().setName(modifier.substring(1));
        }
        field.setOneofIndex(oneofs.indexOf(modifier.substring(1)));
      } else if (!modifier.isEmpty()) {
        field.setLabel(Label.valueOf("LABEL_" + modifier.toUpperCase(Locale.ROOT)))
            .setProto3Optional(proto3 && modifier.equals("optional"));
      }
      type.addField(field);
    }
    for (FieldDescriptorProto.Builder field : type.getFieldBuilderList()) {
      if (field.getProto3Optional()) {
        field.setOneofIndex(type.getOneofDeclCount());
        type.addOneofDeclBuilder().setName("_" + field.getName());
      }
    }
  }

  private static FieldDescriptorProto.Builder field(int number, String name, String type,
      DescriptorProto.Builder parent) {
    FieldDescriptorProto.Builder field =
        FieldDescriptorProto.newBuilder().setNumber(number).setName(name).setLabel(Label.LABEL_OPTIONAL);
    int arrow = type.indexOf('>');
    if (arrow >= 0) {
      String entryName = Character.toUpperCase(name.charAt(0)) + name.substring(1) + "Entry";
      DescriptorProto.Builder entry = parent.addNestedTypeBuilder().setName(entryName);
      entry.getOptionsBuilder().setMapEntry(true);
      entry.addField(field(1, "key", type.substring(0, arrow), entry))
          .addField(field(2, "value", type.substring(arrow + 1), entry));
      return field.setLabel(Label.LABEL_REPEATED).setTypeName(entryName);
    }
    return type.equals(type.toLowerCase(Locale.ROOT))
        ? field.setType(FieldDescriptorProto.Type.valueOf("TYPE_" + type.toUpperCase(Locale.ROOT)))
        : field.setTypeName(type);
  }

  private static EnumDescriptorProto enumOf(String name, int values) {
    EnumDescriptorProto.Builder type = EnumDescriptorProto.newBuilder().setName(name);
    for (int i = 0; i < values; i++) {
      type.addValueBuilder().setName(name + "_" + i).setNumber(i);
    }
    return type.build();
  }
}
