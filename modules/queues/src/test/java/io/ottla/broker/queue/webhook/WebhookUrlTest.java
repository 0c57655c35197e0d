package io.ottla.broker.queue.webhook;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class WebhookUrlTest {
  private static void assertRejected(String url, String reason) {
    assertThatThrownBy(() -> WebhookUrl.parse(url))
        .isInstanceOfSatisfying(OttlaException.class,
            e -> assertThat(e.code()).isEqualTo(ErrorCode.DESTINATION_NOT_ALLOWED))
        .hasMessageContainingAll(reason, "webhook.allowed.destinations").hasMessageNotContaining("token");
  }

  @ParameterizedTest
  @CsvSource(textBlock = """
      https://a.example,              true,  a.example,   443,  a.example,      /
      HTTP://my_app:8000/a%2Fb?c=d#e, false, my_app,      8000, my_app:8000,    /a%2Fb?c=d
      http://[fd00::1]:81?q,          false, fd00::1,     81,   [fd00::1]:81,   /?q
      http://10.0.0.1/é,              false, 10.0.0.1,    80,   10.0.0.1,       /%C3%A9
      http://1.2.example/,            false, 1.2.example, 80,   1.2.example,    /
      http://a.example#@b.example/,   false, a.example,   80,   a.example,      /
      """)
  void aUrlIsSplitIntoTheDestinationAndTheRequestTarget(String url, boolean secure, String host, int port,
      String authority, String target) {
    assertThat(WebhookUrl.parse(url)).isEqualTo(new WebhookUrl(secure, host, port, authority, target));
  }

  @ParameterizedTest
  @CsvSource(textBlock = """
      ftp://a.example/,               scheme
      file:///token,                  scheme
      //a.example/,                   scheme
      '',                             scheme
      https://user:token@a.example/,  user name
      https://a.example@b.example/,   user name
      https:a.example,                no valid host
      https:///token,                 no valid host
      https://%31%30.0.0.1/,          no valid host
      https://①⓪.0.0.1/,              no valid host
      https://[fe80::1%25eth0]/,      no valid host
      https://[cafe]/,                malformed
      https://a.example\\\\b.example/,  malformed
      https://a.example/a token,      malformed
      https://a.example:0/,           port
      https://a.example:65536/,       port
      """)
  void otherSchemesCredentialsAndInvalidHostsAreRejected(String url, String reason) {
    assertRejected(url, reason);
  }

  @Test
  void lineBreaksAndVeryLongUrlsAreRejected() {
    assertRejected("https://a.example/\r\nName:token", "malformed");
    assertRejected("https://a.example/" + "a".repeat(2048), "2048 characters");
  }

  @ParameterizedTest
  @ValueSource(strings = {"2130706433", "0x7f000001", "0X7F.0.0.1", "127.0.0.0x1", "0177.0.0.1", "012.0.0.1",
      "017700000001", "127.1", "127.0.1", "127.0.0.1.", "0"})
  void otherSpellingsOfAnIpv4AddressAreRejected(String host) {
    assertRejected("https://" + host + "/", "four decimal numbers");
  }
}
