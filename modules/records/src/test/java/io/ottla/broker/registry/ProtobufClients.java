package io.ottla.broker.registry;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.squareup.wire.schema.Location;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.ProtoParser;
import com.squareup.wire.schema.internal.parser.TypeElement;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Models how Confluent's clients print a schema and number its messages. It uses none of the broker's code. */
final class ProtobufClients {
  private record Node(String name, boolean isEntry, List<Node> nested) {}

  private ProtobufClients() {
  }

  /** Java prints plain fields, then oneofs, then nested types, as Wire does. */
  static String javaText(String text) {
    return parse(text).toSchema();
  }

  /** Java counts the messages that a text declares. A serializer that normalizes skips the entry types among them. */
  static Map<String, List<Integer>> javaPaths(String text, boolean normalize) {
    return paths(declared(parse(text).getTypes()), normalize);
  }

  /** Python counts all nested types of a descriptor. */
  static Map<String, List<Integer>> pythonPaths(String descriptor) throws IOException {
    return paths(compiled(FileDescriptorProto.parseFrom(Base64.getDecoder().decode(descriptor)).getMessageTypeList()),
        false);
  }

  private static ProtoFileElement parse(String text) {
    return ProtoParser.Companion.parse(Location.get("a.proto"), text);
  }

  private static List<Node> declared(List<TypeElement> types) {
    return types.stream().map(type -> new Node(type.getName(),
        type.getOptions().stream().anyMatch(option -> option.getName().equals("map_entry")),
        declared(type.getNestedTypes()))).toList();
  }

  private static List<Node> compiled(List<DescriptorProto> types) {
    return types.stream()
        .map(type -> new Node(type.getName(), type.getOptions().getMapEntry(), compiled(type.getNestedTypeList())))
        .toList();
  }

  private static Map<String, List<Integer>> paths(List<Node> nodes, boolean skipsEntries) {
    Map<String, List<Integer>> paths = new TreeMap<>();
    List<Node> counted = nodes.stream().filter(node -> !skipsEntries || !node.isEntry()).toList();
    for (Node node : nodes.stream().filter(one -> !one.isEntry()).toList()) {
      paths.put(node.name(), List.of(counted.indexOf(node)));
      paths(node.nested(), skipsEntries).forEach((name, inner) -> {
        List<Integer> path = new ArrayList<>(inner);
        path.addFirst(counted.indexOf(node));
        paths.put(node.name() + "." + name, path);
      });
    }
    return paths;
  }
}
