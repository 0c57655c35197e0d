package io.ottla.broker.http.api.records.produce;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LenientJsonSplitterTest {
  /** In these bodies, a slash is a line feed. The expected parts start with their line. */
  @ParameterizedTest
  @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
      {'a':1}{'b':'}'}/ {/ 'c':/{}/}    | 1{'a':1} ~ 1{'b':'}'} ~ 2{/ 'c':/{}/}
      [1, 'a,\\'' ,[2,3],/{'b':NaN}]/[] | 11 ~ 1'a,\\'' ~ 1[2,3] ~ 2{'b':NaN}
      {'a':'cut/{'b':1}/{'c':2/{'d':3}  | 1{'a':'cut ~ 2{'b':1} ~ 3{'c':2 ~ 4{'d':3}
      took 42 ms/[42] done/{}           | 1took 42 ms ~ 2[42] done ~ 3{}
      [{},{'a':                         | 1{} ~ 1{'a':
      """)
  void aMalformedValueDoesNotTakeTheOthersWithIt(String body, String expected) {
    String text = body.replace('\'', '"').replace('/', '\n');
    List<String> parts = new ArrayList<>();
    LenientJsonSplitter.split(text.getBytes(UTF_8), (from, to, line) -> parts.add(line + text.substring(from, to)));

    assertThat(String.join(" ~ ", parts).replace('"', '\'').replace('\n', '/')).isEqualTo(expected);
  }

  @Test
  void everyByteButPunctuationIsInExactlyOnePart() {
    Random random = new Random(1);
    for (int i = 0; i < 5_000; i++) {
      byte[] body = new byte[random.nextInt(30)];
      for (int at = 0; at < body.length; at++) {
        body[at] = (byte) "{}[]\",:\\\n xx".charAt(random.nextInt(12));
      }
      StringBuilder parts = new StringBuilder();
      LenientJsonSplitter.split(body, (from, to, _) -> parts.append(new String(body, from, to - from, UTF_8)));

      String text = new String(body, UTF_8);
      assertThat(parts.toString().replaceAll("[\\s,\\[\\]}]", "")).as(text)
          .isEqualTo(text.replaceAll("[\\s,\\[\\]}]", ""));
    }
  }
}
