package io.ottla.broker.http.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.common.error.OttlaException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BodyEncodingTest {
  private static final String TEXT = "{\"records\":[{\"value\":\"Größe: 5 €\"}]}";

  private static String read(byte[] body, @Nullable String contentType) throws IOException {
    return new String(BodyEncoding.utf8(body, contentType, InputStream::readAllBytes), StandardCharsets.UTF_8);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', nullValues = "-", value = {
      "UTF-8        | application/json",
      "UTF-8        | application/json; charset=us-ascii",
      "UTF-16LE     | application/json",
      "UTF-16BE     | application/json; charset=utf-16",
      "UTF-16LE     | application/json; charset=utf-16",
      "UTF-16       | application/json; charset=utf-8",
      "UTF-32LE     | application/json",
      "windows-1252 | application/json; Charset=\"Windows-1252\"",
      "ISO-8859-15  | application/json;x=y;charset=latin9"})
  void aBodyIsReadInTheEncodingItIsSavedIn(String encoding, String contentType) throws IOException {
    assertThat(read(TEXT.getBytes(Charset.forName(encoding)), contentType)).isEqualTo(TEXT);
    assertThat(read(("\uFEFF" + TEXT).getBytes(StandardCharsets.UTF_8), contentType)).isEqualTo(TEXT);
  }

  @Test
  void anUndeclaredEncodingIsRejectedWithTheLineAndTheRemedy() {
    byte[] body = TEXT.getBytes(Charset.forName("windows-1252"));
    assertThatThrownBy(() -> read(body, "application/json")).isInstanceOf(OttlaException.class)
        .hasMessageContainingAll("line 1 is not valid UTF-8", ";charset=");
  }

  @Test
  void aDeclarationThatIsWrongIsNotFollowed() {
    byte[] utf8 = TEXT.getBytes(StandardCharsets.UTF_8);
    assertThatThrownBy(() -> read(utf8, "application/json;charset=iso-8859-1"))
        .hasMessageContaining("UTF-8 as well as ISO-8859-1");
    assertThatThrownBy(() -> read(utf8, "application/json;charset=klingon"))
        .hasMessageContaining("'klingon'");
  }
}
