package io.ottla.broker.registry.format.protobuf;

import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileOptions;
import com.google.protobuf.DescriptorProtos.UninterpretedOption;
import com.google.protobuf.DescriptorProtos.UninterpretedOption.NamePart;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.ExtensionRegistry;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.ottla.broker.registry.format.InvalidSchemaException;
import io.ottla.broker.registry.format.SchemaText;
import io.ottla.broker.registry.format.protobuf.SourceOptions.Word;
import io.ottla.broker.registry.format.protobuf.codec.Declarations;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Converts options between source form and the binary form of a descriptor, with {@code TextFormat} as the parser of
 * values. A custom option whose definition is not imported is no error, because Kafka Connect and older registries
 * produce such schemas, which Wire's linker rejects. Such an option stays in source form.
 */
final class OptionInterpreter {
  /** Fields of the options messages that proto2 and proto3 files cannot set. */
  private static final Set<String> NO_OPTIONS = Set.of("features", "uninterpreted_option");
  /** The library allocates a slot for each oneof in every message of an option's value. */
  private static final int MAX_ONEOFS = 50;

  private final FileDescriptor file;
  private final SchemaWeight weight;
  private final ExtensionRegistry extensions = ExtensionRegistry.newInstance();

  OptionInterpreter(FileDescriptor linked, SchemaWeight weight) {
    this.file = linked;
    this.weight = weight;
    List<FieldDescriptor> declared = Declarations.of(List.of(linked)).extensions();
    for (FieldDescriptor extension : declared) {
      if (extension.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
        extensions.add(extension, DynamicMessage.getDefaultInstance(extension.getMessageType()));
      } else {
        extensions.add(extension);
      }
    }
    checkOneofs(declared);
  }

  /** Checks each message type that the value of a custom option can contain. */
  private static void checkOneofs(List<FieldDescriptor> extensions) {
    Map<Descriptor, List<FieldDescriptor>> byExtendee = extensions.stream()
        .collect(Collectors.groupingBy(FieldDescriptor::getContainingType));
    Set<Descriptor> seen = new HashSet<>(DescriptorProtos.getDescriptor().getMessageTypes());
    Queue<Descriptor> types = new ArrayDeque<>(seen);
    while (!types.isEmpty()) {
      Descriptor type = types.remove();
      if (type.getOneofs().size() > MAX_ONEOFS) {
        throw InvalidSchemaException.tooLarge("The message " + type.getFullName()
            + " is part of a custom option, and has more than " + MAX_ONEOFS + " oneofs and optional proto3 fields.");
      }
      Stream.concat(type.getFields().stream(), byExtendee.getOrDefault(type, List.of()).stream())
          .filter(field -> field.getJavaType() == FieldDescriptor.JavaType.MESSAGE)
          .map(FieldDescriptor::getMessageType).filter(seen::add).forEach(types::add);
    }
  }

  /** Returns the file as protoc describes it. If {@code strict}, an invalid value of a custom option is an error. */
  FileDescriptorProto descriptor(boolean strict) {
    FileDescriptorProto.Builder result = QualifiedNames.of(file, weight).toBuilder();
    OptionWalker.rewrite(result, (scope, options) -> {
      Message interpreted = withUninterpreted(interpretCustom(options, scope, strict), List.of());
      try {
        return options.newBuilderForType().mergeFrom(interpreted.toByteString()).buildPartial();
      } catch (InvalidProtocolBufferException e) {
        throw invalidOptions(scope, e);
      }
    });
    return result.buildPartial();
  }

  /** Returns the file with all options in source form. Equal values get the same text, however they were written. */
  FileDescriptorProto source() {
    FileDescriptorProto.Builder result = QualifiedNames.of(file, weight).toBuilder();
    AtomicLong printed = new AtomicLong();
    OptionWalker.rewrite(result, (scope, options) -> {
      Message interpreted = interpretCustom(options, scope, false);
      List<UninterpretedOption> source = new ArrayList<>();
      withUninterpreted(interpreted, List.of()).getAllFields().forEach((field, value) -> {
        String name = field.isExtension() ? field.getFullName() : field.getName();
        if (!NO_OPTIONS.contains(name)) {
          for (Object element : field.isRepeated() ? (List<?>) value : List.of(value)) {
            String text = SourceOptions.print(literal(field, element));
            if (printed.addAndGet((long) name.length() + text.length()) > SchemaText.MAX_BYTES) {
              throw SourceWriter.tooLarge();
            }
            source.add(SourceOptions.option(name, field.isExtension(), text));
          }
        }
      });
      source.addAll(uninterpreted(interpreted));
      return withUninterpreted(options.getDefaultInstanceForType(), source);
    });
    return result.buildPartial();
  }

  private static Object literal(FieldDescriptor field, Object value) {
    return switch (value) {
      case Message message -> members(message);
      case String text -> ByteString.copyFromUtf8(text);
      case ByteString bytes -> bytes;
      case EnumValueDescriptor constant ->
          new Word(constant.getIndex() < 0 ? Integer.toString(constant.getNumber()) : constant.getName());
      default -> new Word(switch (field.getType()) {
        case UINT32, FIXED32 -> Integer.toUnsignedString((Integer) value);
        case UINT64, FIXED64 -> Long.toUnsignedString((Long) value);
        default -> SourceOptions.number(value);
      });
    };
  }

  private static Map<String, Object> members(Message message) {
    Map<String, Object> members = new LinkedHashMap<>();
    message.getAllFields().forEach((field, value) -> {
      String name = field.getType() == FieldDescriptor.Type.GROUP ? field.getMessageType().getName() : field.getName();
      members.put(field.isExtension() ? "[" + field.getFullName() + "]" : name,
          field.isRepeated() ? elements(field, (List<?>) value) : literal(field, value));
    });
    return members;
  }

  private static List<Object> elements(FieldDescriptor field, List<?> values) {
    List<Object> elements = new ArrayList<>();
    values.forEach(value -> elements.add(literal(field, value)));
    if (field.isMapField()) { // Libraries serialize the entries of a map in any order.
      elements.sort(Comparator.comparing(SourceOptions::print));
    }
    return elements;
  }

  /** Returns a dynamic message in which the custom options are known fields, whichever form they had. */
  private Message interpretCustom(Message options, String scope, boolean strict) {
    Descriptor type = options.getDescriptorForType();
    List<UninterpretedOption> remaining = new ArrayList<>();
    List<ByteString> parts = new ArrayList<>(List.of(withUninterpreted(options, List.of()).toByteString()));
    for (UninterpretedOption written : uninterpreted(options)) {
      UninterpretedOption option = qualified(written, scope);
      boolean isDefined = option.getName(0).getIsExtension() && option.getNameList().stream().allMatch(
          part -> !part.getIsExtension() || isDefined(part.getNamePart()));
      Message.Builder value = DynamicMessage.newBuilder(type);
      if (isDefined && parse(option, extensions, value, scope, strict)) {
        parts.add(value.buildPartial().toByteString());
      } else {
        remaining.add(option);
      }
    }
    try {
      return withUninterpreted(
          DynamicMessage.newBuilder(type).mergeFrom(ByteString.copyFrom(parts), extensions).buildPartial(), remaining);
    } catch (InvalidProtocolBufferException e) {
      throw invalidOptions(scope, e);
    }
  }

  private UninterpretedOption qualified(UninterpretedOption option, String scope) {
    UninterpretedOption.Builder result = option.toBuilder();
    for (int i = 0; i < option.getNameCount(); i++) {
      NamePart part = option.getName(i);
      if (part.getIsExtension()) {
        result.setName(i, part.toBuilder().setNamePart(resolve(part.getNamePart(), scope)));
      }
    }
    return result.build();
  }

  /** Looks for an extension from the innermost scope outwards. Returns the name as written if it is undefined. */
  private String resolve(String name, String scope) {
    if (name.startsWith(".")) {
      return isDefined(name.substring(1)) ? name.substring(1) : name;
    }
    weight.add(2L * scope.length());
    for (int end = scope.length(); end > 0; end = scope.lastIndexOf('.', end - 1)) {
      String fullName = scope.substring(0, end) + "." + name;
      if (isDefined(fullName)) {
        return fullName;
      }
    }
    return name;
  }

  private boolean isDefined(String extension) {
    return extensions.findImmutableExtensionByName(extension) != null;
  }

  /** Interprets the options that Protobuf defines. If {@code strict}, an unknown or invalid one is an error. */
  static Message interpretStandard(Message options, String scope, boolean strict) {
    Message.Builder result = options.toBuilder();
    List<UninterpretedOption> remaining = new ArrayList<>();
    for (UninterpretedOption option : uninterpreted(options)) {
      Message.Builder value = options.newBuilderForType();
      if (!option.getName(0).getIsExtension()
          && parse(option, ExtensionRegistry.getEmptyRegistry(), value, scope, strict)) {
        result.mergeFrom(value.buildPartial());
      } else {
        remaining.add(option);
      }
    }
    return withUninterpreted(result.buildPartial(), remaining);
  }

  /** Reads {@code (a).b = 1} as the text format {@code [a] { b: 1 }}, and returns whether the option is valid. */
  private static boolean parse(UninterpretedOption option, ExtensionRegistry extensions, Message.Builder target,
      String scope, boolean strict) {
    List<String> path = new ArrayList<>();
    for (NamePart part : option.getNameList()) {
      path.add(part.getIsExtension() ? "[" + part.getNamePart() + "]" : part.getNamePart());
    }
    String problem = "Only editions, which are not supported, can set it.";
    if (!NO_OPTIONS.contains(path.getFirst().split("\\.", 2)[0])) {
      try {
        TextFormat.merge(String.join(" { ", path) + ": " + option.getAggregateValue() + " }".repeat(path.size() - 1),
            extensions, target);
        return true;
      } catch (TextFormat.ParseException e) {
        problem = String.valueOf(e.getMessage()).replaceAll("\\d+:\\d+:\\s*", "");
      }
    }
    if (strict) {
      throw new InvalidSchemaException(
          "The option " + SourceOptions.name(option) + location(scope) + " is invalid. " + problem);
    }
    return false;
  }

  private static InvalidSchemaException invalidOptions(String scope, InvalidProtocolBufferException cause) {
    return new InvalidSchemaException("The options" + location(scope) + " are invalid. " + cause.getMessage());
  }

  private static String location(String scope) {
    return scope.isEmpty() ? "" : " in " + scope;
  }

  static List<UninterpretedOption> uninterpreted(Message options) {
    return ((List<?>) options.getField(uninterpretedField(options))).stream().map(UninterpretedOption.class::cast)
        .toList();
  }

  static Message withUninterpreted(Message options, List<UninterpretedOption> source) {
    return options.toBuilder().setField(uninterpretedField(options), source).buildPartial();
  }

  /** The field has the same number in all options messages. */
  private static FieldDescriptor uninterpretedField(Message options) {
    return options.getDescriptorForType().findFieldByNumber(FileOptions.UNINTERPRETED_OPTION_FIELD_NUMBER);
  }
}
