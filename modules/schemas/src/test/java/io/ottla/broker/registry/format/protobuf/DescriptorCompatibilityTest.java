package io.ottla.broker.registry.format.protobuf;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.ottla.broker.registry.format.Incompatibility;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The tables give a change, the writer, the reader and the violated rule, in the notation of {@link FileSketch}. */
class DescriptorCompatibilityTest {
  private static FileDescriptor file(String sketch, FileDescriptor... imports) {
    return FileSketch.build(sketch.contains("required") ? "proto2" : "proto3", "shop", sketch, imports);
  }

  private static List<String> rules(FileDescriptor writer, FileDescriptor reader) {
    return DescriptorCompatibility.canRead(reader, writer).stream().map(Incompatibility::rule).toList();
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(delimiter = '|', textBlock = """
      added field              | M: 1 a int32                       | M: 1 a int32, 2 b string
      removed field            | M: 1 a int32, 2 b string           | M: 1 a int32
      renamed field            | M: 1 a int32                       | M: 1 b int32
      added message            | M:                                 | M: ; M.Inner: ; N:
      reordered messages       | M: 1 a int32; N: 1 a string        | N: 1 a string; M: 1 a int32
      another enum             | M: 1 a Large                       | M: 1 a Small
      repeated string          | M: 1 a string, 2 b bytes repeated  | M: 1 a string repeated, 2 b bytes
      repeated message         | M: 1 a M, 2 b M repeated           | M: 1 a M repeated, 2 b M
      new field in a oneof     | M: 1 a int32 @x                    | M: 1 a int32 @x, 2 b string @x
      one field to a new oneof | M: 1 a int32, 2 b int32            | M: 1 a int32 @x, 3 c string @x, 2 b int32
      renamed oneof            | M: 1 a int32 @x, 2 b int32 @x      | M: 1 a int32 @y, 2 b int32 @y
      dissolved oneof          | M: 1 a int32 @x, 2 b int32 @x      | M: 1 a int32, 2 b int32
      removed map              | M: 1 a string>string               | M:
      renamed map              | M: 1 a string>int32                | M: 1 b string>int64
      proto3 optional          | M: 1 a int32, 2 b int32 optional   | M: 1 a int32 optional, 2 b int32
      optional to a new oneof  | M: 1 a int32 optional              | M: 1 a int32 @x, 2 b int32 @x
      unchanged required field | M: 1 a int32 required              | M: 1 b int64 required
      """)
  void theseChangesAreCompatible(String change, String writer, String reader) {
    assertThat(rules(file(writer), file(reader))).as(change).isEmpty();
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(delimiter = '|', textBlock = """
      removed message        | M: ; N:                       | M:                              | MESSAGE_REMOVED
      removed nested message | M: ; M.N:                     | M: ; N:                         | MESSAGE_REMOVED
      in a nested message    | M: ; M.N: 1 a int32           | M: ; M.N: 1 a string            | FIELD_TYPE_CHANGED
      another message        | M: 1 a M; N:                  | M: 1 a N; N:                    | FIELD_TYPE_CHANGED
      message to bytes       | M: 1 a M                      | M: 1 a bytes                    | FIELD_TYPE_CHANGED
      key of a map           | M: 1 a string>int32           | M: 1 a int32>int32              | FIELD_TYPE_CHANGED
      value of a renamed map | M: 1 a string>int32           | M: 1 b string>string            | FIELD_TYPE_CHANGED
      message of a map       | M: 1 a string>M; N:           | M: 1 a string>N; N:             | FIELD_TYPE_CHANGED
      number to repeated     | M: 1 a int32 optional         | M: 1 a int32 repeated           | FIELD_LABEL_CHANGED
      number to singular     | M: 1 a Small repeated         | M: 1 a Small                    | FIELD_LABEL_CHANGED
      added required field   | M:                            | M: 1 a int32 required           | REQUIRED_FIELD_ADDED
      field made required    | M: 1 a int32                  | M: 1 a int32 required           | REQUIRED_FIELD_ADDED
      removed required field | M: 1 a int32 required         | M:                              | REQUIRED_FIELD_REMOVED
      field made optional    | M: 1 a int32 required         | M: 1 a int32                    | REQUIRED_FIELD_REMOVED
      removed from a oneof   | M: 1 a int32 @x, 2 b int32 @x | M: 1 a int32 @x                 | ONEOF_FIELD_REMOVED
      moved out of a oneof   | M: 1 a int32 @x, 2 b int32 @x | M: 1 a int32 @y, 2 b int32      | ONEOF_FIELD_REMOVED
      replaced in a oneof    | M: 1 a int32 @x               | M: 2 b int32 @x                 | ONEOF_FIELD_REMOVED
      two to a new oneof     | M: 1 a int32, 2 b int32       | M: 1 a int32 @x, 2 b int32 @x   | MULTIPLE_FIELDS_MOVED_TO_ONEOF
      to an existing oneof   | M: 1 a int32 @x, 2 b int32    | M: 1 a int32 @x, 2 b int32 @x   | FIELD_MOVED_TO_EXISTING_ONEOF
      merged oneofs          | M: 1 a int32 @x, 2 b int32 @y | M: 1 a int32 @x, 2 b int32 @x   | FIELD_MOVED_TO_EXISTING_ONEOF
      """)
  void theseChangesAreIncompatible(String change, String writer, String reader, String rule) {
    assertThat(rules(file(writer), file(reader))).as(change).containsExactly(rule);
  }

  @Test
  void aScalarTypeMayChangeOnlyWithinItsGroup() {
    List<List<String>> groups = List.of(List.of("int32", "int64", "uint32", "uint64", "bool", "Small"),
        List.of("sint32", "sint64"), List.of("fixed32", "sfixed32"), List.of("fixed64", "sfixed64"),
        List.of("string", "bytes"), List.of("float"), List.of("double"));
    for (List<String> group : groups) {
      for (String written : group) {
        groups.stream().flatMap(List::stream)
            .forEach(read -> assertThat(rules(file("M: 1 a " + written), file("M: 1 a " + read)).isEmpty())
                .as("%s to %s", written, read).isEqualTo(group.contains(read)));
      }
    }
  }

  @Test
  void anEnumMayLoseValuesOrBeRemoved() throws DescriptorValidationException {
    FileDescriptor writer = file("M: 1 a Small");
    FileDescriptorProto.Builder changed = writer.toProto().toBuilder().removeEnumType(1);
    changed.getEnumTypeBuilder(0).removeValue(1);

    assertThat(rules(writer, FileDescriptor.buildFrom(changed.build(), new FileDescriptor[0]))).isEmpty();
  }

  @Test
  void anotherPackageIsIncompatible() {
    assertThat(rules(file("M:"), FileSketch.build("proto3", "store", "M:"))).containsExactly("PACKAGE_CHANGED");
  }

  @Test
  void onlyTheImportedMessagesThatFieldsUseAreCompared() {
    FileDescriptor writer = file("M: 1 a lib.Money", FileSketch.build("proto3", "lib", "Money: 1 units int64; Other:"));
    FileDescriptor reader = file("M: 1 a lib.Money", FileSketch.build("proto3", "lib", "Money: 1 units string"));

    assertThat(DescriptorCompatibility.canRead(reader, writer)).containsExactly(new Incompatibility("lib.Money.units",
        "FIELD_TYPE_CHANGED", "field 1 has the type string in the reader, but int64 in the writer"));
  }

  @Test
  void aLongCycleOfMessagesIsComparedWithoutRecursionAndReportsFewFindings() {
    String cycle = IntStream.range(0, 5_000).mapToObj(i -> "M" + i + ": 1 a M" + (i + 1) % 5_000 + ", 2 b int32")
        .collect(Collectors.joining(";"));
    FileDescriptor writer = file(cycle);

    assertThat(rules(writer, writer)).isEmpty();
    assertThat(rules(writer, file(cycle.replace("int32", "float")))).hasSize(Incompatibility.MAX_REPORTED);
  }
}
