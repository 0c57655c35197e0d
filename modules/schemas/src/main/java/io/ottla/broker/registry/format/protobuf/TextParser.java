package io.ottla.broker.registry.format.protobuf;

import static com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Type.TYPE_GROUP;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumOptions;
import com.google.protobuf.DescriptorProtos.EnumValueDescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumValueOptions;
import com.google.protobuf.DescriptorProtos.ExtensionRangeOptions;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Label;
import com.google.protobuf.DescriptorProtos.FieldOptions;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileOptions;
import com.google.protobuf.DescriptorProtos.MessageOptions;
import com.google.protobuf.DescriptorProtos.MethodDescriptorProto;
import com.google.protobuf.DescriptorProtos.MethodOptions;
import com.google.protobuf.DescriptorProtos.OneofDescriptorProto;
import com.google.protobuf.DescriptorProtos.OneofOptions;
import com.google.protobuf.DescriptorProtos.ServiceDescriptorProto;
import com.google.protobuf.DescriptorProtos.ServiceOptions;
import com.google.protobuf.DescriptorProtos.UninterpretedOption;
import com.google.protobuf.TextFormat;
import com.squareup.wire.Syntax;
import com.squareup.wire.schema.Field;
import com.squareup.wire.schema.Location;
import com.squareup.wire.schema.internal.parser.EnumConstantElement;
import com.squareup.wire.schema.internal.parser.EnumElement;
import com.squareup.wire.schema.internal.parser.ExtendElement;
import com.squareup.wire.schema.internal.parser.ExtensionsElement;
import com.squareup.wire.schema.internal.parser.FieldElement;
import com.squareup.wire.schema.internal.parser.GroupElement;
import com.squareup.wire.schema.internal.parser.MessageElement;
import com.squareup.wire.schema.internal.parser.OneOfElement;
import com.squareup.wire.schema.internal.parser.OptionElement;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.ProtoParser;
import com.squareup.wire.schema.internal.parser.ReservedElement;
import com.squareup.wire.schema.internal.parser.RpcElement;
import com.squareup.wire.schema.internal.parser.ServiceElement;
import com.squareup.wire.schema.internal.parser.TypeElement;
import io.ottla.broker.registry.format.InvalidSchemaException;
import io.ottla.broker.registry.format.SchemaText;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import kotlin.ranges.IntRange;
import org.jspecify.annotations.Nullable;

/**
 * Parses .proto text with Wire, and converts the result to source form with the layout that protoc produces. Wire's
 * {@code SchemaLoader} and {@code SchemaEncoder} cannot do the conversion, as {@code WireLibraryTest} shows. The loader
 * rejects groups and undefined custom options. The encoder moves the entry types of maps, which changes message paths,
 * and drops reserved ranges, nested extensions, options of oneofs and proto3's {@code json_name}.
 */
final class TextParser {
  private static final Pattern UNQUOTED_DEFAULT = Pattern.compile("[-\\w.]+");
  private static final Pattern GROUP_IN_EXTEND = Pattern
      .compile("\\bextend\\s++[-\\w.]++\\s*+\\{[^{}\"]{0,2000}?\\bgroup\\s++\\w++\\s*+=\\s*+\\d++\\s*+\\{");

  /** A declaration in a message. Wire keeps each kind in its own list, but their order determines message paths. */
  private record Member(Location location, Runnable conversion) {}

  private final boolean proto3;
  private final SchemaWeight weight;

  private TextParser(boolean proto3, SchemaWeight weight) {
    this.proto3 = proto3;
    this.weight = weight;
  }

  static FileDescriptorProto parse(String text, SchemaWeight weight) {
    String prepared = SourceScanner.prepare(text, weight);
    ProtoFileElement file;
    try {
      file = ProtoParser.Companion.parse(Location.get(""), prepared);
    } catch (IllegalStateException | IllegalArgumentException e) {
      throw new InvalidSchemaException(String.valueOf(e.getMessage())
          .replaceAll(" :(\\d+):(\\d+)", " line $1, column $2").replaceAll("\\(:(\\d+):\\d+\\)", "(line $1)") + ".");
    } catch (StackOverflowError e) {
      // Wire prints the value of "default" recursively, even if the option's name has thousands of parts.
      throw SourceScanner.nestedTooDeeply();
    }
    if (GROUP_IN_EXTEND.matcher(prepared).find()) { // Wire would drop the group.
      throw new InvalidSchemaException("A group cannot be an extension. Use a field with a message type.");
    }
    return new TextParser(file.getSyntax() == Syntax.PROTO_3, weight).file(file);
  }

  private FileDescriptorProto file(ProtoFileElement element) {
    FileDescriptorProto.Builder file = FileDescriptorProto.newBuilder();
    if (proto3) {
      file.setSyntax("proto3");
    }
    if (element.getPackageName() != null) {
      file.setPackage(element.getPackageName());
    }
    Set<String> imported = new HashSet<>();
    for (String path : element.getPublicImports()) {
      if (imported.add(path)) {
        file.addPublicDependency(file.getDependencyCount()).addDependencyBytes(SourceOptions.bytes(path));
      }
    }
    for (String path : element.getImports()) {
      if (imported.add(path)) {
        file.addDependencyBytes(SourceOptions.bytes(path));
      }
    }
    for (String path : element.getWeakImports()) {
      if (imported.add(path)) {
        file.addWeakDependency(file.getDependencyCount()).addDependencyBytes(SourceOptions.bytes(path));
      }
    }
    options(element.getOptions(), list -> file.setOptions(FileOptions.newBuilder().addAllUninterpretedOption(list)));
    for (TypeElement type : element.getTypes()) {
      if (type instanceof MessageElement message) {
        file.addMessageType(message(message, 1));
      } else {
        file.addEnumType(enumType((EnumElement) type));
      }
    }
    file.addAllExtension(extensions(element.getExtendDeclarations()));
    element.getServices().forEach(service -> file.addService(service(service)));
    return file.build();
  }

  private DescriptorProto message(MessageElement element, int depth) {
    if (depth > SchemaText.MAX_DEPTH) {
      throw SourceScanner.nestedTooDeeply();
    }
    DescriptorProto.Builder message = DescriptorProto.newBuilder().setName(element.getName());
    options(element.getOptions(),
        list -> message.setOptions(MessageOptions.newBuilder().addAllUninterpretedOption(list)));
    List<Member> members = new ArrayList<>();
    addMembers(element.getFields(), element.getGroups(), -1, message, members);
    for (OneOfElement oneof : element.getOneOfs()) {
      addMembers(oneof.getFields(), oneof.getGroups(), message.getOneofDeclCount(), message, members);
      message.addOneofDecl(oneof(oneof));
    }
    for (TypeElement type : element.getNestedTypes()) {
      if (type instanceof MessageElement nested) {
        DescriptorProto converted = message(nested, depth + 1);
        members.add(new Member(nested.getLocation(), () -> message.addNestedType(converted)));
      } else {
        message.addEnumType(enumType((EnumElement) type));
      }
    }
    members.sort(Comparator.comparingInt((Member member) -> member.location().getLine())
        .thenComparingInt(member -> member.location().getColumn()));
    members.forEach(member -> member.conversion().run());
    addSyntheticOneofs(message);
    addRanges(element, message);
    return message.addAllExtension(extensions(element.getExtendDeclarations())).build();
  }

  private void addMembers(List<FieldElement> fields, List<GroupElement> groups, int oneof,
      DescriptorProto.Builder message, List<Member> members) {
    Consumer<FieldDescriptorProto.Builder> add = field -> message
        .addField(oneof < 0 ? field : field.setOneofIndex(oneof));
    for (FieldElement field : fields) {
      members.add(new Member(field.getLocation(),
          () -> add.accept(oneof < 0 ? fieldOrMap(field, message) : field(field))));
    }
    for (GroupElement group : groups) {
      members.add(new Member(group.getLocation(), () -> add.accept(group(group, message))));
    }
  }

  private OneofDescriptorProto oneof(OneOfElement element) {
    if (element.getFields().isEmpty() && element.getGroups().isEmpty()) {
      throw error(element.getLocation(), "the oneof " + element.getName() + " has no fields");
    }
    OneofDescriptorProto.Builder oneof = OneofDescriptorProto.newBuilder().setName(element.getName());
    options(element.getOptions(), list -> oneof.setOptions(OneofOptions.newBuilder().addAllUninterpretedOption(list)));
    return oneof.build();
  }

  /** Gives each {@code optional} field of proto3 its own oneof, after the declared ones. */
  private static void addSyntheticOneofs(DescriptorProto.Builder message) {
    Set<String> names = new HashSet<>();
    message.getFieldList().forEach(field -> names.add(field.getName()));
    message.getOneofDeclList().forEach(oneof -> names.add(oneof.getName()));
    Set<String> optionalFields = new HashSet<>();
    for (int i = 0; i < message.getFieldCount(); i++) {
      FieldDescriptorProto field = message.getField(i);
      if (field.getProto3Optional()) {
        if (!optionalFields.add(field.getName())) {
          throw new InvalidSchemaException(
              "The message " + message.getName() + " has two fields with the name " + field.getName() + ".");
        }
        String name = field.getName().startsWith("_") ? field.getName() : "_" + field.getName();
        while (!names.add(name)) {
          name = "X" + name;
        }
        message.setField(i, field.toBuilder().setOneofIndex(message.getOneofDeclCount()));
        message.addOneofDecl(OneofDescriptorProto.newBuilder().setName(name));
      }
    }
  }

  private void addRanges(MessageElement element, DescriptorProto.Builder message) {
    for (ReservedElement reserved : element.getReserveds()) {
      for (Object value : reserved.getValues()) {
        if (value instanceof String name) {
          message.addReservedName(SourceOptions.bytes(name).toStringUtf8());
        } else {
          IntRange range = fieldRange(value, reserved.getLocation());
          message.addReservedRange(
              DescriptorProto.ReservedRange.newBuilder().setStart(range.getFirst()).setEnd(range.getLast() + 1));
        }
      }
    }
    for (ExtensionsElement extensions : element.getExtensions()) {
      DescriptorProto.ExtensionRange.Builder converted = DescriptorProto.ExtensionRange.newBuilder();
      options(extensions.getOptions(),
          list -> converted.setOptions(ExtensionRangeOptions.newBuilder().addAllUninterpretedOption(list)));
      for (Object value : extensions.getValues()) {
        IntRange range = fieldRange(value, extensions.getLocation());
        weight.add(SchemaWeight.ELEMENT + converted.getOptions().getSerializedSize());
        message.addExtensionRange(converted.setStart(range.getFirst()).setEnd(range.getLast() + 1));
      }
    }
  }

  private static IntRange fieldRange(Object value, Location location) {
    IntRange range = range(value, location);
    if (range.getFirst() < 1 || range.getFirst() > Names.MAX_FIELD_NUMBER) {
      throw error(location, "field numbers range from 1 to " + Names.MAX_FIELD_NUMBER);
    }
    return new IntRange(range.getFirst(), Math.min(range.getLast(), Names.MAX_FIELD_NUMBER));
  }

  private static IntRange range(Object value, Location location) {
    IntRange range = value instanceof Integer number ? new IntRange(number, number) : (IntRange) value;
    if (range.getFirst() > range.getLast()) {
      throw error(location, "the range ends before it starts");
    }
    return range;
  }

  private FieldDescriptorProto.Builder fieldOrMap(FieldElement element, DescriptorProto.Builder parent) {
    String type = element.getType();
    if (!type.startsWith("map<")) {
      return field(element);
    }
    int comma = type.indexOf(", ");
    String entry = Names.mapEntryName(element.getName());
    parent.addNestedType(DescriptorProto.newBuilder().setName(entry)
        .setOptions(MessageOptions.newBuilder().setMapEntry(true).addUninterpretedOption(SourceOptions.MAP_ENTRY))
        .addField(newField("key", 1, type.substring("map<".length(), comma), element.getLocation()))
        .addField(newField("value", 2, type.substring(comma + 2, type.length() - 1), element.getLocation())));
    return field(element, entry).setLabel(Label.LABEL_REPEATED);
  }

  private FieldDescriptorProto.Builder group(GroupElement element, DescriptorProto.Builder parent) {
    if (proto3) {
      throw error(element.getLocation(), "proto3 has no groups");
    }
    DescriptorProto.Builder type = DescriptorProto.newBuilder().setName(element.getName());
    element.getFields().forEach(field -> type.addField(fieldOrMap(field, type)));
    parent.addNestedType(type);
    return FieldDescriptorProto.newBuilder().setName(element.getName().toLowerCase(Locale.ROOT))
        .setNumber(element.getTag()).setLabel(label(element.getLabel())).setType(TYPE_GROUP)
        .setTypeName(element.getName());
  }

  private FieldDescriptorProto.Builder field(FieldElement element) {
    return field(element, element.getType());
  }

  private FieldDescriptorProto.Builder field(FieldElement element, String type) {
    FieldDescriptorProto.Builder field = newField(element.getName(), element.getTag(), type, element.getLocation())
        .setLabel(label(element.getLabel()));
    if (proto3 && element.getLabel() == Field.Label.OPTIONAL) {
      field.setProto3Optional(true);
    }
    if (element.getJsonName() != null) {
      field.setJsonName(SourceOptions.bytes(element.getJsonName()).toStringUtf8());
    }
    String value = element.getDefaultValue();
    if (value != null) {
      if (type.equals("string")) {
        field.setDefaultValue(SourceOptions.bytes(value).toStringUtf8());
      } else if (type.equals("bytes")) {
        field.setDefaultValue(TextFormat.escapeBytes(SourceOptions.bytes(value)));
      } else if (UNQUOTED_DEFAULT.matcher(value).matches()) {
        field.setDefaultValue(value);
      } else {
        throw error(element.getLocation(), "the default of the field " + element.getName() + " is invalid");
      }
    }
    options(element.getOptions(), list -> field.setOptions(FieldOptions.newBuilder().addAllUninterpretedOption(list)));
    return field;
  }

  private static FieldDescriptorProto.Builder newField(String name, int number, String type, Location location) {
    if (type.contains("<")) {
      throw error(location, "a map cannot be in a oneof, in an extension or in another map");
    }
    FieldDescriptorProto.Builder field = FieldDescriptorProto.newBuilder().setName(name).setNumber(number)
        .setLabel(Label.LABEL_OPTIONAL);
    FieldDescriptorProto.Type scalar = Names.scalar(type);
    return scalar == null ? field.setTypeName(type) : field.setType(scalar);
  }

  private static Label label(Field.@Nullable Label label) {
    if (label == Field.Label.REPEATED) {
      return Label.LABEL_REPEATED;
    }
    return label == Field.Label.REQUIRED ? Label.LABEL_REQUIRED : Label.LABEL_OPTIONAL;
  }

  private List<FieldDescriptorProto> extensions(List<ExtendElement> elements) {
    return elements.stream()
        .flatMap(extend -> extend.getFields().stream().map(field -> field(field).setExtendee(extend.getName()).build()))
        .toList();
  }

  private EnumDescriptorProto enumType(EnumElement element) {
    EnumDescriptorProto.Builder type = EnumDescriptorProto.newBuilder().setName(element.getName());
    options(element.getOptions(), list -> type.setOptions(EnumOptions.newBuilder().addAllUninterpretedOption(list)));
    for (EnumConstantElement constant : element.getConstants()) {
      EnumValueDescriptorProto.Builder value = EnumValueDescriptorProto.newBuilder().setName(constant.getName())
          .setNumber(constant.getTag());
      options(constant.getOptions(),
          list -> value.setOptions(EnumValueOptions.newBuilder().addAllUninterpretedOption(list)));
      type.addValue(value);
    }
    for (ReservedElement reserved : element.getReserveds()) {
      for (Object value : reserved.getValues()) {
        if (value instanceof String name) {
          type.addReservedName(SourceOptions.bytes(name).toStringUtf8());
        } else {
          IntRange range = range(value, reserved.getLocation());
          // Wire reads "max" as the highest field number, also in an enum.
          boolean toMax = value instanceof IntRange && range.getLast() == Names.MAX_FIELD_NUMBER;
          type.addReservedRange(EnumDescriptorProto.EnumReservedRange.newBuilder().setStart(range.getFirst())
              .setEnd(toMax ? Integer.MAX_VALUE : range.getLast()));
        }
      }
    }
    return type.build();
  }

  private ServiceDescriptorProto service(ServiceElement element) {
    ServiceDescriptorProto.Builder service = ServiceDescriptorProto.newBuilder().setName(element.getName());
    options(element.getOptions(),
        list -> service.setOptions(ServiceOptions.newBuilder().addAllUninterpretedOption(list)));
    for (RpcElement rpc : element.getRpcs()) {
      MethodDescriptorProto.Builder method = MethodDescriptorProto.newBuilder().setName(rpc.getName())
          .setInputType(rpc.getRequestType()).setOutputType(rpc.getResponseType());
      if (rpc.getRequestStreaming()) {
        method.setClientStreaming(true);
      }
      if (rpc.getResponseStreaming()) {
        method.setServerStreaming(true);
      }
      options(rpc.getOptions(), list -> method.setOptions(MethodOptions.newBuilder().addAllUninterpretedOption(list)));
      service.addMethod(method);
    }
    return service.build();
  }

  /** Passes the converted options to {@code setter}, unless there are none. */
  private void options(List<OptionElement> elements, Consumer<List<UninterpretedOption>> setter) {
    if (elements.isEmpty()) {
      return;
    }
    List<UninterpretedOption> options = new ArrayList<>();
    for (OptionElement element : elements) {
      UninterpretedOption option = SourceOptions.of(element);
      weight.add(SchemaWeight.DECLARATION / 2L * option.getNameCount() + 2L * option.getAggregateValue().length());
      options.add(option);
    }
    setter.accept(options);
  }

  private static InvalidSchemaException error(Location location, String problem) {
    return new InvalidSchemaException("Error in line " + location.getLine() + ": " + problem + ".");
  }
}
