package io.ottla.broker.registry.format.jsonschema;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.registry.format.Incompatibility;
import io.ottla.broker.registry.format.InvalidPayloadException;
import io.ottla.broker.registry.format.InvalidSchemaException;
import io.ottla.broker.registry.format.JsonMapping;
import io.ottla.broker.registry.format.ParsedSchema;
import io.ottla.broker.registry.format.PayloadBudget;
import io.ottla.broker.registry.format.PayloadOutput;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.memory.MemoryUse;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JsonSchemaFormatTest {
  private static void assertTooLarge(String schema, String... references) {
    assertThatThrownBy(() -> Schemas.parse(schema, references)).isInstanceOfSatisfying(InvalidSchemaException.class,
        e -> assertThat(e.isTooLarge()).as(e.getMessage()).isTrue());
  }

  private static String decode(ParsedSchema schema, String payload) {
    PayloadOutput out = new PayloadOutput(HeldMemory.unlimited(), 1_000);
    schema.codec(List.of()).decode(UTF_8.encode(Schemas.json(payload)), JsonMapping.PLAIN, out,
        PayloadBudget.unlimitedMemory());
    return new String(out.toByteArray(), UTF_8);
  }

  @Test
  void theCanonicalTextLosesOnlyWhiteSpaceAndTheNormalizedTextIsSorted() {
    ParsedSchema schema = Schemas.parse(
        "\uFEFF{ 'title': 'An order',\r\n 'enum': [2, 1.10, {'b': 12345678901234567890123, 'a': 1e2}] }\r\n");

    assertThat(schema.canonicalText())
        .isEqualTo(Schemas.json("{'title':'An order','enum':[2,1.10,{'b':12345678901234567890123,'a':1E+2}]}"));
    assertThat(schema.normalizedText())
        .isEqualTo(Schemas.json("{'enum':[2,1.10,{'a':1E+2,'b':12345678901234567890123}],'title':'An order'}"));
    assertThat(Schemas.parse(schema.canonicalText()).canonicalText()).isEqualTo(schema.canonicalText());
    assertThat(schema.codec(List.of()).recordName()).isEqualTo("An order");
  }

  @Test
  void anExponentBeyond32BitsIsTooLarge() {
    assertTooLarge("{'minimum':1e99999999999}");
  }

  @Test
  void nullIsNotTheEmptyString() {
    ParsedSchema schema = Schemas.parse("{'enum':[null,[null]]}");

    assertThat(List.of("null", "[null]")).allMatch(value -> Schemas.accepts(schema, value));
    assertThat(List.of("''", "[]", "['']")).noneMatch(value -> Schemas.accepts(schema, value));
  }

  @Test
  void flagsAndAnchorsOfAnotherTypeHaveNoEffect() {
    ParsedSchema schema = Schemas.imported("{'type':'string','nullable':'true','$recursiveAnchor':'a','$anchor':{}}");

    assertThat(Schemas.accepts(schema, "'a'")).isTrue();
    assertThat(Schemas.accepts(schema, "null")).isFalse();
  }

  @Test
  void withoutMemoryForTheCompilerAValidationFailsAndCanBeRetried() {
    ParsedSchema schema = Schemas.parse("{'const':'" + "x".repeat(10_000) + "'}");
    MemoryBudget requests = new MemoryBudget(4 << 20);
    HeldMemory other = requests.open(MemoryUse.PRODUCE);
    other.hold(other.available() - 100_000);
    Runnable validation = () -> schema.codec(List.of()).validate(UTF_8.encode("1"),
        new PayloadBudget(requests.open(MemoryUse.PRODUCE)));

    assertThatThrownBy(validation::run).hasMessageContaining("no free memory");
    other.close();
    assertThatThrownBy(validation::run).hasMessageNotContaining("memory");
  }

  @ParameterizedTest
  @ValueSource(strings = {"{", "[]", "3", "{} {}", "{'type':'string','type':'null'}", "{'type':'record'}",
      "{'required':true}", "{'minLength':-1}", "{'properties':{'a':3}}", "{'$ref':'#/definitions/missing'}",
      "{'anyOf':[{'$ref':'#'}]}", "{'definitions':{'unused':{'$ref':'other.json'}}}", "{'title':'\\ud800'}"})
  void aMalformedSchemaIsRejected(String schema) {
    assertThatThrownBy(() -> Schemas.parse(schema)).isInstanceOfSatisfying(InvalidSchemaException.class,
        e -> assertThat(e.isTooLarge()).isFalse());
  }

  @Test
  void aSchemaBeyondALimitIsTooLarge() {
    String manyValues = "{'examples':[" + "0,".repeat(150_000) + "0]}";

    assertTooLarge("{'items':".repeat(100) + "{}" + "}".repeat(100));
    assertTooLarge("{'minimum':1e999999999}");
    assertTooLarge(manyValues, "other.json", manyValues);
  }

  @Test
  void aSchemaAtTheLimitOfNestingValidates() {
    ParsedSchema schema = Schemas.parse("{'items':".repeat(99) + "{'type':'null'}" + "}".repeat(99));

    assertThat(Schemas.accepts(schema, "[".repeat(99) + "null" + "]".repeat(99))).isTrue();
    assertThat(Schemas.accepts(schema, "[".repeat(99) + "1" + "]".repeat(99))).isFalse();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      {'items':[{'type':'null'}],'prefixItems':[false]} | [null,1] | [1]
      {'$ref':'#/$defs/a','maximum':0,'$defs':{'a':{'minimum':1}}} | 1 | 0
      {'$schema':'https://json-schema.org/draft/2019-09/schema','$ref':'#/$defs/a','maximum':1,'$defs':{'a':{}}} | 1 | 2
      {'$schema':'http://json-schema.org/draft-04/schema#','minimum':1,'exclusiveMinimum':true,'const':0} | 2 | 1
      {'$schema':'https://json-schema.org/draft-07/schema','const':1} | 1.0 | 2
      {'$schema':'https://example.com/our-own-meta-schema','const':1} | 1 | 2
      {'pattern':'^(?!x)'} | 'a' | 'x'
      {'type':'string','nullable':true,'format':'date'} | null | 1
      {'oneOf':[{'type':'string','nullable':true},{'type':'null'}]} | null | 1
      {'not':{'type':'string','nullable':true}} | null | 'a'
      {'items':{'$ref':'#','nullable':true},'type':'array'} | [null,[null]] | [1]
      {'items':{'enum':[],'nullable':true}} | [null] | [1]
      {'$ref':'#/definitions/a~1b%20c+','definitions':{'a/b c+':{'const':1},'x':{'pattern':'(a)\\\\1'}}} | 1 | 2
      {'items':{'$ref':'#one'},'definitions':{'a':{'$id':'#one','const':1}}} | [1] | [2]
      {'items':{'$id':'/items','items':{'$ref':'#/definitions/a'}},'definitions':{'a':{'const':1}}} | [[1]] | [[2]]
      """)
  void eachDraftHasItsOwnMeaningAndTheDefaultIsDraft07(String text, String valid, String invalid) {
    ParsedSchema schema = Schemas.parse(text);

    assertThat(Schemas.accepts(schema, valid)).isTrue();
    assertThat(Schemas.accepts(schema, invalid)).isFalse();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      ''                                  | money.json                           | money.json
      ''                                  | ./my money.json                      | my money.json
      https://shop.example/a/order.json   | money.json                           | money.json
      https://shop.example/a/order.json   | ../b/money.json                      | https://shop.example/b/money.json
      https://shop.example/a/order.json   | https://shop.example/a/money.json    | money.json
      urn:shop:order                      | urn:shop:money                       | urn:shop:money
      ''                                  | https://shop.example/declared.json   | any-name
      """)
  void aReferenceIsFoundByItsNameOrItsUri(String id, String uri, String name) {
    ParsedSchema schema = Schemas.parse("{'$id':'" + id + "','items':{'$ref':'" + uri + "#/definitions/amount'}}",
        "cents.json", "{" + Schemas.DRAFT_4 + ",'minimum':0,'exclusiveMinimum':true}", name,
        "{'$id':'https://shop.example/declared.json','definitions':{'amount':{'$ref':'cents.json'}}}");

    assertThat(Schemas.accepts(schema, "[1]")).isTrue();
    assertThat(Schemas.accepts(schema, "[0]")).isFalse();
    assertThat(schema.canonicalText()).doesNotContain("minimum");
  }

  @Test
  void aDynamicReferenceLeadsToTheOutermostSchema() {
    ParsedSchema schema = Schemas.parse(
        "{" + Schemas.DRAFT_2020 + ",'$dynamicAnchor':'node','$ref':'tree','unevaluatedProperties':false}", "tree",
        "{" + Schemas.DRAFT_2020 + ",'$dynamicAnchor':'node','properties':{'child':{'$dynamicRef':'#node'}}}");

    assertThat(Schemas.accepts(schema, "{'child':{'child':{}}}")).isTrue();
    assertThat(Schemas.accepts(schema, "{'child':{'other':1}}")).isFalse();
  }

  @Test
  void aRemoteReferenceIsNeverFetchedButCanBeImported() {
    String remote = "{'properties':{'a':{'$ref':'https://schemas.invalid/a.json'}},'maxProperties':3}";
    ParsedSchema imported = Schemas.imported(remote);

    assertThatThrownBy(() -> Schemas.parse(remote)).hasMessageContaining("#/properties/a/$ref")
        .hasMessageContaining("never fetch");
    assertThatThrownBy(() -> Schemas.validate(imported, "{}")).hasMessageContaining("cannot validate");
    assertThat(decode(imported, "{'a':1}")).isEqualTo("{\"a\":1}");
    assertThat(Schemas.imported(remote.replace("3", "4")).canRead(imported, false)).isEmpty();
    assertThat(Schemas.imported(remote.replace("a.json", "b.json")).canRead(imported, false))
        .extracting(Incompatibility::rule).containsExactly("UNDECIDED");
  }

  @Test
  void aPatternThatNeedsBacktrackingRegistersAndFailsOnlyInValidation() {
    ParsedSchema schema = Schemas.parse("{'pattern':'(a)\\\\1'}");

    assertThatThrownBy(() -> Schemas.validate(schema, "'aa'")).isInstanceOf(InvalidPayloadException.class)
        .hasMessageContaining("cannot validate");
    assertThat(decode(schema, "'aa'")).isEqualTo("\"aa\"");
  }

  @Test
  void aViolationNamesTheField() {
    ParsedSchema schema = Schemas.parse("{'properties':{'lines':{'items':{'properties':{'count':{'minimum':1}}}}}}");

    assertThatThrownBy(() -> Schemas.validate(schema, "{'lines':[{'count':1},{'count':0}]}"))
        .isInstanceOfSatisfying(InvalidPayloadException.class,
            e -> assertThat(e.jsonPointer()).isEqualTo("/lines/1/count"));
  }

  @Test
  void anExponentialValidationEndsAtTheWorkLimit() {
    ParsedSchema schema = Schemas.parse(IntStream.range(0, 40)
        .mapToObj(i -> "'d%d':{'allOf':[{'$ref':'#/$defs/d%d'},{'$ref':'#/$defs/d%2$d'}]}".formatted(i, i + 1))
        .collect(Collectors.joining(",", "{'$ref':'#/$defs/d0','$defs':{", ",'d40':{'minimum':0}}}")));

    assertThatThrownBy(() -> Schemas.validate(schema, "1")).hasMessageContaining("work limit")
        .isInstanceOfSatisfying(InvalidPayloadException.class, e -> assertThat(e.isLimit()).isTrue());
    assertThatThrownBy(() -> decode(schema, "[".repeat(10_000)))
        .isInstanceOfSatisfying(InvalidPayloadException.class, e -> assertThat(e.isLimit()).isTrue());
    assertThatThrownBy(() -> Schemas.validate(schema, "{"))
        .isInstanceOfSatisfying(InvalidPayloadException.class, e -> assertThat(e.isLimit()).isFalse());
  }

  @Test
  void encodingAndDecodingRemoveOnlyWhiteSpaceAndLeaveTheInputUnchanged() {
    ParsedSchema schema = Schemas.parse("{'type':'object'}");
    String value = " {\n 'é \\' b' : [ 1.10 , 12345678901234567890, '\\\\' ] }\r\n";
    String compact = Schemas.json("{'é \\' b':[1.10,12345678901234567890,'\\\\']}");
    ByteBuffer input = UTF_8.encode("xx" + Schemas.json(value)).position(2).asReadOnlyBuffer();
    PayloadOutput out = new PayloadOutput(HeldMemory.unlimited(), 1_000);

    schema.codec(List.of()).encode(input, JsonMapping.PLAIN, out, PayloadBudget.unlimitedMemory());

    assertThat(new String(out.toByteArray(), UTF_8)).isEqualTo(compact);
    assertThat(input.position()).isEqualTo(2);
    assertThat(decode(schema, value)).isEqualTo(compact);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "{", "1 2", "{}, 'offset': 7"})
  void aPayloadThatIsNotOneJsonValueDoesNotDecode(String payload) {
    assertThatThrownBy(() -> decode(Schemas.parse("true"), payload)).isInstanceOf(InvalidPayloadException.class);
  }
}
