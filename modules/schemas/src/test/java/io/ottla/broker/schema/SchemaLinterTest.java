package io.ottla.broker.schema;

import static io.ottla.broker.schema.TestSchemas.json;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SchemaLinterTest {
  private static List<String> mistakes(String schema) {
    return CompiledSchema.of(json(schema)).mistakes();
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      {'schemaType':'JSON','schema':'{}'}                                   | schema registry
      {'openapi':'3.0.3','components':{'schemas':{'A':{'type':'object'}}}}  | #/components/schemas/NAME
      {'definitions':{'A':{'type':'object'}}}                               | #/definitions/NAME
      {'$defs':{'A':{'type':'object'}}}                                     | #/$defs/NAME
      {'id':7,'amount':5,'customer':{'type':'object'}}                      | sample value
      {'format':'email','title':'A','required':[]}                          | sample value
      {'properties':{'a':{'$ref':'#'},'b':true},'additionalProperties':true} | sample value
      """)
  void aDocumentThatAssertsNothingIsReported(String schema, String advice) {
    assertThat(mistakes(schema)).singleElement().asString().contains("accepts every JSON value", advice);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      {'type':'object','requried':['a']}                                    | Did you mean 'required'?
      {'properties':{'a':{'type':'string','minlength':1}}}                  | Did you mean 'minLength'?
      {'$schema':'http://json-schema.org/draft-07/schema#','type':'array','prefixItems':[true]} | Check $schema
      """)
  void aKeywordWithoutEffectIsReported(String schema, String advice) {
    assertThat(mistakes(schema)).singleElement().asString().contains("has no effect", advice);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"{}", "{'title':'Any'}", "true", "false", "{'additionalProperties':false}", "{'if':true,'then':false}",
          "{'$ref':'#/components/schemas/A','components':{'schemas':{'A':{'type':'object'}}}}",
          "{'properties':{'requried':{'items':{'minimum':0}}}}",
          "{'type':'string','nullable':true,'example':'a','format':'uuid','x-kind':1,'discriminator':{},'xml':{}}"})
  void anEffectiveOrEmptySchemaHasNoMistake(String schema) {
    assertThat(mistakes(schema)).isEmpty();
  }
}
