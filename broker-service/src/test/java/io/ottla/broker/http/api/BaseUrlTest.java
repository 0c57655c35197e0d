package io.ottla.broker.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.mock.web.MockHttpServletRequest;

class BaseUrlTest {
  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      Host: b:8082                                                         | http://b:8082
      Host: b                                                              | http://b
      Host: gate & X-Forwarded-Proto: https                                | https://gate
      Host: gate:8443 & X-Forwarded-Proto: HTTPS                           | https://gate:8443
      Host: gate & Forwarded: proto=https                                  | https://gate
      Host: gate & X-Forwarded-Proto: https & X-Forwarded-Port: 8443       | https://gate:8443
      Host: b:8082 & X-Forwarded-Proto: https & X-Forwarded-Port: 443      | https://b
      Host: b:8082 & X-Forwarded-Host: gate                                | http://gate
      Host: b:8082 & X-Forwarded-Host: gate, inner & X-Forwarded-Port: 81  | http://gate:81
      Host: b:8082 & X-Forwarded-Host: gate:82 & X-Forwarded-Port: 81      | http://gate:82
      Host: b:8082 & Forwarded: host="[2001:db8::1]:81"                    | http://[2001:db8::1]:81
      Host: b:8082 & Forwarded: host=gate & X-Forwarded-Proto: https       | https://gate
      Host: b:8082 & X-Forwarded-Prefix: /kafka/                           | http://b:8082/kafka
      Host: b:8082 & X-Forwarded-Prefix: /                                 | http://b:8082
      Host: b:8082 & X-Forwarded-Path: /a/b/topics                         | http://b:8082/a/b
      Host: b:8082 & X-Forwarded-Prefix: //other.example                   | http://b:8082
      Host: b:8082 & X-Forwarded-Prefix: /a>; rel="prev"                   | http://b:8082
      Host: b:8082 & X-Forwarded-Host: user@gate/x & X-Forwarded-Port: x   | http://b:8082
      Host: b:8082 & X-Forwarded-Proto: javascript                         | http://b:8082
      """)
  void eachForwardedPartCountsOnItsOwnAndMalformedOnesAreIgnored(String headers, String url) {
    MockHttpServletRequest request = new MockHttpServletRequest("GET", "/topics");
    for (String header : headers.split(" & ")) {
      String[] parts = header.split(": ", 2);
      request.addHeader(parts[0], parts[1]);
    }
    assertThat(BaseUrl.of(request).root()).isEqualTo(url);
  }

  @Test
  void anOverlongPrefixIsIgnored() {
    MockHttpServletRequest request = new MockHttpServletRequest("GET", "/topics");
    request.addHeader("X-Forwarded-Prefix", "/a".repeat(7_000));
    assertThat(BaseUrl.prefix(request)).isEmpty();
  }
}
