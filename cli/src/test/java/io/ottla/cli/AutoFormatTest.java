package io.ottla.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cli.client.AutoFormat;
import java.io.IOException;
import java.util.Base64;
import org.junit.jupiter.api.Test;

class AutoFormatTest {
  private static String storedKey(String json) throws IOException {
    String line = "{\"key\":" + json + ",\"value\":1}";
    return new String(Base64.getDecoder().decode(AutoFormat.event(line.getBytes(UTF_8)).path("key").asString()), UTF_8);
  }

  @Test
  void aStringKeyLosesOnlyTheEscapesThatATailHasAdded() throws IOException {
    assertThat(storedKey("\"a\\u2028b\"")).isEqualTo("\"a\u2028b\"");
    assertThat(storedKey("\"Zo\\u00eb\"")).isEqualTo("\"Zo\\u00eb\"");
    assertThat(storedKey("[\"a\\u2028b\"]")).isEqualTo("[\"a\\u2028b\"]");
  }
}
