package io.ottla.broker.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.config.Dialect;
import io.ottla.formats.json.JsonDefaults;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** Only the listener {@code STRIMZI} has an allowed origin, {@code https://shop.example}. */
class CrossSiteTest {
  private static final String FIREFOX = "User-Agent=Mozilla/5.0 Gecko/20100101 Firefox/140.0";
  private static final String BROWSER = FIREFOX + "; Accept-Language=en";

  @BeforeEach
  void fresh() {
    ApiServer.freshCluster();
  }

  /** @param headers {@code name=value} pairs between semicolons, in which {@code OWN} is the listener's origin */
  private static HttpResponse<String> send(Dialect dialect, String method, String path, String headers)
      throws Exception {
    String own = ApiServer.url(dialect);
    HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(own + path)).method(method,
        HttpRequest.BodyPublishers.noBody());
    for (String header : headers.replace("FIREFOX", FIREFOX).replace("BROWSER", BROWSER).replace("OWN", own).split("; ",
        -1)) {
      request.headers(header.split("=", 2));
    }
    return ApiServer.send(request.build());
  }

  @Test
  void everyDocumentedChangeIsRejectedForAForeignPage() throws Exception {
    JsonNode paths = JsonDefaults.mapper().build().readTree(ApiServer.get("/openapi", "*/*").body()).path("paths");
    List<String> checked = new ArrayList<>();
    for (Map.Entry<String, JsonNode> path : paths.properties()) {
      for (String method : List.of("post", "put", "patch", "delete")) {
        if (path.getValue().has(method)) {
          HttpResponse<String> response = send(Dialect.CONFLUENT, method.toUpperCase(Locale.ROOT),
              path.getKey().replaceAll("\\{\\w+}", "0"), "Origin=https://other.example");
          assertThat(response.body()).as("%s %s", method, path.getKey()).contains("40301", "http.cors.allowed.origins");
          assertThat(response.statusCode()).isEqualTo(403);
          checked.add(path.getKey());
        }
      }
    }
    assertThat(checked).contains("/topics/{topic}").anyMatch(path -> path.endsWith("/decommission"));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      CONFLUENT | Accept=*/*                                                                      | false
      CONFLUENT | Sec-Fetch-Mode=cors                                                             | false
      CONFLUENT | User-Agent=Mozilla/5.0 (Windows NT 10.0) PowerShell/7.5.0; Accept-Language=en   | false
      CONFLUENT | FIREFOX                                                                         | false
      CONFLUENT | FIREFOX; Accept-Language=*; Sec-Fetch-Mode=cors                                 | false
      CONFLUENT | BROWSER; Origin=OWN                                                             | false
      CONFLUENT | BROWSER; Sec-Fetch-Site=none                                                    | false
      CONFLUENT | BROWSER; Referer=OWN/swagger-ui/index.html                                      | false
      CONFLUENT | Origin=https://proxy.example; Sec-Fetch-Site=same-origin                        | false
      CONFLUENT | Origin=http://proxy.example:81; X-Forwarded-Host=proxy.example:81               | false
      CONFLUENT | BROWSER; Referer=http://proxy.example/logs/; X-Forwarded-Host=proxy.example     | false
      STRIMZI   | Origin=https://shop.example; Sec-Fetch-Site=cross-site                          | false
      STRIMZI   | Origin=OWN                                                                      | false
      STRIMZI   | Origin=https://other.example                                                    | true
      CONFLUENT | Origin=https://shop.example                                                     | true
      CONFLUENT | Origin=null                                                                     | true
      CONFLUENT | Origin=http://127.0.0.1:1; Sec-Fetch-Site=same-site                             | true
      CONFLUENT | Sec-Fetch-Site=same-site                                                        | true
      CONFLUENT | Sec-Fetch-Site=cross-site; Sec-Fetch-Mode=navigate                              | true
      """)
  void writesPollsAndGroupTailsFollowOneRule(Dialect dialect, String headers, boolean rejected) throws Exception {
    for (String request : List.of("POST /topics/orders", "POST /topics/orders/records",
        "GET /consumers/g/instances/c/records", "GET /consumers/g/instances/c/%72ecords/", "GET /%63onsumers/g/records",
        "GET /consumers/g/records;a=b")) {
      String[] parts = request.split(" ", 2);
      assertThat(send(dialect, parts[0], parts[1], headers).statusCode() == 403).as(request).isEqualTo(rejected);
    }
  }

  @ParameterizedTest
  @CsvSource({"BROWSER, 403", "FIREFOX; Accept-Language=, 403", "BROWSER; Referer=http://other.example/, 403",
      "BROWSER; X-Ottla-Csrf=none, 404"})
  void aBrowsersPollOverPlainHttpMustShowItsPage(String headers, int status) throws Exception {
    assertThat(send(Dialect.CONFLUENT, "GET", "/consumers/g/instances/c/records", headers).statusCode())
        .isEqualTo(status);
  }

  @Test
  void aLinkFromAForeignPageMayRead() throws Exception {
    assertThat(send(Dialect.CONFLUENT, "GET", "/topics", "BROWSER; Sec-Fetch-Site=cross-site").statusCode())
        .isEqualTo(200);
  }
}
