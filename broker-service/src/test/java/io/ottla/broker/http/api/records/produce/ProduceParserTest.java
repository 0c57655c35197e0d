package io.ottla.broker.http.api.records.produce;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.catalog.FixedView;
import io.ottla.broker.http.api.EmbeddedFormat;
import io.ottla.broker.records.produce.ProducerRecord;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.formats.json.JsonKey;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The parser decodes keys and values in place while it continues through the body. Each must decode as it would in
 * isolation, and must not corrupt the adjacent data.
 */
final class ProduceParserTest {
  static final RecordDelays DELAYS = new RecordDelays(new FixedView(1, 1, MetadataImage.EMPTY), "t");

  private static final String[][] CHARACTERS = {{"a", "a"}, {" ", " "}, {"é", "é"}, {"😀", "😀"}, {"\\u00e9", "é"},
      {"\\\"", "\""}, {"\\\\", "\\"}, {"\\n", "\n"}, {"}", "}"}, {"]", "]"}, {",", ","}, {"\\/", "/"},
      {"\u007f", "\u007f"}};
  private final Random random = new Random(1);

  /** A key or value as the client sends it, and as the broker must store it. */
  private record Sample(String sent, byte @Nullable [] stored) {}

  private static List<ProducerRecord> parse(String body, EmbeddedFormat format) {
    return ProduceParser.parse(body.getBytes(UTF_8), new EnvelopeFormat(format, null), false, null, true, 1_000,
        DELAYS, HeldMemory.unlimited());
  }

  @ParameterizedTest
  @EnumSource(names = {"JSON", "TEXT", "BINARY"})
  void randomBodiesAreParsedIntoTheirOriginalRecords(EmbeddedFormat format) throws IOException {
    for (int run = 0; run < 2_000; run++) {
      List<Sample> keys = new ArrayList<>();
      List<Sample> values = new ArrayList<>();
      StringJoiner body = new StringJoiner(",", "{\"records\":[", "]}");
      for (int i = random.nextInt(4); i >= 0; i--) {
        keys.add(sample(format, true));
        values.add(sample(format, false));
        String key = blank() + "\"key\"" + blank() + ":" + blank() + keys.getLast().sent() + blank();
        String value = blank() + "\"value\"" + blank() + ":" + blank() + values.getLast().sent() + blank();
        body.add("{" + (random.nextBoolean() ? key + "," + value : value + "," + key) + "}");
      }
      List<ProducerRecord> records = parse(body.toString(), format);
      assertThat(records).hasSameSizeAs(keys);
      for (int i = 0; i < records.size(); i++) {
        assertThat(records.get(i).key()).as("key of %s", body).isEqualTo(keys.get(i).stored());
        assertThat(records.get(i).value()).as("value of %s", body).isEqualTo(values.get(i).stored());
      }
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"A", "A===", "====", "AA=A", "=AAA", "AA==AAAA", "AAA-", "AA A", "AAé", "AAA\\u0141", "AA="})
  void invalidBase64IsRejected(String digits) {
    assertThatThrownBy(() -> parse("{\"records\":[{\"value\":\"" + digits + "\"}]}", EmbeddedFormat.BINARY))
        .isInstanceOf(OttlaException.class).hasMessageContaining("not a base64 string");
  }

  private String blank() {
    return List.of("", "", " ", "\r\n\t").get(random.nextInt(4));
  }

  private Sample sample(EmbeddedFormat format, boolean key) throws IOException {
    if (random.nextInt(8) == 0) {
      return new Sample("null", null);
    }
    if (format == EmbeddedFormat.BINARY) {
      byte[] bytes = new byte[random.nextInt(20)];
      random.nextBytes(bytes);
      String digits = (random.nextInt(4) == 0 ? Base64.getEncoder().withoutPadding() : Base64.getEncoder())
          .encodeToString(bytes);
      return new Sample('"' + (random.nextInt(4) == 0 ? digits.replace("/", "\\/") : digits) + '"', bytes);
    }
    if (format == EmbeddedFormat.TEXT) {
      return text();
    }
    StringBuilder sent = new StringBuilder();
    StringBuilder compact = new StringBuilder();
    for (String token : json(2)) {
      sent.append(token).append(blank());
      compact.append(token);
    }
    byte[] stored = compact.toString().getBytes(UTF_8);
    return new Sample(sent.toString(), key ? JsonKey.of(stored) : stored);
  }

  private Sample text() {
    StringBuilder sent = new StringBuilder("\"");
    StringBuilder meant = new StringBuilder();
    for (int i = random.nextInt(6); i > 0; i--) {
      String[] character = CHARACTERS[random.nextInt(CHARACTERS.length)];
      sent.append(character[0]);
      meant.append(character[1]);
    }
    return new Sample(sent.append('"').toString(), meant.toString().getBytes(UTF_8));
  }

  /** Returns the tokens of a JSON value. */
  private List<String> json(int depth) {
    int kind = random.nextInt(depth == 0 ? 2 : 4);
    if (kind < 2) {
      return List.of(kind == 0 ? text().sent() : List.of("7", "-1.50", "1e5", "true", "false").get(random.nextInt(5)));
    }
    List<String> tokens = new ArrayList<>(List.of(kind == 2 ? "[" : "{"));
    for (int left = random.nextInt(3); left > 0; left--) {
      tokens.addAll(kind == 2 ? List.of() : List.of("\"n" + left + "\"", ":"));
      tokens.addAll(json(depth - 1));
      tokens.addAll(left > 1 ? List.of(",") : List.of());
    }
    tokens.add(kind == 2 ? "]" : "}");
    return tokens;
  }
}
