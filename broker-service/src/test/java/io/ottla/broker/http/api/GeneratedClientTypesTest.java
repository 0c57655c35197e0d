package io.ottla.broker.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.mock.web.MockHttpServletRequest;

/** The clients of OpenAPI Generator can read the media types that they request. */
class GeneratedClientTypesTest {
  @Test
  void theFirstTypeThatMentionsJsonIsJsonOrText() throws Exception {
    ApiServer.freshCluster();
    List<String> requestedByPython = ApiServer.document().operations().stream()
        .flatMap(operation -> operation.node().at("/responses/200/content").propertyStream().map(Map.Entry::getKey)
            .filter(type -> type.contains("json")).limit(1))
        .distinct().toList();
    assertThat(requestedByPython).contains(TailType.TEXT_LINES)
        .allMatch(type -> type.matches("text/.*|application/(.*[+])?json"));
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      text/plain; charset=utf-8; format=NDJSON                                             | NDJSON_AS_TEXT
      text/event-stream, text/plain;format=ndjson, application/x-ndjson, application/json  | NDJSON_AS_TEXT
      text/plain;format=ndjson;q=0.5, application/x-ndjson                                 | NDJSON
      text/plain;format=ndjson;q=0                                                         |
      text/plain, application/x-ndjson, */*                                                |
      """)
  void ndjsonAsTextMustBeNamedAndWinsATie(String accept, @Nullable TailType expected) {
    MockHttpServletRequest request = new MockHttpServletRequest("GET", "/topics/orders/records");
    request.addHeader("Accept", accept);
    assertThat(TailType.requestedBy(request)).isEqualTo(expected);
  }
}
