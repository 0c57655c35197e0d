package io.ottla.broker.schema;

import static io.ottla.broker.schema.TestSchemas.EVENT;
import static io.ottla.broker.schema.TestSchemas.events;
import static io.ottla.broker.schema.TestSchemas.json;
import static io.ottla.broker.schema.TestSchemas.topic;
import static io.ottla.broker.schema.TestSchemas.violations;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.TopicImage;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
class UnionKeywordTest {
  @ParameterizedTest
  @ValueSource(strings = {"oneOf", "anyOf"})
  void aLargeRequestOfTaggedEventsIsValid(String keyword) {
    TopicImage topic = topic(events(keyword, 40));
    SchemaValidator.Session session = SchemaValidator.withoutMetrics().open(HeldMemory.unlimited());
    for (int i = 0; i < 1_000; i++) {
      assertThat(session.violations(topic, UTF_8.encode(EVENT), List.of())).isEmpty();
    }
  }

  /** In each branch, the recursive property precedes whatever tells the branches apart. N is the branch's number. */
  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      oneOf | 'type':{'const':'tN'}}                          | 'type':'t8'
      anyOf | 'type':{'enum':['tN','uN']}}                    | 'type':'u8'
      oneOf | 'type':{'anyOf':[{'const':N},{'const':1N}]}}    | 'type':8.0
      oneOf | 'head':{'properties':{'type':{'const':N}}}}     | 'head':{'type':8}
      oneOf | 'v':{'const':1}},'allOf':[{'$ref':'#/$defs/base'},{'properties':{'type':{'const':N}}}] | 'v':1,'type':8
      anyOf | 'kN':true},'required':['kN']                    | 'k8':1
      """)
  void aRecursiveUnionTakesLinearTime(String keyword, String tag, String member) {
    String branches = IntStream.range(0, 9).mapToObj(i -> "{'$ref':'#/$defs/n" + i + "'}")
        .collect(Collectors.joining(","));
    String schema = IntStream.range(0, 9)
        .mapToObj(i -> "'n" + i + "':{'type':'object','properties':{'child':{'$ref':'#'}," + tag.replace("N", "" + i))
        .collect(Collectors.joining("},", "{'" + keyword + "':[" + branches + ",{'type':'null'}],'$defs':{",
            "},'base':{'properties':{'type':{'enum':[0,1,2,3,4,5,6,7,8]}}}}}"));
    String start = ("{" + member + ",'child':").repeat(50);
    assertThat(violations(schema, start + "null" + "}".repeat(50))).isEmpty();
    assertThat(violations(schema, start + "1" + "}".repeat(50)))
        .containsExactly(new Violation("/child".repeat(50), "number found, null or object expected"));
  }

  @Test
  void aLongArrayOfAnEnumerationThatIsWrittenAsAUnionIsValid() {
    String schema = IntStream.range(0, 500).mapToObj(i -> "{'const':'c" + i + "'}")
        .collect(Collectors.joining(",", "{'items':{'anyOf':[", "]}}"));
    assertThat(violations(schema, "['c499'" + ",'c499'".repeat(2_000) + "]")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"oneOf", "anyOf"})
  void theErrorsAreThoseOfTheBranchWithTheValuesTag(String keyword) {
    String schema = events(keyword, 12);
    assertThat(violations(schema, EVENT.replace("1.5", "'x'")))
        .containsExactly(new Violation("/amount", "string found, number expected"));
    assertThat(violations(schema, EVENT.replace(json("'type':'e11',"), "")))
        .containsExactly(new Violation("", "required property 'type' not found"));
    assertThat(violations(events(keyword, 2), EVENT))
        .containsExactly(new Violation("/type", json("must be one of ['e0','e1']")));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      'oneOf':[{'properties':{'t':{'const':1}}},{'properties':{'t':{'const':2}}}]       | {'t':1}      | {}
      'oneOf':[{'properties':{'t':{'const':1}}},{'properties':{'t':{'const':2}}},true]  | {'t':3}      | {'t':1}
      'oneOf':[{'properties':{'t':{'const':1}}},{'properties':{'t':{'enum':[1,[2]]}}}]  | {'t':[2]}    | {'t':1}
      'anyOf':[{'required':['a']},{'required':['b']}]                                   | 1            | {}
      'anyOf':[{'type':'integer'},{'type':['null','array']}]                            | 1.0          | 1.5
      'anyOf':[{'const':1,'nullable':true},{'const':2}]                                 | null         | 3
      'anyOf':[{'anyOf':[{'const':1},{'type':'string'}]},{'const':2},{'const':3}]       | 'a'          | 4
      'anyOf':[{'properties':{'a':true}},{'properties':{'b':true}}],'unevaluatedProperties':false | {'a':1,'b':1} | {'c':1}
      '$schema':'http://json-schema.org/draft-04/schema#','anyOf':[{'const':1,'minimum':0},{'enum':[2]}] | 3 | -1
      '$schema':'http://json-schema.org/draft-07/schema#','anyOf':[{'$ref':'#/x','type':'null'}],'x':{'minimum':0} | 3 | -1
      """)
  void theSelectionNeverChangesTheResult(String members, String valid, String invalid) {
    assertThat(violations("{" + members + "}", valid)).isEmpty();
    assertThat(violations("{" + members + "}", invalid)).isNotEmpty();
  }

  @Test
  void aSchemaBeyondTheLimitsOfTheAnalysisIsStillEnforced() {
    String values = IntStream.range(0, 4_000).mapToObj(Integer::toString).collect(Collectors.joining(","));
    String schema = "{'anyOf':[" + "{'anyOf':[{'$ref':'#/e'}]},".repeat(100) + "{'const':'a'}],'e':{'enum':[" + values
        + "]}}";
    assertThat(violations(schema, "'a'")).isEmpty();
    assertThat(violations(schema, "'b'")).isNotEmpty();
  }
}
