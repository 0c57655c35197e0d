package io.ottla.broker.schema;

import static io.ottla.broker.schema.TestSchemas.ORDER;
import static io.ottla.broker.schema.TestSchemas.json;
import static io.ottla.broker.schema.TestSchemas.violations;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.TopicSchema;
import io.ottla.common.record.Header;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(120)
class CompiledSchemaTest {
  private static final String DRAFT_7 = "'$schema':'http://json-schema.org/draft-07/schema#'";
  private static final String DRAFT_2019 = "'$schema':'https://json-schema.org/draft/2019-09/schema'";
  private static final String EVENT = "{'specversion':'1.0','id':'1','source':'/s','type':'t',";

  private static void assertUnusable(String schema, String reason) {
    assertThatThrownBy(() -> CompiledSchema.of(json(schema))).hasMessageContaining(reason)
        .isInstanceOfSatisfying(OttlaException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.INVALID_SCHEMA));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      {'type':'nope'}                                        | meta-schema at /type
      {'properties':{'a':{'minimum':'1'}}}                   | meta-schema at /properties/a/minimum
      {'multipleOf':0}                                       | meta-schema
      {'items':[{}]}                                         | meta-schema
      []                                                     | meta-schema
      null                                                   | meta-schema
      {'type':'string','type':'number'}                      | same name twice
      {'$schema':'http://json-schema.org/draft-03/schema#'}  | is not supported
      {'$ref':'#/$defs/missing'}                             | in this document
      {'$ref':'#missing'}                                    | in this document
      {'$defs':{'unused':{'$ref':'other.json'}}}             | in this document
      {'$ref':'https://json-schema.org/draft/2020-12/schema'} | in this document
      {'$ref':'#/required','required':[]}                    | in this document
      {'$ref':'other.yaml'}                                  | in this document
      {'$ref':'#'}                                           | cycle
      {'anyOf':[{'type':'null'},{'not':{'$ref':'#'}}]}       | cycle
      {'if':true,'then':{'$ref':'#'}}                        | cycle
      {'dependentSchemas':{'a':{'$ref':'#'}}}                | cycle
      {'$dynamicAnchor':'a','$dynamicRef':'#a'}              | cycle
      {'$defs':{'a':{'$ref':'#/$defs/b'},'b':{'$ref':'#/$defs/a'}}} | cycle
      {'pattern':'(?i)a'}                                    | flags
      {'exclusiveMinimum':true,'type':1}                     | meta-schema at /type
      {'patternProperties':{'((a{100}){100}){100}':true}}    | too large
      """)
  void anUnusableSchemaIsRejectedWithTheReason(String schema, String reason) {
    assertUnusable(schema, reason);
  }

  @Test
  void nothingIsFetchedFromTheNetworkOrFromFiles(@TempDir Path directory) throws IOException {
    Path file = Files.writeString(directory.resolve("schema.json"), "{}");
    try (ServerSocketChannel receiver = ServerSocketChannel.open()) {
      receiver.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)).configureBlocking(false);
      for (String uri : List.of("http://127.0.0.1:" + receiver.socket().getLocalPort() + "/schema.json",
          file.toUri().toString())) {
        for (String schema : List.of("{'$ref':'URI'}", "{'$dynamicRef':'URI#a'}", "{'$schema':'URI'}",
            "{'$id':'URI2','$ref':'schema.json'}", "{'id':'URI','$ref':'#/$defs/a'}", "{'not':{'$schema':'URI'}}")) {
          assertUnusable(schema.replace("URI", uri), "not usable");
        }
      }
      assertThat(receiver.accept()).isNull();
    }
  }

  @Test
  void theCostOfCompilingASchemaIsBounded() {
    assertUnusable("{'not':".repeat(200) + "{}" + "}".repeat(200), "nested");
    assertUnusable("[".repeat(30_000) + "]".repeat(30_000), "nested");
    assertUnusable("{'$id':'urn:" + "x".repeat(30_000) + "'}", "characters");
    assertUnusable(IntStream.range(0, 100).mapToObj(i -> "{'pattern':'" + i + ".{1,1000}'}")
        .collect(Collectors.joining(",", "{'allOf':[", "]}")), "compiled form");
    // The library compiles a branch that has an anchor twice.
    assertUnusable("{'$anchor':'a','if':true,'then':".repeat(60) + "{}" + "}".repeat(60), "compiled form");
  }

  @Test
  void aLargeOrdinarySchemaIsUsable() {
    String schema = IntStream.range(0, 780)
        .mapToObj(i -> "'field" + i + "':{'type':['string','null'],'maxLength':64,'pattern':'^[a-z]{1,64}$'}")
        .collect(Collectors.joining(",", "{'properties':{", "}}"));
    assertThat(schema.length()).isBetween(60_000, TopicSchema.MAX_BYTES);
    assertThat(violations(schema, "{'field7':'a','field8':'A'}")).extracting(Violation::path)
        .containsExactly("/field8");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      true                                                    | 1                | nope
      {'type':'integer'}                                      | 1.0              | 1.5
      {'type':'integer','maximum':100}                        | 1e2              | 1e64
      {'exclusiveMinimum':0.1}                                | 0.10000000000000000001 | 0.1
      {'exclusiveMaximum':9007199254740993}                   | 9007199254740992 | 9007199254740993
      {'multipleOf':0.01}                                     | 19.99            | 19.999
      {'multipleOf':4}                                        | 1e999999999      | 1e-999999999
      {'multipleOf':3}                                        | 3e999999999      | 1e999999999
      {'multipleOf':1e-999999999,'minimum':0}                 | 7                | -1e999999999
      {'enum':[1,{'a':[2],'b':null}]}                         | {'b':null,'a':[2.0]} | 1e999999999
      {'const':'1'}                                           | '1'              | 1
      {'uniqueItems':true}                                    | [1,'1',[1],true] | [{'a':1,'b':2},{'b':2,'a':1.0}]
      {'maxLength':4294967296,'minLength':1}                  | 'a'              | ``
      {'format':'email','type':'string'}                      | 'no address'     | 1
      {'format':'date-time','type':'string'}                  | 'no time'        | 1
      {'propertyNames':{'maxLength':1}}                       | {'a':1}          | {'ab':1}
      {'prefixItems':[{'type':'null'}],'items':false}         | [null]           | [null,1]
      {'contains':{'const':1},'maxContains':1}                | [1,2]            | [1,1]
      {'if':{'minimum':5},'then':{'maximum':6},'else':false}  | 5                | 4
      {'oneOf':[{'minimum':1},{'maximum':2}]}                 | 3                | 2
      {'patternProperties':{'^x':true},'additionalProperties':false} | {'x1':1}  | {'y':1}
      {'allOf':[{'properties':{'a':true}}],'unevaluatedProperties':false} | {'a':1} | {'a':1,'b':1}
      {'items':{'$ref':'#'},'type':'array'}                   | [[[]],[]]        | [[1]]
      {'$dynamicAnchor':'a','items':{'$dynamicRef':'#a'},'type':'array'} | [[]]  | [[1]]
      {'$ref':'n.json','$defs':{'n':{'$id':'n.json','type':'null'}}} | null      | 1
      {'$id':'order','$ref':'#/x/y','x':{'y':{'type':'null'}}} | null            | 1
      {'type':'object'}                                       | {'a':1}          | {'a':1,'a':2}
      {'type':'object'}                                       | {}               | {} {}
      """)
  void aValueIsValidatedAsDraft202012Specifies(String schema, String valid, String invalid) {
    assertThat(violations(schema, valid)).isEmpty();
    assertThat(violations(schema, invalid)).isNotEmpty();
  }

  @Test
  void theKeywordSchemaSelectsAnOlderDraft() {
    String tuple = ",'items':[{'type':'null'}],'additionalItems':false}";
    for (String draft : List.of(DRAFT_7, DRAFT_7.replace("#", ""), DRAFT_2019)) {
      assertThat(violations("{" + draft + tuple, "[null]")).isEmpty();
      assertThat(violations("{" + draft + tuple, "[null,1]")).isNotEmpty();
      assertThat(violations("{" + draft + ",'format':'date','contentMediaType':'application/json'}", "'{'")).isEmpty();
    }
    String siblings = ",'$ref':'#/definitions/a','type':'null','definitions':{'a':{'minimum':1}}}";
    assertThat(violations("{" + DRAFT_7 + siblings, "1")).isEmpty();
    assertThat(violations("{" + DRAFT_7 + siblings, "0")).isNotEmpty();
    assertThat(violations("{" + DRAFT_2019 + siblings, "1")).isNotEmpty();
    String recursive = "{" + DRAFT_2019 + ",'$recursiveAnchor':true,'type':'array','items':{'$recursiveRef':'#'}}";
    assertThat(violations(recursive, "[[1]]")).extracting(Violation::path).containsExactly("/0/0");
    assertUnusable("{" + DRAFT_2019 + ",'$recursiveRef':'#'}", "cycle");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      {'$schema':'D6','$ref':'#/definitions/a','type':'null','definitions':{'a':{'exclusiveMinimum':1}}} | 2 | 1
      {'$schema':'D4','minimum':1,'exclusiveMinimum':true,'maximum':2,'exclusiveMaximum':false}          | 2 | 1
      {'$schema':'D4','items':{'$ref':'#a'},'definitions':{'a':{'id':'#a','type':'null'}}}          | [null] | [1]
      {'$schema':'D4','items':[{}],'additionalItems':false}                                         | [1]    | [1,2]
      {'items':{'$schema':'D4','type':'null'}}                                                      | [null] | [1]
      {'$schema':'http://json-schema.org/schema#','type':'null'}                                    | null   | 1
      {'$schema':'https://spec.openapis.org/oas/3.1/dialect/base','type':'null'}                    | null   | 1
      {'$schema':'D7','contains':{'type':'null'},'minContains':0,'maxContains':1}                | [1]    | [null,null]
      {'id':'Order','type':'null'}                                                                  | null   | 1
      {'items':{'maximum':1,'exclusiveMaximum':true}}                                               | [0]    | [1]
      {'$ref':'#/components/a','components':{'a':{'minimum':1,'exclusiveMinimum':true}}}            | 2      | 1
      {'$defs':{'unused':{'pattern':'(?<!a)b'}},'type':'null'}                                      | null   | 1
      {'patternProperties':{'^(?!a)':false}}                                                        | {'a':1} | {'b':1}
      {'pattern':'^\\\\p{Letter}$'}                                                                 | 'a'    | '1'
      """)
  void oldDraftsAndExtendedPatternsAreEnforced(String text, String valid, String invalid) {
    String schema = text.replaceAll("'D(\\d)'", "'http://json-schema.org/draft-0$1/schema#'");
    assertThat(violations(schema, valid)).isEmpty();
    assertThat(violations(schema, invalid)).isNotEmpty();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      'type':'string'
      'type':'string','enum':['a']
      'anyOf':[{'type':'string'},{'type':'array'}]
      'allOf':[{'$ref':'#/$defs/text'}]
      '$ref':'#/$defs/text'
      """)
  void aNullableSubschemaAcceptsNull(String members) {
    String schema = "{'items':{'nullable':true," + members + "},'$defs':{'text':{'type':'string'}}}";
    assertThat(violations(schema, "['a',null]")).isEmpty();
    assertThat(violations(schema, "[null,1]")).extracting(Violation::path).containsOnly("/1");
    assertThat(violations(schema.replace("true", "false"), "[null]")).isNotEmpty();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      'type':['string',null]              | 'a'                   | 1
      'required':[null,{}]                | {'null':1,'':1}       | {'':1}
      'dependentRequired':{'a':[null,[]]} | {'a':1,'null':1,'':1} | {'a':1,'':1}
      'pattern':null                      | 'null'                | 'a'
      'pattern':{},'type':'string'        | 'a'                   | 1
      'uniqueItems':'true'                | [1,2]                 | [1,1]
      'uniqueItems':'yes','type':'array'  | [1,1]                 | 1
      'minLength':1.5,'type':'string'     | 'a'                   | 1
      'nullable':'true','type':'string'   | 'a'                   | null
      '$id':{},'type':'string'            | 'a'                   | 1
      'type':'array','items':{'$ref':[]}  | [[]]                  | [1]
      """)
  void aKeywordThatTheMetaSchemaDoesNotReachMayHaveTheWrongType(String members, String valid, String invalid) {
    String schema = "{'anyOf':[{'$ref':'#/components/a'},{'type':'boolean'}],'components':{'a':{" + members + "}}}";
    assertThat(violations(schema, valid)).isEmpty();
    assertThat(violations(schema, invalid)).isNotEmpty();
  }

  @Test
  void anExponentBeyond32BitsExceedsALimit() {
    assertThat(violations("true", "1e99999999999")).singleElement().asString().contains("too long");
  }

  @Test
  void nullableNeverRejectsAValueThatMatchesWithoutIt() {
    String text = "{'type':'string','nullable':true}";
    for (String schema : List.of("{'oneOf':[" + text + ",{'type':'null'}]}", "{'not':" + text + "}")) {
      assertThat(violations(schema, "null")).isEmpty();
    }
  }

  @Test
  void aViolationHasAJsonPointerAndAShortMessage() {
    assertThat(violations("{'additionalProperties':{'items':{'minimum':100}}}", "{'a/b~':[100,1]}"))
        .containsExactly(new Violation("/a~1b~0/1", "must be at least 100"));
    assertThat(violations("{'not':{'title':'" + "x".repeat(5_000) + "'}}", "1"))
        .containsExactly(new Violation("", "does not satisfy the keyword 'not'"));
    assertThat(violations("{'items':{'type':'null'}}", "[1" + ",1".repeat(20_000) + "]")).hasSize(10);
    assertThat(violations("{'contains':{'type':'null'}}", "[1" + ",1".repeat(500) + "]")).singleElement().asString()
        .contains("contains");
  }

  @Test
  void theDataOfAStructuredCloudEventIsValidated() {
    Header event = new Header("content-type", "application/cloudevents+json; charset=utf-8".getBytes(UTF_8));
    assertThat(violations(ORDER, EVENT + "'data':{'amount':1}}", event)).isEmpty();
    assertThat(violations(ORDER, EVENT + "'data':{'amount':1}}")).isNotEmpty();
    assertThat(violations(ORDER, EVENT + "'amount':1,'data':{'amount':-1}}", event)).extracting(Violation::path)
        .containsExactly("/amount");
    assertThat(violations(ORDER, EVENT + "'data_base64':'eyJhbW91bnQiOjF9'}", event)).isEmpty();
    assertThat(violations(ORDER, EVENT + "'data_base64':'e30='}", event)).isNotEmpty();
    assertThat(violations(ORDER, EVENT + "'data_base64':{}}", event)).isNotEmpty();
    assertThat(violations(ORDER, EVENT + "'amount':1}", event)).isNotEmpty();
  }

  @Test
  void theTypeOfACloudEventDoesNotExemptAnotherValueFromValidation() {
    Header event = new Header("content-type", "application/cloudevents+json".getBytes(UTF_8));
    for (String value : List.of("{'amount':-1}", "{'amount':-1,'data':{'amount':1}}", "[]")) {
      assertThat(violations("{'properties':{'amount':{'minimum':0}}}", value, event)).singleElement().asString()
          .contains("specversion");
    }
  }

  @Test
  void theViolationNamesAByteOrderMark() {
    assertThat(violations(ORDER, "\uFEFF{'amount':1}")).singleElement().asString().contains("byte order mark");
  }

  @Test
  void documentsAreEqualIfTheirJsonValuesAre() {
    assertThat(CompiledSchema.areEqual(json("{'a':1,'b':[2]}"), json("{ 'b':[2.0],\n'a':1}"))).isTrue();
    assertThat(CompiledSchema.areEqual(json("{'a':1}"), json("{'a':'1'}"))).isFalse();
  }
}
