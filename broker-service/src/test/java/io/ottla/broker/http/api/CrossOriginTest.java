package io.ottla.broker.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.config.Dialect;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What browsers are told about web pages from elsewhere. Only one of the listeners allows one. */
class CrossOriginTest {
  private static final String SHOP = "https://shop.example";

  @BeforeEach
  void fresh() {
    ApiServer.freshCluster();
  }

  @ParameterizedTest
  @CsvSource({"OPTIONS, STRIMZI, https://shop.example, 204, true", "GET, STRIMZI, https://shop.example, 200, true",
      "OPTIONS, STRIMZI, https://other.example, 403, false", "GET, STRIMZI, https://other.example, 403, false",
      "OPTIONS, STRIMZI, null, 403, false", "OPTIONS, CONFLUENT, https://shop.example, 405, false",
      "GET, CONFLUENT, https://shop.example, 200, false"})
  void onlyNamedPagesMayCall(String method, Dialect dialect, String origin, int status, boolean allowed)
      throws IOException {
    String answer = head(method, dialect, origin);
    assertThat(answer).startsWith("HTTP/1.1 " + status);
    if (allowed) {
      assertThat(answer).contains("Access-Control-Allow-Origin: " + SHOP + "\n");
    } else {
      assertThat(answer).doesNotContain("Access-Control-Allow");
    }
  }

  @Test
  void aPageMaySeeHowToReadOn() throws IOException {
    assertThat(
        head("GET", Dialect.STRIMZI, SHOP).lines().filter(line -> line.startsWith("Access-Control-Expose-Headers")))
        .singleElement().asString().contains("Link", " Start-Offset", "Next-Offset", "Next-Cursor");
  }

  @Test
  void aPageThatPointsItsOwnNameAtTheBrokerIsRejected() throws IOException {
    assertThat(head("GET", Dialect.CONFLUENT, "http://page.example", "page.example")).startsWith("HTTP/1.1 403");
  }

  private static String head(String method, Dialect dialect, String origin) throws IOException {
    return head(method, dialect, origin, URI.create(ApiServer.url(dialect)).getAuthority());
  }

  /** Java's own client sends no such headers. */
  private static String head(String method, Dialect dialect, String origin, String host) throws IOException {
    URI url = URI.create(ApiServer.url(dialect));
    try (Socket socket = new Socket(url.getHost(), url.getPort())) {
      socket.getOutputStream()
          .write((method + " /topics HTTP/1.1\r\nHost: " + host + "\r\nOrigin: " + origin
              + "\r\nAccess-Control-Request-Method: POST\r\nAccess-Control-Request-Headers: content-type\r\n"
              + "Connection: close\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
      StringBuilder head = new StringBuilder();
      var lines = new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
      for (String line = lines.readLine(); line != null && !line.isEmpty(); line = lines.readLine()) {
        head.append(line).append('\n');
      }
      return head.toString();
    }
  }
}
