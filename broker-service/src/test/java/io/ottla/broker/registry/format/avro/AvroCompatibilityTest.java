package io.ottla.broker.registry.format.avro;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.registry.format.Incompatibility;
import java.util.List;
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

  private static void check(String writer, String reader, @Nullable String rule) {
    assertThat(Avro.parse(reader).canRead(Avro.parse(writer), false)).extracting(Incompatibility::rule)
        .isEqualTo(rule == null ? List.of() : List.of(rule));
  }
}
