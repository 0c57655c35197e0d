package io.ottla.broker.registry.format.avro;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.registry.format.JsonMapping;
import io.ottla.broker.registry.format.ParsedSchema;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DecimalWarningsTest {
  private static final String VALID = "{'type':'bytes','logicalType':'decimal','precision':12,'scale':2}";
  private static final String IGNORED = "{'type':'bytes','logicalType':'decimal'}";

  private static List<String> warnings(ParsedSchema schema) {
    return schema.codec(List.of()).warnings();
  }

  private static ParsedSchema withDefault(String type, String value) {
    return Avro.parse(Avro.record("R", Avro.field("amount", type, value)));
  }

  private static String roundTrip(ParsedSchema schema, String json) {
    return Avro.decode(schema, JsonMapping.PLAIN, Avro.encode(schema, JsonMapping.PLAIN, Avro.json(json)))
        .replace('"', '\'');
  }

  @ParameterizedTest
  @ValueSource(strings = {IGNORED, "{'type':'bytes','logicalType':'decimal','precision':64,'scale':127}",
      "{'type':'bytes','logicalType':'decimal','precision':'12'}",
      "{'type':'bytes','logicalType':'decimal','precision':12.0}", "{'type':'bytes','logicalType':'big-decimal'}",
      "{'type':'fixed','name':'F','size':3,'logicalType':'decimal','precision':12}",
      "'bytes','logicalType':'decimal','precision':12", "['null','bytes'],'logicalType':'decimal','precision':12"})
  void anIgnoredDecimalIsReportedAndRejectsDigitsButNotOtherBase64(String type) {
    ParsedSchema sent = Avro.parse(Avro.record("R", Avro.field("amount", type), Avro.field("blob", "'bytes'")));
    ParsedSchema stored = Avro.parse(sent.canonicalText());

    assertThat(warnings(stored)).singleElement().asString().contains("R.amount", "plain bytes");
    for (String number : List.of("1250", "12.50", "+125", "1E+3")) {
      assertThatThrownBy(() -> roundTrip(stored, "{'amount':'" + number + "','blob':''}"))
          .hasMessageContaining("would be read as base64");
    }
    assertThat(roundTrip(stored, "{'amount':'AATi','blob':'1250'}")).isEqualTo("{'amount':'AATi','blob':'1250'}");
  }

  @Test
  void anIgnoredDecimalIsAlsoFoundOutsideARecord() {
    assertThat(warnings(Avro.parse("{'type':'array','items':" + IGNORED + "}"))).hasSize(1);
    assertThatThrownBy(() -> roundTrip(Avro.parse(IGNORED), "'1250'")).hasMessageContaining("read as base64");
    assertThat(roundTrip(Avro.parse("[" + IGNORED + ",'string']"), "'1250'")).isEqualTo("{'string':'1250'}");
  }

  @Test
  void aDefaultThatSpellsANumberIsNeverStored() {
    ParsedSchema schema = withDefault(VALID, "'0.00'");
    for (JsonMapping mapping : JsonMapping.values()) {
      assertThatThrownBy(() -> Avro.encode(schema, mapping, "{}")).hasMessageContaining("'0.00' means 8083333.60,");
    }
    assertThat(roundTrip(schema, "{'amount':'0.00'}")).isEqualTo("{'amount':'0.00'}");
    assertThatThrownBy(() -> roundTrip(withDefault("{'type':'array','items':['null'," + VALID + "]}", "['0',null]"),
        "{}")).hasMessageContaining("means 0.48,");
    assertThatThrownBy(() -> roundTrip(withDefault(IGNORED, "'0.00'"), "{}")).hasMessageContaining("another value");
  }

  @Test
  void otherDefaultsAreStored() {
    assertThat(roundTrip(withDefault(VALID, "'\\u0000'"), "{}")).isEqualTo("{'amount':'0.00'}");
    assertThat(roundTrip(withDefault(VALID, "''"), "{}")).isEqualTo("{'amount':'0.00'}");
    assertThat(roundTrip(withDefault("['string'," + VALID + "]", "'0.00'"), "{}")).contains("'0.00'");
    assertThat(roundTrip(withDefault("'bytes'", "'0'"), "{}")).isEqualTo("{'amount':'MA=='}");
  }

  @Test
  void aSpelledDefaultIsRejectedInAReferencedOrDefaultRecordAndSelectsNoOtherBranch() {
    String price = Avro.record("Price", Avro.field("net", VALID, "'0.00'"));
    ParsedSchema referring = Avro.parse(Avro.record("R", Avro.field("price", "'Price'", "{}")), price);
    ParsedSchema union = Avro.parse("[" + price + ",{'type':'map','values':'int'}]");

    assertThatThrownBy(() -> roundTrip(referring, "{}")).hasMessageContaining("8083333.60");
    assertThatThrownBy(() -> roundTrip(referring, "{'price':{}}")).hasMessageContaining("8083333.60");
    assertThatThrownBy(() -> roundTrip(union, "{}")).hasMessageContaining("fits the branches");
  }

  @Test
  void theWarningsAreBoundedAndOmitReferencedRecords() {
    String wide = Avro.record("Wide", IntStream.range(0, 50)
        .mapToObj(i -> Avro.field("f" + i, i % 2 == 0 ? IGNORED : VALID, "'0'")).toArray(String[]::new));

    assertThat(warnings(Avro.parse(wide))).hasSize(5).last().asString().endsWith(": 21.");
    assertThat(warnings(Avro.parse(Avro.record("R", Avro.field("wide", "'Wide'")), wide))).isEmpty();
  }
}
