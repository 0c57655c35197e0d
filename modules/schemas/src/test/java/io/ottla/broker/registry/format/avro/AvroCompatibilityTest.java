package io.ottla.broker.registry.format.avro;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.registry.format.Incompatibility;
import io.ottla.broker.registry.format.ParsedSchema;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.avro.Schema;
import org.apache.avro.SchemaCompatibility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AvroCompatibilityTest {
  /** A row has the writer's field, the reader's field, and the violated rule. */
  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      'name':'f','type':'int' | 'name':'g','type':'int','default':0 |
      'name':'f','type':'int' | 'name':'g','type':'long','aliases':['f'] |
      'name':'f','type':'int' | 'name':'g','type':['null','int'] | READER_FIELD_MISSING_DEFAULT_VALUE
      'name':'f','type':'int' | 'name':'f','type':'int','aliases':['f'] |
      'name':'f','type':'int'},{'name':'g','type':'int' | 'name':'f','type':'int','aliases':['g'] | AMBIGUOUS_ALIAS
      'name':'f','type':'long' | 'name':'f','type':['null','float'] |
      'name':'f','type':'string' | 'name':'f','type':'bytes' |
      'name':'f','type':'long' | 'name':'f','type':'int' | TYPE_MISMATCH
      'name':'f','type':['null','int'] | 'name':'f','type':'int' | TYPE_MISMATCH
      'name':'f','type':['null','int','string'] | 'name':'f','type':['int','null'] | MISSING_UNION_BRANCH
      """)
  void fieldsAreResolvedByNameOrAlias(String writer, String reader, @Nullable String rule) {
    check(Avro.record("R", "{" + writer + "}"), Avro.record("R", "{" + reader + "}"), rule);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      'type':'enum','name':'E','symbols':['A','B'] | 'type':'enum','name':'E','symbols':['A'] | MISSING_ENUM_SYMBOLS
      'type':'enum','name':'E','symbols':['A','B'] | 'type':'enum','name':'E','symbols':['A'],'default':'A' |
      'type':'fixed','name':'F','size':1 | 'type':'fixed','name':'F','size':2 | FIXED_SIZE_MISMATCH
      'type':'record','name':'a.R','fields':[] | 'type':'record','name':'b.R','fields':[] |
      'type':'record','name':'a.R','fields':[] | 'type':'record','name':'b.S','aliases':['a.R'],'fields':[] |
      'type':'record','name':'R','fields':[] | 'type':'record','name':'b.S','aliases':['.R'],'fields':[] |
      'type':'int','logicalType':'date' | 'type':'long','logicalType':'timestamp-millis' | TIME_UNIT_CHANGED
      'type':'int','logicalType':'time-millis' | 'type':'long','logicalType':'time-micros' | TIME_UNIT_CHANGED
      'type':'long','logicalType':'timestamp-millis' | 'type':'long','logicalType':'timestamp-micros' | TIME_UNIT_CHANGED
      'type':'long' | 'type':'long','logicalType':'timestamp-micros' |
      DECIMAL,'precision':9,'scale':2 | DECIMAL,'precision':9,'scale':4 | DECIMAL_SCALE_CHANGED
      DECIMAL,'precision':9,'scale':2 | DECIMAL,'precision':8,'scale':2 | DECIMAL_PRECISION_NARROWED
      DECIMAL,'precision':9,'scale':2 | DECIMAL,'precision':10,'scale':2 |
      """)
  void theRulesAlsoApplyInsideUnionsAndMaps(String writerRow, String readerRow, @Nullable String rule) {
    String writer = "{" + writerRow.replace("DECIMAL", "'type':'bytes','logicalType':'decimal'") + "}";
    String reader = "{" + readerRow.replace("DECIMAL", "'type':'bytes','logicalType':'decimal'") + "}";
    check(writer, reader, rule);
    check("{'type':'map','values':['null'," + writer + "]}", "{'type':'map','values':[" + reader + ",'null']}", rule);
  }

  @Test
  void aReportNamesThePathAndTheRule() {
    String writer = Avro.record("R", Avro.field("next", "['null','R']"),
        Avro.field("lines", "{'type':'array','items':" + Avro.record("Line", Avro.field("count", "'long'")) + "}"));
    assertThat(Avro.parse(writer.replace("long", "int")).canRead(Avro.parse(writer), false))
        .extracting(Incompatibility::describe)
        .containsExactly("TYPE_MISMATCH at /lines/items/count: the reader's int cannot read the writer's long");
    check(Avro.record("R"), Avro.record("S"), "NAME_MISMATCH");
  }

  @Test
  void importedSchemasWithInvalidNamesCanBeCompared() {
    String text =
        Avro.json(Avro.record("my-shop.1st", Avro.field("a-b", "{'type':'enum','name':'E','symbols':['1']}")));
    ParsedSchema writer = new AvroFormat().parse(text, new LinkedHashMap<>(), false);
    ParsedSchema reader = new AvroFormat().parse(text.replace("a-b", "a-c"), new LinkedHashMap<>(), false);

    assertThat(reader.canRead(writer, false)).extracting(Incompatibility::path).containsExactly("/a-c");
  }

  /** This test and the next are the reason why the library gets one level of the schemas at a time. */
  @Test
  void aSharedTypeIsComparedOnceAlthoughTheLibraryAloneWouldReportItForEveryPath() {
    assertThat(library(doubling(10, "'long'"), doubling(10, "'int'"))).hasSize(1 << 10);
    check(doubling(60, "'long'"), doubling(60, "'int'"), "TYPE_MISMATCH");
  }

  @Test
  void theLibraryAloneWouldAcceptAnotherScaleAndReportNoPathBelowAUnion() {
    String price = "{'type':'bytes','logicalType':'decimal','precision':9,'scale':2}";
    String optional = "['null'," + Avro.record("R", Avro.field("count", "'long'")) + "]";

    assertThat(library(price, price.replace("2", "4"))).isEmpty();
    assertThat(library(optional, optional.replace("long", "int"))).containsExactly("/1");
    assertThat(Avro.parse(optional.replace("long", "int")).canRead(Avro.parse(optional), false))
        .extracting(Incompatibility::path).containsExactly("/count");
  }

  @Test
  void anEnumThatTheLibraryWouldSearchTooSlowlyMayOnlyStayUnchanged() {
    String type = IntStream.range(0, 12_000).mapToObj(i -> "'S" + i + "'")
        .collect(Collectors.joining(",", "{'type':'enum','name':'E','symbols':[", "]}"));

    check(type, type, null);
    check(type, type.replace("[", "['A',"), "TOO_COMPLEX");
  }

  private static String doubling(int levels, String leaf) {
    String type = Avro.record("R0", Avro.field("f", leaf));
    for (int i = 1; i <= levels; i++) {
      type = Avro.record("R" + i, Avro.field("a", type), Avro.field("b", "'R" + (i - 1) + "'"));
    }
    return type;
  }

  /** Returns the locations that the library reports for whole schemas. */
  private static List<String> library(String writer, String reader) {
    return SchemaCompatibility
        .checkReaderWriterCompatibility(new Schema.Parser().parse(Avro.json(reader)),
            new Schema.Parser().parse(Avro.json(writer)))
        .getResult().getIncompatibilities().stream().map(SchemaCompatibility.Incompatibility::getLocation).toList();
  }

  private static void check(String writer, String reader, @Nullable String rule) {
    assertThat(Avro.parse(reader).canRead(Avro.parse(writer), false)).extracting(Incompatibility::rule)
        .isEqualTo(rule == null ? List.of() : List.of(rule));
  }
}
