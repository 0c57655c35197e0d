package io.ottla.broker.registry.format.protobuf;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import io.ottla.broker.registry.format.Incompatibility;
import io.ottla.broker.registry.format.compatibility.protobuf.ProtoModel;
import io.ottla.broker.registry.format.compatibility.protobuf.ProtoModel.Field;
import io.ottla.broker.registry.format.compatibility.protobuf.ProtoModel.Label;
import io.ottla.broker.registry.format.compatibility.protobuf.ProtoModel.Message;
import io.ottla.broker.registry.format.compatibility.protobuf.ProtobufCompatibility;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Adapts linked descriptors to the model of the compatibility rules. */
final class DescriptorCompatibility {
  private final Map<String, Message> messages = new LinkedHashMap<>();
  private final List<FieldDescriptor> extensions = new ArrayList<>();

  private DescriptorCompatibility() {
  }

  static List<Incompatibility> canRead(FileDescriptor reader, FileDescriptor writer) {
    return ProtobufCompatibility.canRead(new DescriptorCompatibility().model(reader),
        new DescriptorCompatibility().model(writer));
  }

  private ProtoModel model(FileDescriptor root) {
    add(root.getMessageTypes(), root.getExtensions());
    List<String> declared = List.copyOf(messages.keySet());
    Set<FileDescriptor> seen = new HashSet<>();
    Queue<FileDescriptor> imports = new ArrayDeque<>(root.getDependencies());
    while (!imports.isEmpty()) {
      FileDescriptor file = imports.remove();
      if (seen.add(file)) {
        add(file.getMessageTypes(), file.getExtensions());
        imports.addAll(file.getDependencies());
      }
    }
    for (FieldDescriptor extension : extensions) {
      Message extended = messages.get(extension.getContainingType().getFullName());
      if (extended != null) {
        extended.fields().putIfAbsent(extension.getNumber(), field(extension));
      }
    }
    return new ProtoModel(root.getPackage(), declared, messages);
  }

  private void add(List<Descriptor> types, List<FieldDescriptor> declaredExtensions) {
    extensions.addAll(declaredExtensions);
    for (Descriptor type : types) {
      SortedMap<Integer, Field> fields = new TreeMap<>();
      type.getFields().forEach(field -> fields.put(field.getNumber(), field(field)));
      messages.putIfAbsent(type.getFullName(), new Message(type.getFullName(), isMapEntry(type), fields));
      add(type.getNestedTypes(), type.getExtensions());
    }
  }

  /** A descriptor can set the option on any message, so this also checks that the entry contains no map. */
  private static boolean isMapEntry(Descriptor type) {
    return type.getOptions().getMapEntry() && type.getFields().size() == 2 && type.getFields().stream()
        .noneMatch(field -> isMessage(field) && field.getMessageType().getOptions().getMapEntry());
  }

  private static boolean isMessage(FieldDescriptor field) {
    return field.getJavaType() == FieldDescriptor.JavaType.MESSAGE;
  }

  private static Field field(FieldDescriptor field) {
    Label singular = field.isRequired() ? Label.REQUIRED : Label.OPTIONAL;
    OneofDescriptor oneof = field.getRealContainingOneof();
    return new Field(field.getNumber(), field.getName(), field.isRepeated() ? Label.REPEATED : singular,
        ProtoModel.Type.valueOf(field.getType().name()), isMessage(field) ? field.getMessageType().getFullName() : null,
        oneof == null ? null : oneof.getName());
  }
}
