package io.ottla.broker.registry.format.avro;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.ottla.broker.registry.format.Incompatibility;
import io.ottla.broker.registry.format.InvalidSchemaException;
import io.ottla.broker.registry.format.JsonMapping;
import io.ottla.broker.registry.format.ParsedSchema;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AvroFormatTest {
  private static final String MONEY = Avro.record("shop.Money",
      Avro.field("currency", "{'type':'enum','name':'Currency','symbols':['EUR']}"));

  private static InvalidSchemaException rejection(String schema) {
    return catchThrowableOfType(InvalidSchemaException.class, () -> Avro.parse(schema));
  }

  @Test
  void theCanonicalTextKeepsDocsAndPropertiesButNoByteOrderMarkOrWhiteSpace() {
    ParsedSchema schema = Avro.parse("\uFEFF{\r\n 'aliases':['B'], 'z':{'y':1,'x':2}, 'a':null, 'doc':'d',\r\n"
        + "'fields':[{'q':1,'p':2,'default':1,'type':{'type':'int'},'name':'f'}], 'name':'n.A', 'type':'record'}");
    String start = "{'type':'record','name':'A','namespace':'n','doc':'d','fields':[{'name':'f','type':'int',";
    assertThat(schema.canonicalText())
        .isEqualTo(Avro.json(start + "'default':1,'q':1,'p':2}],'z':{'y':1,'x':2},'a':null,'aliases':['B']}"));
    assertThat(schema.normalizedText())
        .isEqualTo(Avro.json(start + "'default':1,'p':2,'q':1}],'a':null,'z':{'x':2,'y':1},'aliases':['B']}"))
        .isEqualTo(Avro.parse(schema.normalizedText()).canonicalText());
  }

  @Test
  void referencesAreNeverInlinedAndMayShareAType() {
    String first = Avro.record("shop.A", Avro.field("price", MONEY));
    String second = Avro.record("shop.B", Avro.field("price", MONEY), Avro.field("next", "['null','B']", "null"));
    ParsedSchema schema = Avro.parse("['shop.A','shop.B','shop.Currency']", first, second);
    assertThat(schema.canonicalText()).isEqualTo(Avro.json("['shop.A','shop.B','shop.Currency']"));
    assertThat(Avro.encode(schema, JsonMapping.PLAIN, Avro.json("{'shop.B':{'price':{'currency':'EUR'}}}")))
        .containsExactly(2, 0, 0);
    assertThat(Avro.parse("'shop.Money'", MONEY).codec(List.of()).recordName()).isEqualTo("shop.Money");
    assertThat(rejection("['shop.A']")).hasMessageContaining("shop.A is not defined");
  }

  @Test
  void aChangeInAReferenceCountsForCompatibility() {
    String order = Avro.record("Order", Avro.field("price", "'shop.Money'"));
    assertThat(Avro.parse(order, MONEY).canRead(Avro.parse(order, MONEY.replace("'EUR'", "'EUR','USD'")), false))
        .extracting(Incompatibility::path).containsExactly("/price/currency");
  }

  @Test
  void onlyANewSchemaNeedsValidNamesAndDefaults() {
    for (String text : List.of(Avro.record("my-shop.A"), Avro.record("A", Avro.field("1st", "'int'")),
        Avro.record("A", Avro.field("f", "'string'", "null")))) {
      assertThat(rejection(text).isTooLarge()).isFalse();
      ParsedSchema imported = new AvroFormat().parse(Avro.json(text), new LinkedHashMap<>(), false);
      String name = imported.codec(List.of()).recordName();
      assertThat(Avro.parse(Avro.record("New", Avro.field("old", "'" + name + "'")), text).canonicalText())
          .doesNotContain("default", "1st");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {" ", "{", "'int' 'int'", "7", "{'type':'record'}", "{'type':'array'}", "['int','int']",
      "[['int']]", "{'type':{}}", "{'type':'fixed','name':'F','size':1,'aliases':[{}]}",
      "{'type':'fixed','name':'F','size':-1}", "{'type':'enum','name':'E','symbols':[1]}",
      "{'type':'int','p':'\\ud800'}", "{'type':'record','name':'R','fields':[{'name':'f','type':'int','order':1}]}",
      "{'type':'record','name':'R','fields':[{'name':'f','type':'R','default':{}}]}"})
  void anInvalidSchemaIsRejected(String schema) {
    assertThat(rejection(schema).isTooLarge()).isFalse();
  }

  @Test
  void aDefaultBeyondTheRangeOfADoubleIsInfinite() {
    for (String number : List.of("1e999", "9".repeat(400))) {
      ParsedSchema schema = Avro.parse(Avro.record("R", Avro.field("f", "['string','double']", number)));
      assertThat(Avro.encode(schema, JsonMapping.PLAIN, "{}")).containsExactly(2, 0, 0, 0, 0, 0, 0, 0xF0, 0x7F);
    }
  }

  @Test
  void anArrayIsNotTheDefaultOfADouble() {
    for (int depth : new int[] {1, 505}) {
      String array = "[".repeat(depth) + "]".repeat(depth);
      assertThat(rejection(Avro.record("R", Avro.field("f", "'double'", array)))).hasMessageContaining("not a value");
    }
  }

  @Test
  void aSchemaMayHave100Levels() {
    String type = "'int'";
    for (int i = 0; i < 100; i++) {
      type = Avro.record("R" + i, Avro.field("f", "['null'," + type + "]"));
    }
    ParsedSchema schema = Avro.parse(type);
    assertThat(schema.canRead(Avro.parse(schema.normalizedText()), false)).isEmpty();
    assertThat(rejection("{'type':'array','items':" + type + "}").isTooLarge()).isTrue();
    assertThat(rejection("[".repeat(100_000)).isTooLarge()).isTrue();
  }

  @Test
  void schemasThatWouldExhaustTheLibraryAreTooLarge() {
    String forwardChain = list(10_000, i -> Avro.record("R" + i, Avro.field("f", "'R" + (i + 1) % 10_000 + "'")));
    String doublingDefaults = Avro.record("R0") + ","
        + list(60, i -> Avro.record("R" + (i + 1), Avro.field("a", "'R" + i + "'", "{}"),
            Avro.field("b", "'R" + i + "'", "{}")));
    String sharedWideRecord = Avro.record("W", list(5_000, i -> Avro.field("f" + i, "'int'"))) + ","
        + list(5_000, i -> Avro.record("R" + i, Avro.field("f", "'W'")));
    for (String schema : List.of("[" + forwardChain + "]", "[" + doublingDefaults + "]", "[" + sharedWideRecord + "]",
        "{'type':'int','p':[" + list(300_000, _ -> "{}") + "]}", "{'type':'int','doc':'" + "é".repeat(600_000) + "'}",
        Avro.record("R", Avro.field("f", "{'type':'fixed','name':'F','size':2000000000}", "''")),
        Avro.record("n".repeat(100_000) + ".R"))) {
      assertThat(rejection(schema).isTooLarge()).as(schema.substring(0, 60)).isTrue();
    }
  }

  @Test
  void aRecordWithThousandsOfFieldsIsAccepted() {
    ParsedSchema schema =
        Avro.parse(Avro.record("Wide", list(5_000, i -> Avro.field("f" + i, "['null','string']", "null"))));
    assertThat(Avro.encode(schema, JsonMapping.PLAIN, "{}")).hasSize(5_000);
    assertThat(schema.canRead(schema, false)).isEmpty();
  }

  private static String list(int count, IntFunction<String> item) {
    return IntStream.range(0, count).mapToObj(item).collect(Collectors.joining(","));
  }
}
