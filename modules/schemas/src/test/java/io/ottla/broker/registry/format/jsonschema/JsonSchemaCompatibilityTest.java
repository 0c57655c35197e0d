package io.ottla.broker.registry.format.jsonschema;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.registry.format.Incompatibility;
import io.ottla.broker.registry.format.ParsedSchema;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JsonSchemaCompatibilityTest {
  private static List<Incompatibility> compare(String writer, String reader, boolean lenient) {
    return Schemas.parse(expand(reader)).canRead(Schemas.parse(expand(writer)), lenient);
  }

  private static String expand(String schema) {
    return schema.replace("INT", "{'type':'integer'}").replace("NUM", "{'type':'number'}")
        .replace("STR", "{'type':'string'}").replace("NULL", "{'type':'null'}").replace("OBJ", "'type':'object'")
        .replace("CLOSED", "'additionalProperties':false").replace("V4", Schemas.DRAFT_4)
        .replace("V2020", Schemas.DRAFT_2020);
  }

  private static List<String> rules(String writer, String reader) {
    return compare(writer, reader, false).stream().map(Incompatibility::rule).toList();
  }

  @ParameterizedTest(name = "{0} to {1}")
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      INT | NUM | TYPE_NARROWED
      STR | {'type':['string','null']} | TYPE_NARROWED
      STR | {'type':'string','nullable':true} | TYPE_NARROWED
      false | true | TYPE_NARROWED
      {'minimum':1} | {'minimum':0} | BOUND_TIGHTENED
      {'maximum':1} | {} | BOUND_TIGHTENED
      {'exclusiveMaximum':1} | {'maximum':1} | BOUND_TIGHTENED
      {V4,'minimum':1,'exclusiveMinimum':true} | {V4,'minimum':1} | BOUND_TIGHTENED
      {'maximum':9007199254740992} | {'maximum':9007199254740993} | BOUND_TIGHTENED
      {'minLength':2,'maxLength':3} | {'minLength':1,'maxLength':4} | BOUND_TIGHTENED
      {'minItems':2,'maxItems':3} | {'maxItems':4} | BOUND_TIGHTENED
      {'minProperties':2,'maxProperties':3} | {'minProperties':1} | BOUND_TIGHTENED
      {'multipleOf':0.3} | {'multipleOf':0.1} | MULTIPLE_OF_CHANGED
      {'pattern':'^a'} | {} | PATTERN_ADDED
      {'uniqueItems':true} | {'uniqueItems':false} | UNIQUE_ITEMS_ADDED
      {'required':['a','b']} | {'required':['a']} | REQUIRED_PROPERTY_ADDED
      {'dependencies':{'a':['b','c']}} | {'dependencies':{'a':['b']}} | REQUIRED_PROPERTY_ADDED
      {'dependencies':{'a':{'maxProperties':2}}} | {} | BOUND_TIGHTENED
      {'enum':['a',1.0]} | {'enum':[1,'b','a']} | ENUM_NARROWED
      {'const':{'a':1,'b':2}} | {'enum':[{'b':2,'a':1},2]} | ENUM_NARROWED
      {'enum':['ab']} | {'type':'string','pattern':'^a','maxLength':2} | ENUM_ADDED
      {'oneOf':[INT,STR]} | {'oneOf':[NULL,STR,INT]} | UNION_NARROWED
      {'anyOf':[INT,STR]} | {'anyOf':[STR,NUM]} | UNION_NARROWED
      STR | {'oneOf':[NULL,STR]} | TYPE_NARROWED
      {'anyOf':[{'minLength':3},{'pattern':'a'}]} | {'anyOf':[{'anyOf':[{'minLength':3},{'pattern':'a'}]},STR]} | UNION_NARROWED
      {'oneOf':[{'required':['a']},{'required':['b']}]} | {'anyOf':[{'required':['a']},{'required':['b']}]} | UNION_MADE_EXCLUSIVE
      {'allOf':[STR,{'maxLength':3}]} | {'allOf':[STR]} | BOUND_TIGHTENED
      {'allOf':[{'maximum':9},{'multipleOf':3}]} | {'anyOf':[{'maximum':9},{'multipleOf':3}]} | BOUND_TIGHTENED
      {CLOSED} | {CLOSED,'properties':{'a':INT}} | PROPERTY_REMOVED_FROM_CLOSED_OBJECT
      {'properties':{'a':INT}} | {} | PROPERTY_ADDED_TO_OPEN_OBJECT
      {CLOSED} | {'additionalProperties':true} | OBJECT_CLOSED
      {'properties':{'a':INT}} | {'properties':{'a':NUM}} | TYPE_NARROWED
      {'additionalProperties':INT} | {'additionalProperties':INT,'properties':{'a':NUM}} | TYPE_NARROWED
      {'additionalProperties':NUM,'properties':{'a':INT}} | {'additionalProperties':NUM} | TYPE_NARROWED
      {CLOSED,'patternProperties':{'^x':NUM},'properties':{'xa':INT}} | {CLOSED,'patternProperties':{'^x':NUM}} | TYPE_NARROWED
      {CLOSED,'patternProperties':{'^x':INT}} | {CLOSED,'patternProperties':{'^x':INT,'^y':STR}} | PROPERTY_REMOVED_FROM_CLOSED_OBJECT
      {'propertyNames':{'maxLength':3}} | {'propertyNames':{'maxLength':4}} | BOUND_TIGHTENED
      {'items':INT} | {'items':NUM} | TYPE_NARROWED
      {'items':[INT,STR]} | {'items':[INT]} | ITEM_ADDED_TO_OPEN_ARRAY
      {'items':[INT],'additionalItems':false} | {V2020,'prefixItems':[INT,STR],'items':false} | ITEM_REMOVED_FROM_CLOSED_ARRAY
      {'items':[INT],'additionalItems':false} | {'items':[INT]} | ARRAY_CLOSED
      {'items':[INT],'additionalItems':INT} | {'items':[INT,NUM],'additionalItems':INT} | TYPE_NARROWED
      {'contains':INT} | {'contains':NUM} | UNDECIDED
      {'not':NUM} | {'not':INT} | UNDECIDED
      {'if':STR,'then':{'maxLength':1}} | {'if':STR,'then':{'maxLength':2}} | BOUND_TIGHTENED
      {V2020,'unevaluatedProperties':false} | {V2020,'unevaluatedProperties':false,'properties':{'a':INT}} | PROPERTY_REMOVED_FROM_CLOSED_OBJECT
      {'properties':{'a':INT,'next':{'$ref':'#'}}} | {'properties':{'a':NUM,'next':{'$ref':'#'}}} | TYPE_NARROWED
      """)
  void aRelaxationIsCompatibleAndItsReverseIsNot(String narrow, String wide, String rule) {
    assertThat(compare(narrow, wide, false)).isEmpty();
    assertThat(rules(wide, narrow)).contains(rule);
  }

  @ParameterizedTest(name = "{0} and {1}")
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      {'type':'string','title':'a','format':'date'} | {'description':'b','default':'c','x-tag':1,'type':'string'}
      {'not':{'title':'a','pattern':'a'},'maxLength':1} | {'not':{'pattern':'a'},'allOf':[{'maxLength':1}]}
      {'type':['string','null']} | {'oneOf':[NULL,STR]}
      {'anyOf':[NULL,STR]} | {'oneOf':[NULL,STR]}
      {'enum':['a','b']} | {'oneOf':[{'const':'b'},{'const':'a'}]}
      {'type':'boolean'} | {'enum':[true,false]}
      {'type':'integer','exclusiveMinimum':0} | {'type':'integer','minimum':1}
      {'items':INT} | {'items':{'$ref':'#/definitions/a'},'definitions':{'a':INT}}
      {} | {'properties':{'a':{'description':'anything'}}}
      {'required':['a'],'properties':{'a':{'default':1}}} | {'properties':{'a':{'default':1}}}
      {'required':['a'],'properties':{'a':{'$ref':'#/$defs/a'}},'$defs':{'a':{'default':1}}} | {}
      """)
  void theseSchemasCanReadEachOther(String first, String second) {
    assertThat(compare(first, second, false)).isEmpty();
    assertThat(compare(second, first, false)).isEmpty();
  }

  @ParameterizedTest(name = "{0} to {1}")
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      {} | {'properties':{'a':INT}}
      {CLOSED,'properties':{'a':INT}} | {CLOSED}
      {'properties':{'a':INT}} | {CLOSED,'properties':{'a':INT}}
      {'items':[INT]} | {'items':[INT,STR]}
      {'items':{OBJ}} | {'items':{OBJ,'properties':{'a':INT}}}
      {'oneOf':[NULL,{OBJ}]} | {'oneOf':[NULL,{OBJ,'properties':{'a':INT}}]}
      """)
  void theLenientPolicyAllowsTheseChangesAndTheErrorNamesIt(String writer, String reader) {
    assertThat(compare(writer, reader, false).getFirst().describe()).contains("\"compatibilityPolicy\":\"LENIENT\"");
    assertThat(compare(writer, reader, true)).isEmpty();
  }

  @ParameterizedTest(name = "{0} to {1}")
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      {'pattern':'^a'} | {'pattern':'^b'} | PATTERN_CHANGED
      {} | {'properties':{'a':INT},'required':['a']} | REQUIRED_PROPERTY_ADDED
      {'required':['a']} | {'required':['a'],'properties':{'a':INT}} | PROPERTY_ADDED_TO_OPEN_OBJECT
      {'required':['a'],'properties':{'a':INT}} | {CLOSED} | PROPERTY_REMOVED_FROM_CLOSED_OBJECT
      {'properties':{'a':INT}} | {'properties':{'a':STR}} | TYPE_NARROWED
      {'additionalProperties':INT} | {'properties':{'a':STR}} | TYPE_NARROWED
      {'type':'array'} | {'items':INT} | TYPE_NARROWED
      {'oneOf':[{OBJ,'properties':{'a':INT}}]} | {'oneOf':[{OBJ,'properties':{'a':STR}}]} | TYPE_NARROWED
      {'not':{'properties':{'a':INT}}} | {'not':{'properties':{'b':INT}}} | UNDECIDED
      {'if':INT,'then':false} | {'if':STR,'then':false} | TYPE_NARROWED
      {V2020,'allOf':[{'properties':{'a':{}}}],'unevaluatedProperties':false} | {V2020,'allOf':[{}],'unevaluatedProperties':false} | UNDECIDED
      """)
  void theseChangesAreIncompatibleUnderBothPolicies(String writer, String reader, String rule) {
    assertThat(rules(writer, reader)).contains(rule);
    assertThat(compare(writer, reader, true)).extracting(Incompatibility::rule).contains(rule);
  }

  @Test
  void aChangeInAReferenceIsReportedAtItsLocation() {
    String order = "{'properties':{'total':{'$ref':'money.json'}}}";
    ParsedSchema writer = Schemas.parse(order, "money.json", "{'properties':{'a/b':{'maximum':9}}}");
    ParsedSchema reader = Schemas.parse(order, "money.json", "{'properties':{'a/b':{'maximum':8}}}");

    assertThat(reader.canRead(writer, false)).extracting(Incompatibility::path)
        .containsExactly("money.json#/properties/a~1b/maximum");
  }

  @Test
  void aResultThatRestsOnAFailedAssumptionIsNotReused() {
    // The first branch compares b while it assumes that a is compatible, and then fails because of a's property z.
    String definitions = "'definitions':{'a':{'properties':{'b':{'$ref':'#/definitions/b'},'z':%s}},"
        + "'b':{'properties':{'a':{'$ref':'#/definitions/a'}}}}}";
    String writer = "{'properties':{'p':{'properties':{'x':{'$ref':'#/definitions/a'}}},"
        + "'q':{'$ref':'#/definitions/b'}}," + definitions.formatted("NUM");
    String reader = "{'properties':{'p':{'anyOf':[{'properties':{'x':{'$ref':'#/definitions/a'}}},{}]},"
        + "'q':{'$ref':'#/definitions/b'}}," + definitions.formatted("INT");

    assertThat(rules(writer, reader)).containsExactly("TYPE_NARROWED");
  }

  @Tag("schemas")
  @Test
  void aUnionOfAThousandTaggedEventsMayGainButNotLoseOne() {
    String fewer = events(IntStream.range(0, 1_000));
    String more = events(IntStream.rangeClosed(0, 1_000));

    assertThat(rules(fewer, more)).isEmpty();
    assertThat(compare(more, fewer, true)).extracting(Incompatibility::rule).containsExactly("UNION_NARROWED");
  }

  private static String events(IntStream tags) {
    return tags.mapToObj(tag -> "{OBJ,'required':['type'],'properties':{'id':STR,'type':{'const':" + tag + "}}}")
        .collect(Collectors.joining(",", "{'oneOf':[", "]}"));
  }

  @Test
  void sharedDefinitionsAreComparedOnce() {
    String level = "{'properties':{'a':NEXT,'b':NEXT}}";

    assertThat(rules(chain(level, 100, "INT"), chain(level, 100, "NUM"))).isEmpty();
    assertThat(rules(chain(level, 100, "NUM"), chain(level, 100, "INT"))).containsExactly("TYPE_NARROWED");
  }

  @Tag("schemas")
  @Test
  void anExponentialOrVeryDeepComparisonEndsAtItsLimit() {
    String doubling = "{'anyOf':[NEXT,NEXT]}";
    String deep = "{'items':NEXT}";

    assertThat(rules(chain(doubling, 60, "NUM"), chain(doubling, 60, "INT"))).containsExactly("TOO_COMPLEX");
    assertThat(rules(chain(deep, 5_000, "NUM"), chain(deep, 5_000, "INT"))).containsExactly("TOO_COMPLEX");
    assertThat(rules(chain(deep, 5_000, "{'title':'a'}"), chain(deep, 5_000, "{'title':'b'}"))).isEmpty();
  }

  private static String chain(String level, int length, String last) {
    return IntStream.range(0, length)
        .mapToObj(i -> "'d" + i + "':" + level.replace("NEXT", "{'$ref':'#/$defs/d" + (i + 1) + "'}"))
        .collect(Collectors.joining(",", "{'$ref':'#/$defs/d0','$defs':{", ",'d" + length + "':" + last + "}}"));
  }
}
