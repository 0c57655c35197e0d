package io.ottla.broker.registry.format.protobuf;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import io.ottla.broker.registry.format.InvalidSchemaException;
import io.ottla.broker.registry.format.SchemaText;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Links one schema with its imports, which come only from its references and from {@link BuiltInImports}. The Protobuf
 * library resolves the type names and validates the result. Standard options are interpreted first, because the library
 * depends on them. Custom options remain in source form.
 */
final class Linker {
  /** The name that clients expect for the file of a schema. */
  private static final String ROOT_NAME = "default";
  /** The key of the schema's own file, which no import can have. */
  private static final String ROOT_PATH = "";

  private final Map<String, String> references;
  private final SchemaWeight weight;
  private final NameLimits names;
  private final Map<String, FileDescriptor> imported = new HashMap<>();
  private final Set<String> inProgress = new HashSet<>(Set.of(ROOT_PATH));
  private boolean hasNamedFailedImport;

  private Linker(Map<String, String> references, SchemaWeight weight) {
    this.references = references;
    this.weight = weight;
    this.names = new NameLimits(weight);
  }

  static FileDescriptor link(FileDescriptorProto source, Map<String, String> references, SchemaWeight weight,
      boolean strict) {
    return new Linker(references, weight).link(ROOT_PATH, source, strict);
  }

  private FileDescriptor link(String path, FileDescriptorProto source, boolean strict) {
    FileDescriptor[] dependencies = new FileDescriptor[source.getDependencyCount()];
    Set<FileDescriptor> visible = new LinkedHashSet<>();
    for (int i = 0; i < dependencies.length; i++) {
      dependencies[i] = load(source.getDependency(i));
      addWithPublicImports(dependencies[i], visible);
    }
    checkUnambiguous(visible);
    names.check(source, visible.size());
    FileDescriptorProto.Builder file = source.toBuilder().setName(path.equals(ROOT_PATH) ? ROOT_NAME : path);
    OptionWalker.rewrite(file, (scope, options) -> OptionInterpreter.interpretStandard(options, scope, strict));
    FileDescriptor linked;
    try {
      linked = FileDescriptor.buildFrom(file.build(), dependencies);
    } catch (DescriptorValidationException e) {
      throw new InvalidSchemaException("Error in " + e.getProblemSymbolName() + ": " + e.getDescription()
          + (e.getDescription().endsWith("is not defined.") ? " Define it, or import the file that defines it." : ""));
    } catch (RuntimeException e) { // The library does not expect some malformed descriptors.
      throw new InvalidSchemaException("The schema's descriptor is malformed: " + e.getMessage());
    }
    FileRules.check(linked, strict);
    return linked;
  }

  private static void addWithPublicImports(FileDescriptor file, Set<FileDescriptor> files) {
    if (files.add(file)) {
      file.getPublicDependencies().forEach(dependency -> addWithPublicImports(dependency, files));
    }
  }

  /** The library searches the imports in no fixed order, so two brokers could choose different definitions. */
  private static void checkUnambiguous(Set<FileDescriptor> files) {
    Map<String, GenericDescriptor> types = new HashMap<>();
    for (FileDescriptor file : files) {
      Stream.<GenericDescriptor>concat(file.getMessageTypes().stream(), file.getEnumTypes().stream()).forEach(type -> {
        GenericDescriptor other = types.put(type.getFullName(), type);
        if (other != null && !other.toProto().equals(type.toProto())) {
          throw new InvalidSchemaException("The imports \"" + other.getFile().getName() + "\" and \"" + file.getName()
              + "\" have different definitions of " + type.getFullName() + ". Import only one of them.");
        }
      });
    }
  }

  private FileDescriptor load(String path) {
    FileDescriptor file = imported.get(path);
    if (file == null) {
      file = Objects.requireNonNullElseGet(BuiltInImports.compiled(path), () -> compile(path));
      imported.put(path, file);
    }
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
}
