package io.ottla.broker.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.mock.web.MockHttpServletRequest;

class AcceptTest {
  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      text/html;note="a,b", application/json;q=0.5                  | true
      text/html;note="a,b";q=0.1, application/json;q=0.5            | false
      image/png;note="a, text/html, b", application/json;q=0.5      | false
      image/png;note="a\\", text/html, b", application/json;q=0.5   | false
      image/png;note="a\\\\", text/html, application/json;q=0.5     | true
      image/png;note="unclosed, text/html                           | false
      ,, text/html ,                                                | true
      """)
  void onlyACommaOutsideQuotesEndsAnEntry(String header, boolean prefersPage) {
    MockHttpServletRequest request = new MockHttpServletRequest();
    request.addHeader("Accept", header);

    assertThat(Accept.prefersPage(request)).isEqualTo(prefersPage);
  }
}
