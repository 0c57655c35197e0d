package io.ottla.formats.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.core.JsonParser;

class FieldPathTest {
  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      a.b   | {'a':{'b':1}}               | 1
      a.b   | {'a.b':1}                   | 1
      a.b   | {'a.b':1,'a':{'b':2}}       | 2
      a.b   | {'a':{'b':2},'a.b':1}       | 2
      a.b   | {'a':{'b':null},'a.b':1}    | no key
      a.b   | {'a':[{'b':2}],'a.b':1}     | 1
      a.b.c | {'a':{'b.c':{'z':1}}}       | {'z':1}
      a.b.c | {'a.b':{'c':1}}             | 1
      a     | {'a':1,'a':2}               | 2
      a.b   | {'a.bc':1,'a.':{'b':2},'':3} | no field
      ab    | {'a':{'':1}}                | no field
      """)
  void aDotSeparatesNamesOrIsPartOfAName(String path, String value, String expected) throws IOException {
    try (JsonParser json = JsonDefaults.mapper().build().createParser(value.replace('\'', '"').getBytes(UTF_8))) {
      json.nextToken();
      FieldPath.Match match = new FieldPath(path).find(json, JsonKey::read);

      assertThat(match == null ? "no field" : match.key() == null ? "no key" : new String(match.key(), UTF_8))
          .isEqualTo(expected.replace('\'', '"'));
      assertThat(json.nextToken()).isNull();
    }
  }
}
