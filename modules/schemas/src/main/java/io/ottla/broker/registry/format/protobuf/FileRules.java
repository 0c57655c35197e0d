package io.ottla.broker.registry.format.protobuf;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.EnumDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto.Label;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import io.ottla.broker.registry.format.InvalidSchemaException;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The rules of the language that protoc checks and the Java library does not. The rules on which the codec depends
 * always apply. The others apply only to new schemas, because other registries have accepted schemas that break them.
 * Wire's linker checks some of these rules, but cannot skip them, and rejects valid files (see {@link TextParser}).
 */
final class FileRules {
  private static final Set<JavaType> MAP_KEYS = Set.of(JavaType.INT, JavaType.LONG, JavaType.BOOLEAN, JavaType.STRING);

  private final boolean proto3;
  private final boolean strict;

  private FileRules(boolean proto3, boolean strict) {
    this.proto3 = proto3;
    this.strict = strict;
  }

  static void check(FileDescriptor file, boolean strict) {
    new FileRules(file.toProto().getSyntax().equals("proto3"), strict).check(file.getMessageTypes(),
        file.getEnumTypes(), file.getExtensions());
  }

  static boolean hasKeyAndValue(DescriptorProto entry) {
    return entry.getFieldCount() == 2 && isEntryField(entry.getField(0), "key", 1)
        && isEntryField(entry.getField(1), "value", 2);
  }

  private static boolean isEntryField(FieldDescriptorProto field, String name, int number) {
    return field.getName().equals(name) && field.getNumber() == number && field.getLabel() == Label.LABEL_OPTIONAL;
  }

  private void check(List<Descriptor> messages, List<EnumDescriptor> enums, List<FieldDescriptor> extensions) {
    for (Descriptor message : messages) {
      if (message.getOptions().getMapEntry()) {
        require(hasKeyAndValue(message.toProto()), message, "a map entry needs the fields key = 1 and value = 2");
        require(MAP_KEYS.contains(message.getField(0).getJavaType()), message,
            "the key of a map must be an integer, a bool or a string");
      }
      message.getFields().forEach(this::checkField);
      if (strict) {
        checkRanges(message);
      }
      check(message.getNestedTypes(), message.getEnumTypes(), message.getExtensions());
    }
    extensions.forEach(this::checkField);
    if (strict) {
      enums.forEach(this::checkEnum);
    }
  }

  private void checkField(FieldDescriptor field) {
    require(field.getNumber() <= Names.MAX_FIELD_NUMBER, field, "the highest field number is 536870911");
    if (!strict) {
      return;
    }
    require(field.getNumber() < 19_000 || field.getNumber() > 19_999, field,
        "Protobuf reserves the field numbers 19000 to 19999");
    if (field.hasDefaultValue()) {
      require(!proto3, field, "proto3 has no explicit defaults");
      require(field.getJavaType() != JavaType.BOOLEAN || field.toProto().getDefaultValue().matches("true|false"), field,
          "the default must be true or false");
    }
  }

  private void checkRanges(Descriptor message) {
    DescriptorProto proto = message.toProto();
    require(!proto3 || proto.getExtensionRangeCount() == 0, message, "proto3 has no extension ranges");
    Ranges ranges = new Ranges(message);
    proto.getReservedRangeList().forEach(range -> ranges.add(range.getStart(), range.getEnd() - 1));
    proto.getExtensionRangeList().forEach(range -> ranges.add(range.getStart(), range.getEnd() - 1));
    Set<String> names = new HashSet<>(proto.getReservedNameList());
    for (FieldDescriptor field : message.getFields()) {
      require(!ranges.contains(field.getNumber()), field, "the number is reserved or in an extension range");
      require(!names.contains(field.getName()), field, "the name is reserved");
    }
  }

  private void checkEnum(EnumDescriptor type) {
    EnumDescriptorProto proto = type.toProto();
    require(!proto3 || proto.getValue(0).getNumber() == 0, type, "in proto3, the first value of an enum must be 0");
    Ranges ranges = new Ranges(type);
    proto.getReservedRangeList().forEach(range -> ranges.add(range.getStart(), range.getEnd()));
    Set<String> names = new HashSet<>(proto.getReservedNameList());
    Set<Integer> numbers = new HashSet<>();
    for (EnumValueDescriptor value : type.getValues()) {
      require(!ranges.contains(value.getNumber()), value, "the number is reserved");
      require(!names.contains(value.getName()), value, "the name is reserved");
      require(numbers.add(value.getNumber()) || proto.getOptions().getAllowAlias(), value,
          "another value has the same number, and the option allow_alias is not set");
    }
  }

  private static void require(boolean condition, GenericDescriptor declaration, String problem) {
    if (!condition) {
      throw new InvalidSchemaException("Error in " + declaration.getFullName() + ": " + problem + ".");
    }
  }

  /** Disjoint ranges of numbers, with inclusive ends. */
  private static final class Ranges {
    private final GenericDescriptor owner;
    private final TreeMap<Integer, Integer> lastByFirst = new TreeMap<>();

    Ranges(GenericDescriptor owner) {
      this.owner = owner;
    }

    void add(int first, int last) {
      require(!overlaps(first, last), owner, "two ranges of reserved or extension numbers overlap");
      lastByFirst.put(first, last);
    }

    boolean contains(int number) {
      return overlaps(number, number);
    }

    private boolean overlaps(int first, int last) {
      Map.Entry<Integer, Integer> range = lastByFirst.floorEntry(last);
      return range != null && range.getValue() >= first;
    }
  }
}
