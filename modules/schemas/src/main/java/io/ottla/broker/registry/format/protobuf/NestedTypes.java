package io.ottla.broker.registry.format.protobuf;

import static com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Type.TYPE_GROUP;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Inspects and changes the order of the nested types of a file in source form, which determines message paths. */
final class NestedTypes {
  private NestedTypes() {
  }

  /** Returns whether a type is the entry type of a map, declared or not. */
  static boolean isEntry(DescriptorProto type) {
    return type.getOptions().getUninterpretedOptionList().contains(SourceOptions.MAP_ENTRY);
  }

  /** Returns whether {@link TextParser} has generated a type for a map. No other type has an interpreted option. */
  static boolean isGeneratedEntry(DescriptorProto type) {
    return type.getOptions().getMapEntry();
  }

  /** Turns the generated entry types into declared ones, at the same positions. */
  static FileDescriptorProto declareEntries(FileDescriptorProto file) {
    FileDescriptorProto.Builder result = file.toBuilder();
    result.getMessageTypeBuilderList().forEach(NestedTypes::declareEntriesIn);
    return result.build();
  }

  private static void declareEntriesIn(DescriptorProto.Builder type) {
    if (type.getOptions().getMapEntry()) {
      type.getOptionsBuilder().clearMapEntry();
    }
    type.getNestedTypeBuilderList().forEach(NestedTypes::declareEntriesIn);
  }

  /** Moves the types of groups and the selected entry types after the other types of their message. */
  static FileDescriptorProto moveLast(FileDescriptorProto file, Predicate<DescriptorProto> entries) {
    return file.toBuilder().clearMessageType()
        .addAllMessageType(file.getMessageTypeList().stream().map(type -> moveLast(type, entries)).toList()).build();
  }

  private static DescriptorProto moveLast(DescriptorProto message, Predicate<DescriptorProto> entries) {
    if (message.getNestedTypeCount() == 0) {
      return message;
    }
    Set<String> groups = message.getFieldList().stream().filter(field -> field.getType() == TYPE_GROUP)
        .map(FieldDescriptorProto::getTypeName).map(name -> name.substring(name.lastIndexOf('.') + 1))
        .collect(Collectors.toSet());
    Comparator<DescriptorProto> order =
        Comparator.comparing(type -> entries.test(type) || groups.contains(type.getName()));
    DescriptorProto.Builder result = message.toBuilder().clearNestedType();
    for (DescriptorProto type : message.getNestedTypeList().stream().sorted(order).toList()) {
      result.addNestedType(moveLast(type, entries));
    }
    return result.build();
  }

  /** Returns whether {@link #moveLast} changes the path of any message. */
  static boolean displaceMessages(FileDescriptorProto file, Predicate<DescriptorProto> entries) {
    return !paths(file).equals(paths(moveLast(file, entries)));
  }

  /** Returns the index and the name of every message that a record can have. */
  static String paths(FileDescriptorProto file) {
    StringBuilder out = new StringBuilder();
    appendPaths(file.getMessageTypeList(), out);
    return out.toString();
  }

  private static void appendPaths(List<DescriptorProto> types, StringBuilder out) {
    for (int index = 0; index < types.size(); index++) {
      DescriptorProto type = types.get(index);
      if (!isEntry(type)) {
        out.append(index).append(type.getName()).append('{');
        appendPaths(type.getNestedTypeList(), out);
        out.append('}');
      }
    }
  }
}
