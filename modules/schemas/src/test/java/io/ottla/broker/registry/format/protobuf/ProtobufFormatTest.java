package io.ottla.broker.registry.format.protobuf;

import static io.ottla.broker.registry.format.protobuf.Protos.PROTO3;
import static io.ottla.broker.registry.format.protobuf.Protos.parse;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.Edition;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import io.ottla.broker.registry.format.InvalidPayloadException;
import io.ottla.broker.registry.format.InvalidSchemaException;
import io.ottla.broker.registry.format.ParsedSchema;
import java.io.IOException;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ProtobufFormatTest {
  private static final Map<String, String> MONEY = Map.of("shop/money.proto",
      PROTO3 + "package shop; message Money { int64 cents = 1; }");
  private static final String ORDER = """
      // An order.
      syntax="proto3"; package shop;
      import "shop/money.proto"; import "google/protobuf/timestamp.proto";
      option java_package = 'com.ex' "ample"; option go_package = "é/\\303\\251";
      message Order {
        message Line { Money price = 1; }
        optional string note = 0x10 [json_name = "memo", deprecated = true]; /* why */ map<string, Line> lines = 2;
        message Address {}
        oneof payment { string card = 010; google.protobuf.Timestamp due = 3; }
        reserved 20 to max, 9; reserved "old";
        enum State { NEW = 0; }
      }
      service Orders { rpc Watch(Order) returns (stream Order) {} }
      """;

  @Test
  void theCanonicalTextHasNoCommentsAndKeepsNamesAndOrder() {
    assertThat(parse(ORDER, MONEY).canonicalText()).isEqualTo("""
        syntax = "proto3";
        package shop;

        import "shop/money.proto";
        import "google/protobuf/timestamp.proto";

        option java_package = "com.example";
        option go_package = "é/é";

        message Order {
          reserved 20 to max, 9;
          reserved "old";

          optional string note = 16 [
            deprecated = true,
            json_name = "memo"
          ];

          message Line {
            Money price = 1;
          }

          map<string, Line> lines = 2;

          oneof payment {
            string card = 8;
            google.protobuf.Timestamp due = 3;
          }

          message Address {
          }
          enum State {
            NEW = 0;
          }
        }

        service Orders {
          rpc Watch (Order) returns (stream Order);
        }
        """);
  }

  @Test
  void aByteOrderMarkAndCrlfChangeNothing() {
    assertThat(parse("\uFEFF" + ORDER.replace("\n", "\r\n"), MONEY).canonicalText())
        .isEqualTo(parse(ORDER, MONEY).canonicalText());
  }

  @Test
  void theNormalizedTextSortsAndQualifies() {
    assertThat(parse(ORDER, MONEY).normalizedText()).containsSubsequence("google/protobuf/timestamp.proto",
        "shop/money.proto", "go_package", "java_package", "reserved 9, 20 to max;", ".shop.Money price",
        "map<string, .shop.Order.Line> lines = 2;", ".google.protobuf.Timestamp due = 3;", "card = 8", "note = 16");
  }

  @Test
  void aDescriptorAndItsTextDescribeTheSameSchema() throws IOException {
    ProtobufSchema schema = parse(ORDER, MONEY);
    assertAllFormsAgree(schema, MONEY);
    DescriptorProto order = descriptor(schema).getMessageType(0);
    assertThat(order.getNestedTypeList()).extracting(DescriptorProto::getName).containsExactly("Line", "LinesEntry",
        "Address");
    assertThat(order.getOneofDeclList()).extracting(oneof -> oneof.getName()).containsExactly("payment", "_note");
    assertThat(order.getFieldList()).extracting(FieldDescriptorProto::getJsonName).containsExactly("memo", "lines",
        "card", "due");
    assertThat(order.getReservedNameList()).containsExactly("old");
  }

  @Test
  void messagePathsCountTheEntryTypesOfMapsInEveryForm() {
    ProtobufSchema schema = parse(ORDER, MONEY);
    for (String text : List.of(schema.canonicalText(), schema.normalizedText(), schema.serializedText())) {
      ParsedSchema parsed = parse(text, MONEY);
      assertThat(parsed.messagePath("shop.Order.Address")).containsExactly(0, 2);
      assertThat(parsed.messagePath("Order.Line")).containsExactly(0, 0);
      assertThat(parsed.codec(List.of(0, 2)).recordName()).isEqualTo("shop.Order.Address");
    }
    for (List<Integer> path : List.of(List.of(1), List.of(-1), List.of(0, 1), List.of(0, 3), List.<Integer>of())) {
      assertThatThrownBy(() -> schema.codec(path)).isInstanceOf(InvalidPayloadException.class);
    }
    assertThatThrownBy(() -> schema.messagePath("shop.Money")).hasMessageContaining("does not define");
  }

  @Test
  void anExplicitEntryTypeIsPrintedAsAMap() {
    assertThat(parse(PROTO3 + """
        message A {
          repeated .A.TagsEntry tags = 1;
          message TagsEntry { option map_entry = true; string key = 1; int32 value = 2; }
        }""").canonicalText()).isEqualTo(PROTO3 + "\nmessage A {\n  map<string, int32> tags = 1;\n}\n");
  }

  @Test
  void proto2KeepsDefaultsGroupsAndExtensions() {
    ProtobufSchema schema = parse("""
        message A {
          required bytes b = 1 [default = "\\000\\377\\""];
          optional double d = 2 [default = 1e+3];
          optional string s = 3 [default = "a\\nb"];
          repeated group Item = 4 { optional int32 n = 5 [default = -0x10]; }
          optional E e = 6 [default = Y];
          extensions 100 to 199;
          enum E { reserved -5 to -2, 9 to max; X = 1; Y = 2; }
        }
        extend A { optional float ratio = 100 [default = -inf]; }""");
    assertAllFormsAgree(schema, Map.of());
    assertThat(schema.normalizedText()).contains("\"\\000\\377\\\"\"", "default = 1000]", "group Item = 4 {",
        "default = -16", "reserved -5 to -2, 9 to max;", "default = -inf");
  }

  @Test
  void customOptionsSurviveADescriptorAndNormalizeToOneValue() {
    Map<String, String> rules = Map.of("rules.proto", """
        package rules; import "google/protobuf/descriptor.proto";
        message Rules { optional Text text = 1; }
        message Text { optional uint64 min = 1; optional uint64 max = 2; repeated string in = 3; extensions 9; }
        extend Text { optional bool date = 9; }
        extend google.protobuf.FieldOptions { optional Rules field = 1159; repeated int32 tag = 1160; }""");
    String start = PROTO3 + "package rules.app; import \"rules.proto\"; message A { string s = 1 ";
    ProtobufSchema split = parse(start + """
        [(field).text.max = 3, (tag) = 2, (tag) = 1, (field).text.min = 1, (field).text.in = "a\\"b",
         (rules.field).text.(date) = true]; }""", rules);
    ProtobufSchema joined = parse(start + """
        [(rules.field) = {text {in: ["a\\"b"] min: 1, max: 3 [rules.date]: true}}, (tag) = 2, (tag) = 1]; }""", rules);
    assertThat(split.normalizedText()).isEqualTo(joined.normalizedText()).containsSubsequence("(rules.field) = {",
        "text: {", "min: 1,", "max: 3,", "(rules.tag) = 2", "(rules.tag) = 1");
    assertAllFormsAgree(split, rules);
    assertThatThrownBy(() -> parse(start + "[(field).text.mni = 3]; }", rules))
        .hasMessageContainingAll("(rules.field).text.mni", "rules.app.A");
  }

  @Test
  void anUndefinedCustomOptionStaysInTheTextOnly() throws IOException {
    ProtobufSchema schema = parse(PROTO3 + "message A { int32 a = 1 [(confluent.field_meta) = { doc: \"x\" }]; }");
    assertThat(parse(schema.normalizedText()).canonicalText()).contains("(confluent.field_meta) = {");
    assertThat(descriptor(schema).getMessageType(0).getField(0).hasOptions()).isFalse();
  }

  @Test
  void builtInImportsNeedNoReference() {
    assertAllFormsAgree(parse(PROTO3 + """
        import "google/type/datetime.proto"; import "google/type/money.proto"; import "google/protobuf/api.proto";
        import "confluent/meta.proto"; import "confluent/type/decimal.proto";
        message A {
          google.type.DateTime at = 1; google.type.Money money = 2; google.protobuf.Api api = 3;
          confluent.type.Decimal price = 4 [(confluent.field_meta) = { params: [{ key: "scale", value: "2" }] }];
        }"""), Map.of());
  }

  @ParameterizedTest
  @ValueSource(strings = {"descriptor", "struct", "type", "wrappers"})
  void clientsCanRegisterTheBuiltInFiles(String name) {
    FileDescriptorProto file = Objects.requireNonNull(BuiltInImports.compiled("google/protobuf/" + name + ".proto"))
        .toProto();
    assertAllFormsAgree(parse(base64(file)), Map.of());
  }

  @Test
  void onlyDirectAndPublicImportsAreVisible() {
    Map<String, String> references = new HashMap<>(MONEY);
    references.put("public.proto", "import public \"shop/money.proto\";");
    references.put("private.proto", "import \"shop/money.proto\";");
    String message = ".proto\"; message A { shop.Money m = 1; }";
    assertThat(parse(PROTO3 + "import \"public" + message, references).normalizedText()).contains(".shop.Money m");
    assertThatThrownBy(() -> parse(PROTO3 + "import \"private" + message, references))
        .hasMessageContaining("A.m: \"shop.Money\" is not defined. Define it, or import");
  }

  @Test
  void importsCanRepeatADefinitionButNotContradictEachOther() {
    String text = PROTO3 + "import \"a\"; import \"b\"; message A { M m = 1; }";
    assertThat(parse(text, Map.of("a", "message M {}", "b", "message M {}")).normalizedText()).contains(".M m");
    assertThatThrownBy(() -> parse(text, Map.of("a", "message M {}", "b", "enum M { X = 0; }")))
        .hasMessageContaining("different definitions of M");
  }

  @Test
  void theTypeNameInADescriptorDecidesBetweenMessageAndEnum() throws IOException {
    ProtobufSchema schema = parse(PROTO3 + "message A { E e = 1; int32 n = 2; } enum E { X = 0; }");
    FileDescriptorProto.Builder file = descriptor(schema).toBuilder();
    file.getMessageTypeBuilder(0).getFieldBuilder(0).setType(FieldDescriptorProto.Type.TYPE_MESSAGE).setTypeName("E");
    file.getMessageTypeBuilder(0).getFieldBuilder(1).setTypeName("");
    assertThat(parse(base64(file.build())).serializedText()).isEqualTo(schema.serializedText());
  }

  @Test
  void aSmallSchemaCannotExpandToManyObjects() {
    assertTooLarge(Base64.getEncoder().encodeToString("\42\0".repeat(100_000).getBytes(US_ASCII)));
    assertTooLarge(PROTO3 + "import \"google/protobuf/descriptor.proto\"; message Outer { repeated Wide wide = 1; }"
        + "extend google.protobuf.FileOptions { Outer outer = 5000; } message Wide {"
        + lines(51, i -> "optional bool b" + i + " = " + (i + 1) + ";") + "}");
  }

  @Test
  void anErrorInAnImportNamesTheFile() {
    Map<String, String> cycle = Map.of("a", "import \"b\";", "b", "import \"a\";");
    assertThatThrownBy(() -> parse("import \"a\";", cycle)).hasMessageContaining("\"a\" imports itself");
    assertThatThrownBy(() -> parse("import \"a\";", Map.of("a", "import \"b\";", "b", "{}")))
        .hasMessageStartingWith("The imported file \"b\" is invalid.");
  }

  /** The first two exist, in the working directory and on the class path. */
  @ParameterizedTest
  @ValueSource(strings = {"pom.xml", "wire/extensions.proto", "google/type/../../wire/extensions.proto",
      "google/type/unknown.proto"})
  void importsAreNeverReadFromElsewhere(String path) {
    assertThatThrownBy(() -> parse("import \"" + path + "\";")).hasMessageContaining("is not found");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      message A { int32 a = 1 }                        | line 2
      message A { int32 a = 1; int32 b = 1; }          | already been used
      message A { int32 a = 1; string a = 2; }         | already defined
      message A { int32 a = 0; }                       | positive
      message A { int32 a = 536870912; }               | highest field number
      message A { map<float, int32> a = 1; }           | key of a map
      message A { oneof o { map<int32, A> a = 1; } }   | a map cannot
      message A { oneof o { } }                        | has no fields
      message A { reserved 5 to 2; }                   | ends before
      message A-B { }                                  | is invalid
      message A { } /* open                            | not closed
      enum E { }                                       | at least one value
      """)
  void invalidTextIsRejected(String text, String reason) {
    assertThatThrownBy(() -> Protos.parseImported(PROTO3 + text)).isInstanceOf(InvalidSchemaException.class)
        .hasMessageContaining(reason);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      message A { reserved 1 to 3; int32 a = 2; }      | reserved
      message A { reserved "a"; int32 a = 2; }         | reserved
      message A { int32 a = 19000; }                   | 19000 to 19999
      message A { int32 a = 1 [pakced = true]; }       | pakced
      enum E { X = 1; }                                | must be 0
      enum E { X = 0; Y = 0; }                         | allow_alias
      """)
  void someRulesApplyOnlyToNewSchemas(String text, String reason) {
    assertThatThrownBy(() -> parse(PROTO3 + text)).isInstanceOf(InvalidSchemaException.class)
        .hasMessageContaining(reason);
    assertThat(Protos.parseImported(PROTO3 + text).normalizedText()).isNotEmpty();
  }

  @Test
  void unsupportedAndMalformedInputIsRejected() {
    assertThatThrownBy(() -> parse("edition = \"2023\";")).hasMessageContaining("edition");
    assertThatThrownBy(() -> parse(
        base64(FileDescriptorProto.newBuilder().setSyntax("editions").setEdition(Edition.EDITION_2023).build())))
        .hasMessageContaining("Editions are not supported");
    assertThatThrownBy(() -> parse("message A { extensions 5; } extend A { optional group G = 5 {} }"))
        .hasMessageContaining("group cannot be an extension");
    assertThatThrownBy(() -> parse("garbage")).hasMessageContaining("neither .proto text nor");
  }

  @Test
  void messagesNestOneHundredLevels() {
    assertAllFormsAgree(parse("message A {".repeat(100) + "enum E { X = 0; }" + "}".repeat(100)), Map.of());
    assertTooLarge("message A {".repeat(101) + "}".repeat(101));
    assertTooLarge("message A {".repeat(50_000));
    assertTooLarge("option (a) = " + "[".repeat(100_000));
    assertTooLarge("message A { " + "map<".repeat(100_000));
    assertTooLarge("package " + "a.".repeat(100_000) + "a;");
  }

  @Tag("schemas")
  @Test
  void aSchemaOfOneMebibyteIsBoundedInMemory() {
    String fields = lines(32_000, i -> "  int32 field_" + i + " = " + (20_000 + i) + ";\n");
    assertThat(parse(PROTO3 + "message A {\n" + fields + "}").weight()).isBetween(10L << 20, 30L << 20);
    assertTooLarge(PROTO3 + "message " + "A".repeat(4000) + " {\n" + fields + "}");
    assertTooLarge(PROTO3 + "message A {".repeat(99) + fields + "}".repeat(99));
    assertTooLarge("message " + "A".repeat(500_000) + " {" + lines(25_000, i -> "message A" + i + "{}") + "}");
    assertTooLarge(lines(SourceScanner.MAX_TOP_LEVEL_DECLARATIONS + 1, i -> "message A" + i + "{}"));
    assertTooLarge("message A { optional int32 a = 1 [default" + " .a".repeat(300_000) + " = 1]; }");
  }

  @Tag("schemas")
  @Test
  void theWorkOfResolvingNamesIsBounded() {
    Map<String, String> references = new HashMap<>();
    IntStream.range(0, 200).forEach(i -> references.put("f" + i, "message T" + i + " {}"));
    String text = PROTO3 + "package " + "a.".repeat(99) + "a;" + lines(200, i -> "import \"f" + i + "\";")
        + "message A {" + lines(3000, i -> "T0 t" + i + " = " + (i + 1) + ";") + "}";
    assertThatThrownBy(() -> parse(text, references)).hasMessageContaining("too many declarations");
  }

  private static String lines(int count, IntFunction<String> line) {
    return IntStream.range(0, count).mapToObj(line).collect(Collectors.joining());
  }

  private static void assertTooLarge(String text) {
    assertThatThrownBy(() -> parse(text)).isInstanceOfSatisfying(InvalidSchemaException.class,
        e -> assertThat(e.isTooLarge()).as(e.getMessage()).isTrue());
  }

  /** Each text that the registry returns must look up the same schema. */
  static void assertAllFormsAgree(ParsedSchema schema, Map<String, String> references) {
    assertThat(parse(schema.canonicalText(), references).canonicalText()).isEqualTo(schema.canonicalText());
    ParsedSchema fromDescriptor = parse(schema.serializedText(), references);
    assertThat(fromDescriptor.serializedText()).isEqualTo(schema.serializedText());
    assertThat(fromDescriptor.normalizedText()).isEqualTo(schema.normalizedText());
    ParsedSchema normalized = parse(schema.normalizedText(), references);
    assertThat(normalized.canonicalText()).isEqualTo(schema.normalizedText());
    assertThat(normalized.normalizedText()).isEqualTo(schema.normalizedText());
  }

  private static FileDescriptorProto descriptor(ParsedSchema schema) throws IOException {
    return FileDescriptorProto.parseFrom(Base64.getDecoder().decode(schema.serializedText()));
  }

  private static String base64(FileDescriptorProto file) {
    return Base64.getEncoder().encodeToString(file.toByteArray());
  }
}
