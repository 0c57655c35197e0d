package io.ottla.broker.registry.format.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import io.ottla.broker.registry.format.InvalidSchemaException;
import io.ottla.broker.registry.format.SchemaText;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The nested scopes of a schema and its imports, with the types and extensions that each file defines in them. */
final class SymbolTable {
  private static final Pattern IDENTIFIER = Pattern.compile("[A-Za-z_]\\w*");

  enum Kind {
    MESSAGE,
    ENUM,
    EXTENSION
  }

  record Symbol(String fullName, Kind kind) {}

  private static final class Scope {
    final @Nullable Scope parent;
    final String fullName;
    final Map<String, Scope> children = new HashMap<>();
    /** The files that define this name, in the order in which they were declared. */
    final LinkedHashMap<String, Kind> definitions = LinkedHashMap.newLinkedHashMap(1);

    Scope(@Nullable Scope parent, String fullName) {
      this.parent = parent;
      this.fullName = fullName;
    }
  }

  private final Scope root = new Scope(null, "");
  private final Map<String, Scope> scopes = new HashMap<>(Map.of("", root));
  private final SchemaWeight weight;

  SymbolTable(SchemaWeight weight) {
    this.weight = weight;
  }

  /** Adds the declarations of a file, and checks that their names are valid. */
  void declare(String path, FileDescriptorProto file) {
    Scope scope = root;
    if (!file.getPackage().isEmpty()) {
      String[] parts = file.getPackage().split("\\.", SchemaText.MAX_DEPTH + 1);
      if (parts.length > SchemaText.MAX_DEPTH) {
        throw SourceScanner.nestedTooDeeply();
      }
      for (String part : parts) {
        scope = child(scope, part);
      }
    }
    declare(path, scope, file.getMessageTypeList(), file.getEnumTypeList(), file.getExtensionList());
    for (ServiceDescriptorProto service : file.getServiceList()) {
      Scope serviceScope = child(scope, service.getName());
      service.getMethodList().forEach(method -> checkName(serviceScope, method.getName()));
    }
  }

  private void declare(String path, Scope scope, List<DescriptorProto> messages, List<EnumDescriptorProto> enums,
      List<FieldDescriptorProto> extensions) {
    for (DescriptorProto message : messages) {
      Scope inner = child(scope, message.getName());
      inner.definitions.put(path, Kind.MESSAGE);
      message.getFieldList().forEach(field -> checkName(inner, field.getName()));
      message.getOneofDeclList().forEach(oneof -> checkName(inner, oneof.getName()));
      declare(path, inner, message.getNestedTypeList(), message.getEnumTypeList(), message.getExtensionList());
    }
    for (EnumDescriptorProto type : enums) {
      Scope inner = child(scope, type.getName());
      inner.definitions.put(path, Kind.ENUM);
      type.getValueList().forEach(value -> checkName(inner, value.getName()));
    }
    extensions.forEach(extension -> child(scope, extension.getName()).definitions.put(path, Kind.EXTENSION));
  }

  private Scope child(Scope parent, String name) {
    checkName(parent, name);
    Scope child = parent.children.computeIfAbsent(name, _ -> new Scope(parent, Names.qualify(parent.fullName, name)));
    scopes.put(child.fullName, child);
    return child;
  }

  private void checkName(Scope scope, String name) {
    String fullName = Names.declare(scope.fullName, name);
    if (!IDENTIFIER.matcher(name).matches()) {
      throw new InvalidSchemaException("The name \"" + fullName
          + "\" is invalid. Use letters, digits and underscores, and do not start with a digit.");
    }
    weight.add(2L * fullName.length());
  }

  /**
   * Looks for a name from the innermost scope outwards, or only in the outermost scope if it starts with a dot.
   *
   * @param files the paths of the files whose definitions are visible
   */
  @Nullable
  Symbol resolve(String name, String scopeName, Set<Kind> kinds, Set<String> files) {
    if (name.length() > Names.MAX_LENGTH + 1) {
      return null;
    }
    boolean absolute = name.startsWith(".");
    String[] parts = name.substring(absolute ? 1 : 0).split("\\.", -1);
    for (Scope scope = absolute ? root : scopes.get(scopeName); scope != null; scope = scope.parent) {
      Scope found = scope;
      for (int i = 0; i < parts.length && found != null; i++) {
        found = found.children.get(parts[i]);
      }
      if (found == null) {
        continue;
      }
      for (Map.Entry<String, Kind> definition : found.definitions.reversed().entrySet()) {
        if (kinds.contains(definition.getValue()) && files.contains(definition.getKey())) {
          weight.add(3L * found.fullName.length());
          return new Symbol(found.fullName, definition.getValue());
        }
      }
    }
    return null;
  }
}
