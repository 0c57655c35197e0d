package io.ottla.broker.registry.format.protobuf;

import static com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Type.TYPE_DOUBLE;
import static com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Type.TYPE_ENUM;
import static com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Type.TYPE_FLOAT;
import static com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Type.TYPE_GROUP;
import static com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Type.TYPE_MESSAGE;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.MethodDescriptorProto;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import com.google.protobuf.DescriptorProtos.UninterpretedOption;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Message;
import io.ottla.broker.registry.format.InvalidSchemaException;
import io.ottla.broker.registry.format.SchemaText;
import io.ottla.broker.registry.format.protobuf.SymbolTable.Kind;
import io.ottla.broker.registry.format.protobuf.SymbolTable.Symbol;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Links one schema with its imports, which come only from its references and from {@link BuiltInImports}. In the
 * result, type names are qualified and standard options are interpreted. Custom options remain in source form, with
 * qualified names if they are defined.
 */
final class Linker {
  /** The name that clients expect for the file of a schema. */
  private static final String ROOT_NAME = "default";
  /** The key of the schema's own file, which no import can have. */
  private static final String ROOT_PATH = "";
  private static final Set<Kind> TYPES = Set.of(Kind.MESSAGE, Kind.ENUM);

  private final Map<String, String> references;
  private final SchemaWeight weight;
  private final SymbolTable symbols;
  private final Map<String, FileDescriptor> imported = new HashMap<>();
  private final Set<String> inProgress = new HashSet<>(Set.of(ROOT_PATH));
  private boolean hasNamedFailedImport;

  private Linker(Map<String, String> references, SchemaWeight weight) {
    this.references = references;
    this.weight = weight;
    this.symbols = new SymbolTable(weight);
  }

  static FileDescriptor link(FileDescriptorProto source, Map<String, String> references, SchemaWeight weight,
      boolean strict) {
    return new Linker(references, weight).link(ROOT_PATH, source, strict);
  }

  private FileDescriptor link(String path, FileDescriptorProto source, boolean strict) {
    FileDescriptor[] dependencies = new FileDescriptor[source.getDependencyCount()];
    Set<String> visible = new HashSet<>(Set.of(path));
    for (int i = 0; i < dependencies.length; i++) {
      dependencies[i] = load(source.getDependency(i));
      addWithPublicImports(dependencies[i], visible);
    }
    symbols.declare(path, source);
    FileDescriptorProto.Builder file = source.toBuilder().setName(path.equals(ROOT_PATH) ? ROOT_NAME : path);
    new Resolver(visible, strict).resolve(file);
    FileDescriptor linked;
    try {
      linked = FileDescriptor.buildFrom(file.build(), dependencies);
    } catch (DescriptorValidationException e) {
      throw new InvalidSchemaException("Error in " + e.getProblemSymbolName() + ": " + e.getDescription());
    } catch (RuntimeException e) { // The library does not expect some malformed descriptors.
      throw new InvalidSchemaException("The schema's descriptor is malformed: " + e.getMessage());
    }
    FileRules.check(linked, strict);
    return linked;
  }

  private static void addWithPublicImports(FileDescriptor file, Set<String> paths) {
    if (paths.add(file.getName())) {
      file.getPublicDependencies().forEach(dependency -> addWithPublicImports(dependency, paths));
    }
  }

  private FileDescriptor load(String path) {
    FileDescriptor file = imported.get(path);
    if (file != null) {
      return file;
    }
    file = BuiltInImports.compiled(path);
    if (file == null) {
      file = compile(path);
    } else {
      symbols.declare(path, file.toProto());
    }
    imported.put(path, file);
    return file;
  }

  private FileDescriptor compile(String path) {
    String text = references.containsKey(path) ? references.get(path) : BuiltInImports.text(path);
    if (text == null) {
      throw new InvalidSchemaException("The import \"" + path + "\" is not found. Register that file, and add a "
          + "reference whose name is the import's path.");
    }
    if (!inProgress.add(path)) {
      throw new InvalidSchemaException("The file \"" + path + "\" imports itself, directly or through other files.");
    }
    try {
      return link(path, TextParser.parse(SchemaText.checked(text), weight), false);
    } catch (InvalidSchemaException e) {
      if (e.isTooLarge() || hasNamedFailedImport) {
        throw e;
      }
      hasNamedFailedImport = true;
      throw new InvalidSchemaException("The imported file \"" + path + "\" is invalid. " + e.getMessage());
    }
  }

  /** Resolves the names in one file. */
  private final class Resolver {
    private final Set<String> visible;
    private final boolean strict;

    Resolver(Set<String> visible, boolean strict) {
      this.visible = visible;
      this.strict = strict;
    }

    void resolve(FileDescriptorProto.Builder file) {
      String scope = file.getPackage();
      for (int i = 0; i < file.getMessageTypeCount(); i++) {
        file.setMessageType(i, message(file.getMessageType(i), scope));
      }
      for (int i = 0; i < file.getExtensionCount(); i++) {
        file.setExtension(i, field(file.getExtension(i), scope));
      }
      for (ServiceDescriptorProto.Builder service : file.getServiceBuilderList()) {
        for (MethodDescriptorProto.Builder method : service.getMethodBuilderList()) {
          method.setInputType("." + type(method.getInputType(), scope, method.getName()).fullName());
          method.setOutputType("." + type(method.getOutputType(), scope, method.getName()).fullName());
        }
      }
      OptionWalker.rewrite(file, this::options);
    }

    private DescriptorProto message(DescriptorProto source, String outer) {
      String scope = Names.qualify(outer, source.getName());
      DescriptorProto.Builder message = source.toBuilder();
      for (int i = 0; i < source.getFieldCount(); i++) {
        message.setField(i, field(source.getField(i), scope));
      }
      for (int i = 0; i < source.getExtensionCount(); i++) {
        message.setExtension(i, field(source.getExtension(i), scope));
      }
      for (int i = 0; i < source.getNestedTypeCount(); i++) {
        message.setNestedType(i, message(source.getNestedType(i), scope));
      }
      return message.build();
    }

    private FieldDescriptorProto field(FieldDescriptorProto source, String scope) {
      FieldDescriptorProto.Builder field = source.toBuilder();
      if (source.getTypeName().isEmpty() && source.hasType()) {
        field.clearTypeName();
      } else {
        Symbol type = type(source.getTypeName(), scope, source.getName());
        field.setTypeName("." + type.fullName());
        if (source.getType() != TYPE_GROUP) {
          field.setType(type.kind() == Kind.ENUM ? TYPE_ENUM : TYPE_MESSAGE);
        }
      }
      if (source.hasExtendee()) {
        field.setExtendee("." + type(source.getExtendee(), scope, source.getName()).fullName());
      }
      if (!source.hasJsonName()) { // Some libraries rely on protoc to set it.
        field.setJsonName(Names.jsonName(source.getName()));
      }
      if (source.hasDefaultValue() && (field.getType() == TYPE_FLOAT || field.getType() == TYPE_DOUBLE)) {
        field.setDefaultValue(uniformDefault(source.getDefaultValue(), field.getType() == TYPE_FLOAT));
      }
      return field.build();
    }

    /** protoc rewrites floating-point defaults, so a file and its descriptor can spell them differently. */
    private static String uniformDefault(String value, boolean isFloat) {
      try {
        double number = isFloat ? Float.parseFloat(value) : Double.parseDouble(value);
        String text = isFloat ? Float.toString((float) number) : Double.toString(number);
        return text.replace("Infinity", "inf").replace("NaN", "nan").replaceFirst("\\.0$", "");
      } catch (NumberFormatException e) {
        return value; // The library accepts inf and nan, and reports anything else.
      }
    }

    private Symbol type(String name, String scope, String user) {
      Symbol type = symbols.resolve(name, scope, TYPES, visible);
      if (type == null) {
        throw new InvalidSchemaException("The type \"" + name + "\" of " + Names.qualify(scope, user)
            + " is not defined. Define it, or import the file that defines it.");
      }
      return type;
    }

    private Message options(String scope, Message options) {
      List<UninterpretedOption> qualified = new ArrayList<>();
      for (UninterpretedOption option : OptionInterpreter.uninterpreted(options)) {
        UninterpretedOption.Builder builder = option.toBuilder();
        for (int i = 0; i < option.getNameCount(); i++) {
          UninterpretedOption.NamePart part = option.getName(i);
          Symbol extension = part.getIsExtension()
              ? symbols.resolve(part.getNamePart(), scope, Set.of(Kind.EXTENSION), visible)
              : null;
          if (extension != null) {
            builder.setName(i, part.toBuilder().setNamePart(extension.fullName()));
          }
        }
        qualified.add(builder.build());
      }
      return OptionInterpreter.interpretStandard(OptionInterpreter.withUninterpreted(options, qualified), scope,
          strict);
    }
  }
}
