package io.ottla.broker.registry.format.protobuf;

import static com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Type.TYPE_GROUP;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumValueDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Label;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.MethodDescriptorProto;
import com.google.protobuf.DescriptorProtos.OneofDescriptorProto;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import com.google.protobuf.DescriptorProtos.UninterpretedOption;
import com.google.protobuf.TextFormat;
import io.ottla.broker.registry.format.InvalidSchemaException;
import io.ottla.broker.registry.format.SchemaText;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Prints a file in source form as .proto text. Parsing the text gives each declared message the same message path.
 * Wire's printer cannot be used, as {@code WireLibraryTest} shows: it moves nested messages after map fields, which
 * changes message paths, and does not escape strings in the values of options or quote the defaults of bytes.
 */
final class TextPrinter {
  private final SourceWriter out = new SourceWriter();
  private final boolean proto3;
  private final boolean sorts;
  private final Entries entries;

  /** How to print a declared entry type that precedes a message. Any other entry type is printed as a map. */
  enum Entries {
    AS_MAPS,
    AS_MESSAGES
  }

  private TextPrinter(FileDescriptorProto file, boolean sorts, Entries entries) {
    this.proto3 = file.getSyntax().equals("proto3");
    this.sorts = sorts;
    this.entries = entries;
  }

  static String print(FileDescriptorProto file, Entries entries) {
    return new TextPrinter(file, false, entries).file(file);
  }

  /** Also sorts imports, options, fields and ranges, but not messages, enums or enum values. */
  static String printSorted(FileDescriptorProto file, Entries entries) {
    return new TextPrinter(file, true, entries).file(file);
  }

  private String file(FileDescriptorProto file) {
    out.append("syntax = \"" + (proto3 ? "proto3" : "proto2") + "\";\n");
    if (!file.getPackage().isEmpty()) {
      out.append("package " + file.getPackage() + ";\n");
    }
    out.paragraph();
    imports(file);
    out.paragraph();
    optionStatements(file.getOptions().getUninterpretedOptionList());
    out.paragraph();
    file.getMessageTypeList().forEach(message -> message(message, file.getPackage()));
    file.getEnumTypeList().forEach(this::enumType);
    out.paragraph();
    extensions(file.getExtensionList());
    out.paragraph();
    file.getServiceList().forEach(this::service);
    String text = out.text();
    if (text.length() > SchemaText.MAX_BYTES / 3
        && text.getBytes(StandardCharsets.UTF_8).length > SchemaText.MAX_BYTES) {
      throw SourceWriter.tooLarge();
    }
    return text;
  }

  private void imports(FileDescriptorProto file) {
    Set<Integer> publicImports = new HashSet<>(file.getPublicDependencyList());
    Set<Integer> weakImports = new HashSet<>(file.getWeakDependencyList());
    for (String kind : List.of("", "public ", "weak ")) {
      List<String> paths = new ArrayList<>();
      for (int i = 0; i < file.getDependencyCount(); i++) {
        String unlessPublic = weakImports.contains(i) ? "weak " : "";
        if (kind.equals(publicImports.contains(i) ? "public " : unlessPublic)) {
          paths.add(file.getDependency(i));
        }
      }
      ordered(paths, Comparator.naturalOrder())
          .forEach(path -> out.append("import " + kind + SourceOptions.quote(path) + ";\n"));
    }
  }

  private void message(DescriptorProto message, String scope) {
    out.block("message " + message.getName(), () -> new MessageBody(message, scope).print());
  }

  /**
   * Prints the members of a message. Maps and groups declare a nested type at the position of their field, which counts
   * in message paths. A declared message that precedes such an implicit type is therefore printed before the field.
   */
  private final class MessageBody {
    private final DescriptorProto message;
    private final String fullName;
    /** The nested types that the syntax of a field declares, by the field's name. */
    private final Map<String, DescriptorProto> implicitTypes = new HashMap<>();
    private final Set<String> implicitTypeNames = new HashSet<>();
    private final Deque<DescriptorProto> remainingTypes;

    MessageBody(DescriptorProto message, String scope) {
      this.message = message;
      this.fullName = Names.declare(scope, message.getName());
      this.remainingTypes = new ArrayDeque<>(message.getNestedTypeList());
      Map<String, DescriptorProto> types = new HashMap<>();
      for (DescriptorProto type : message.getNestedTypeList()) {
        if (types.put(type.getName(), type) != null) {
          throw new InvalidSchemaException("The type " + fullName + "." + type.getName() + " is defined twice.");
        }
      }
      for (FieldDescriptorProto field : message.getFieldList()) {
        DescriptorProto type = types.get(field.getTypeName().substring(field.getTypeName().lastIndexOf('.') + 1));
        if (type != null && declares(field, type) && implicitTypeNames.add(type.getName())) {
          implicitTypes.put(field.getName(), type);
        } else if (field.getType() == TYPE_GROUP) {
          throw new InvalidSchemaException("The group " + fullName + "." + field.getName()
              + " needs a nested type of its own with the same name.");
        }
      }
      if (entries == Entries.AS_MESSAGES) {
        keepEntriesBeforeMessages();
      }
    }

    private void keepEntriesBeforeMessages() {
      boolean precedesMessage = false;
      for (DescriptorProto type : message.getNestedTypeList().reversed()) {
        if (!implicitTypeNames.contains(type.getName())) {
          precedesMessage = true;
        } else if (precedesMessage && NestedTypes.isEntry(type) && !NestedTypes.isGeneratedEntry(type)) {
          implicitTypeNames.remove(type.getName());
        }
      }
      implicitTypes.values().removeIf(type -> !implicitTypeNames.contains(type.getName()));
    }

    private boolean declares(FieldDescriptorProto field, DescriptorProto type) {
      String written = field.getTypeName();
      if (!("." + fullName + "." + type.getName()).endsWith(written.startsWith(".") ? written : "." + written)) {
        return false;
      }
      if (field.getType() == TYPE_GROUP) {
        return type.getName().toLowerCase(Locale.ROOT).equals(field.getName());
      }
      return field.getLabel() == Label.LABEL_REPEATED && type.getName().equals(Names.mapEntryName(field.getName()))
          && type.getOptions().getUninterpretedOptionList().equals(List.of(SourceOptions.MAP_ENTRY))
          && type.getNestedTypeCount() == 0 && type.getEnumTypeCount() == 0 && FileRules.hasKeyAndValue(type);
    }

    void print() {
      reserved(ordered(message.getReservedRangeList(), Comparator.comparingInt(range -> range.getStart())).stream()
          .map(range -> range(range.getStart(), range.getEnd() - 1, Names.MAX_FIELD_NUMBER)).toList(),
          message.getReservedNameList());
      out.paragraph();
      optionStatements(message.getOptions().getUninterpretedOptionList());
      out.paragraph();
      fields();
      out.paragraph();
      for (DescriptorProto.ExtensionRange range : ordered(message.getExtensionRangeList(),
          Comparator.comparingInt(DescriptorProto.ExtensionRange::getStart))) {
        out.append("extensions " + range(range.getStart(), range.getEnd() - 1, Names.MAX_FIELD_NUMBER));
        optionList(ordered(range.getOptions().getUninterpretedOptionList()));
      }
      out.paragraph();
      extensions(message.getExtensionList());
      out.paragraph();
      remainingTypes.stream().filter(type -> !implicitTypeNames.contains(type.getName()))
          .forEach(type -> message(type, fullName));
      message.getEnumTypeList().forEach(TextPrinter.this::enumType);
    }

    private void fields() {
      List<FieldDescriptorProto> fields = ordered(message.getFieldList(),
          Comparator.comparingInt(FieldDescriptorProto::getNumber));
      Map<Integer, List<FieldDescriptorProto>> oneofs = fields.stream().filter(TextPrinter::isInOneof)
          .collect(Collectors.groupingBy(FieldDescriptorProto::getOneofIndex, HashMap::new, Collectors.toList()));
      for (FieldDescriptorProto field : fields) {
        if (!isInOneof(field)) {
          printTypesBefore(field);
          member(field);
          continue;
        }
        List<FieldDescriptorProto> members = oneofs.remove(field.getOneofIndex());
        if (members != null) {
          members.forEach(this::printTypesBefore);
          OneofDescriptorProto oneof = message.getOneofDecl(field.getOneofIndex());
          out.paragraph();
          out.block("oneof " + oneof.getName(), () -> {
            optionStatements(oneof.getOptions().getUninterpretedOptionList());
            out.paragraph();
            members.forEach(this::member);
          });
          out.paragraph();
        }
      }
    }

    /** If the field declares a type, that type takes the position of the next implicit type. */
    private void printTypesBefore(FieldDescriptorProto field) {
      if (!implicitTypes.containsKey(field.getName())) {
        return;
      }
      DescriptorProto next;
      while ((next = remainingTypes.poll()) != null && !implicitTypeNames.contains(next.getName())) {
        out.paragraph();
        message(next, fullName);
        out.paragraph();
      }
    }

    private void member(FieldDescriptorProto field) {
      DescriptorProto type = implicitTypes.get(field.getName());
      if (type == null) {
        field(field, label(field) + Names.typeOf(field));
      } else if (field.getType() == TYPE_GROUP) {
        out.block(label(field) + "group " + type.getName() + " = " + field.getNumber(),
            () -> new MessageBody(type, fullName).print());
      } else {
        field(field, "map<" + Names.typeOf(type.getField(0)) + ", " + Names.typeOf(type.getField(1)) + ">");
      }
    }
  }

  private static boolean isInOneof(FieldDescriptorProto field) {
    return field.hasOneofIndex() && !field.getProto3Optional();
  }

  private String label(FieldDescriptorProto field) {
    return switch (field.getLabel()) {
      case LABEL_REPEATED -> "repeated ";
      case LABEL_REQUIRED -> "required ";
      case LABEL_OPTIONAL -> isInOneof(field) || (proto3 && !field.getProto3Optional()) ? "" : "optional ";
    };
  }

  private void field(FieldDescriptorProto field, String labelAndType) {
    out.append(labelAndType + " " + field.getName() + " = " + field.getNumber());
    List<UninterpretedOption> options = new ArrayList<>(ordered(field.getOptions().getUninterpretedOptionList()));
    if (field.hasDefaultValue()) {
      options.add(SourceOptions.option("default", false, defaultValue(field)));
    }
    if (field.hasJsonName() && !field.getJsonName().equals(Names.jsonName(field.getName()))) {
      options.add(SourceOptions.option("json_name", false, SourceOptions.quote(field.getJsonName())));
    }
    optionList(options);
  }

  private static String defaultValue(FieldDescriptorProto field) {
    try {
      return switch (field.getType()) {
        case TYPE_STRING -> SourceOptions.quote(field.getDefaultValue());
        case TYPE_BYTES -> SourceOptions.quote(TextFormat.unescapeBytes(field.getDefaultValue()));
        default -> field.getDefaultValue();
      };
    } catch (TextFormat.InvalidEscapeSequenceException e) {
      throw new InvalidSchemaException("The default of the field " + field.getName() + " is invalid.");
    }
  }

  private void extensions(List<FieldDescriptorProto> fields) {
    ordered(fields,
        Comparator.comparing(FieldDescriptorProto::getExtendee).thenComparingInt(FieldDescriptorProto::getNumber))
        .stream()
        .collect(Collectors.groupingBy(FieldDescriptorProto::getExtendee, LinkedHashMap::new, Collectors.toList()))
        .forEach((extendee, members) -> out.block("extend " + extendee,
            () -> members.forEach(field -> field(field, label(field) + Names.typeOf(field)))));
  }

  private void enumType(EnumDescriptorProto type) {
    out.block("enum " + type.getName(), () -> {
      reserved(ordered(type.getReservedRangeList(), Comparator.comparingInt(range -> range.getStart())).stream()
          .map(range -> range(range.getStart(), range.getEnd(), Integer.MAX_VALUE)).toList(),
          type.getReservedNameList());
      out.paragraph();
      optionStatements(type.getOptions().getUninterpretedOptionList());
      for (EnumValueDescriptorProto value : type.getValueList()) {
        out.append(value.getName() + " = " + value.getNumber());
        optionList(ordered(value.getOptions().getUninterpretedOptionList()));
      }
    });
  }

  private void reserved(List<String> ranges, List<String> names) {
    if (!ranges.isEmpty()) {
      out.append("reserved " + String.join(", ", ranges) + ";\n");
    }
    if (!names.isEmpty()) {
      out.append(ordered(names, Comparator.naturalOrder()).stream().map(SourceOptions::quote)
          .collect(Collectors.joining(", ", "reserved ", ";\n")));
    }
  }

  private static String range(int first, int last, int max) {
    if (first == last) {
      return Integer.toString(first);
    }
    return first + " to " + (last >= max && first <= Names.MAX_FIELD_NUMBER ? "max" : Integer.toString(last));
  }

  private void service(ServiceDescriptorProto service) {
    out.block("service " + service.getName(), () -> {
      optionStatements(service.getOptions().getUninterpretedOptionList());
      out.paragraph();
      for (MethodDescriptorProto method : service.getMethodList()) {
        String signature = "rpc " + method.getName() + " (" + (method.getClientStreaming() ? "stream " : "")
            + method.getInputType() + ") returns (" + (method.getServerStreaming() ? "stream " : "")
            + method.getOutputType() + ")";
        List<UninterpretedOption> options = method.getOptions().getUninterpretedOptionList();
        if (options.isEmpty()) {
          out.append(signature + ";\n");
        } else {
          out.block(signature, () -> optionStatements(options));
        }
      }
    });
  }

  private void optionStatements(List<UninterpretedOption> options) {
    assignments(ordered(options)).forEach(option -> out.append("option " + option + ";\n"));
  }

  /** Prints the options of a field, an enum value or a range, and ends the declaration. */
  private void optionList(List<UninterpretedOption> options) {
    List<String> assignments = assignments(options);
    if (assignments.size() == 1) {
      out.append(" [" + assignments.getFirst() + "]");
    } else if (assignments.size() > 1) {
      out.list(" [", assignments, "]", out::append);
    }
    out.append(";\n");
  }

  private static List<String> assignments(List<UninterpretedOption> options) {
    return options.stream().map(option -> SourceOptions.name(option) + " = " + option.getAggregateValue()).toList();
  }

  private List<UninterpretedOption> ordered(List<UninterpretedOption> options) {
    return ordered(options, Comparator.comparing(SourceOptions::name));
  }

  private <T> List<T> ordered(List<T> elements, Comparator<T> order) {
    return sorts ? elements.stream().sorted(order).toList() : elements;
  }
}
