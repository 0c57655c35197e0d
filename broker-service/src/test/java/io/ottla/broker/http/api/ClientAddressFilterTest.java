package io.ottla.broker.http.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.common.config.ConfigException;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;

class ClientAddressFilterTest {
  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      10.1.2.3   | X-Forwarded-For: 198.51.100.7                                | 198.51.100.7
      127.0.0.1  | X-Forwarded-For: 198.51.100.7                                | 127.0.0.1
      11.0.0.1   | X-Forwarded-For: 198.51.100.7                                | 11.0.0.1
      10.1.2.3   | X-Forwarded-For: 192.0.2.1, 198.51.100.7                     | 198.51.100.7
      10.1.2.3   | X-Forwarded-For: 192.0.2.1 & X-Forwarded-For: 198.51.100.7   | 198.51.100.7
      10.1.2.3   | X-Forwarded-For: 192.0.2.1, 198.51.100.7:4711, 10.9.9.9      | 198.51.100.7
      10.1.2.3   | X-Forwarded-For: 192.0.2.1, unknown                          | 10.1.2.3
      10.1.2.3   | X-Forwarded-For: 192.0.2.1,                                  | 10.1.2.3
      10.1.2.3   | X-Forwarded-For: ::ffff:198.51.100.7                         | 198.51.100.7
      10.1.2.3   | Forwarded: for=192.0.2.1, For="[2001:db8::7]:80";proto=https | 2001:db8:0:0:0:0:0:7
      10.1.2.3   | Forwarded: for=192.0.2.1 & X-Forwarded-For: 198.51.100.7     | 198.51.100.7
      10.1.2.3   | Accept: text/plain                                           | 10.1.2.3
      fd00:0:0:0:0:0:0:1 | X-Forwarded-For: 198.51.100.7                        | 198.51.100.7
      a00:0:0:0:0:0:0:1  | X-Forwarded-For: 198.51.100.7                        | a00:0:0:0:0:0:0:1
      """)
  void theClientIsTheRightmostHopThatIsNotATrustedProxy(String peer, String headers, String client) throws Exception {
    MockHttpServletRequest request = new MockHttpServletRequest("GET", "/topics");
    request.setRemoteAddr(peer);
    for (String header : headers.split(" & ")) {
      String[] parts = header.split(": ", 2);
      request.addHeader(parts[0], parts[1]);
    }
    AtomicReference<String> seen = new AtomicReference<>();
    new ClientAddressFilter(ApiServer.config(Map.of("http.trusted.proxies", "10.0.0.0/8, fd00::1")).proxies().trusted())
        .doFilter(request, new MockHttpServletResponse(), (served, _) -> seen.set(served.getRemoteAddr()));
    assertThat(seen).hasValue(client);
  }

  @ParameterizedTest
  @ValueSource(strings = {"proxy.example", "10.0.0.0/33", "10.0.0", "10.0.0.0/", "*"})
  void aTrustedProxyMustBeAnAddressOrARange(String value) {
    assertThatThrownBy(() -> ApiServer.config(Map.of("http.trusted.proxies", value)))
        .isInstanceOf(ConfigException.class).hasMessageContainingAll("http.trusted.proxies", "10.0.0.0/8");
  }
}
