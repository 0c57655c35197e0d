package io.ottla.broker.registry.format.protobuf;

import static io.ottla.broker.registry.format.protobuf.Protos.PROTO3;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.squareup.wire.schema.Location;
import com.squareup.wire.schema.Schema;
import com.squareup.wire.schema.SchemaLoader;
import com.squareup.wire.schema.internal.SchemaEncoder;
import com.squareup.wire.schema.internal.parser.ProtoParser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Shows why the broker does not use Wire's loader, encoder and printer. If a test fails after an upgrade of Wire, the
 * library may be able to replace a part of {@link TextParser} or {@link TextPrinter}.
 */
@Tag("schemas")
final class WireLibraryTest {
  @Test
  void theLoaderRejectsSchemasThatMustRegister(@TempDir Path directory) {
    String group = "message A { optional group G = 1 { optional int32 n = 2; } }";
    assertThatThrownBy(() -> encode(group, directory)).hasMessageContaining("'group' is not supported");
    assertThat(Protos.parse(group).canonicalText()).contains("group G");

    String option = PROTO3 + "message A { int32 a = 1 [(connect.type) = \"int8\"]; }";
    assertThatThrownBy(() -> encode(option, directory)).hasMessageContaining("unable to resolve option");
    assertThat(Protos.parse(option).canonicalText()).contains("(connect.type)");
  }

  @Test
  void theEncoderMovesAndDropsDeclarations(@TempDir Path directory) throws IOException {
    String text = PROTO3 + """
        import "google/protobuf/descriptor.proto";
        message A {
          map<string, string> tags = 1;
          message B {}
          reserved 5;
          oneof choice { option (label) = "x"; string note = 2 [json_name = "memo"]; }
          extend google.protobuf.FieldOptions { string unit = 5000; }
        }
        extend google.protobuf.OneofOptions { string label = 5000; }""";
    DescriptorProto message = encode(text, directory).getMessageType(0);
    assertThat(message.getNestedTypeList()).extracting(DescriptorProto::getName).containsExactly("B", "TagsEntry");
    assertThat(message.getReservedRangeList()).isEmpty();
    assertThat(message.getExtensionList()).isEmpty();
    assertThat(message.getOneofDecl(0).hasOptions()).isFalse();
    assertThat(message.getField(1).hasJsonName()).isFalse();
    assertThat(Protos.parse(text).messagePath("A.B")).containsExactly(0, 1);
  }

  @Test
  void thePrinterChangesMessagePathsAndValues() {
    String nested = PROTO3 + "message A { message B {} map<string, B> items = 1; }";
    assertThat(Protos.parse(nested).messagePath("A.B")).containsExactly(0, 0);
    assertThat(Protos.parse(print(nested)).messagePath("A.B")).containsExactly(0, 1);

    assertThat(print("option (a) = { pattern: \"\\\\d\" };")).contains("pattern: \"\\d\"");
    assertThat(print("message A { optional bytes b = 1 [default = \"x y\"]; }")).contains("[default = x y]");
  }

  private static String print(String text) {
    return ProtoParser.Companion.parse(Location.get("a.proto"), text).toSchema();
  }

  private static FileDescriptorProto encode(String text, Path directory) throws IOException {
    Files.writeString(directory.resolve("a.proto"), text);
    SchemaLoader loader = new SchemaLoader(directory.getFileSystem());
    loader.initRoots(List.of(Location.get(directory.toString())), List.of());
    Schema schema = loader.loadSchema();
    return FileDescriptorProto
        .parseFrom(new SchemaEncoder(schema).encode(Objects.requireNonNull(schema.protoFile("a.proto"))).toByteArray());
  }
}
