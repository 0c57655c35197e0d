package io.ottla.broker.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.config.NodeConfig;
import io.ottla.common.http.AllowedHosts;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.mock.web.MockHttpServletResponse;

class AllowedHostsFilterTest {
  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
                    | 127.0.0.1 | page.example      | Origin: http://page.example:8082                      | 403
                    | 127.0.0.1 | page.example      | User-Agent: Mozilla/5.0 (X11) AppleWebKit/537.36      | 403
                    | 127.0.0.1 | page.example      | User-Agent: Mozilla/5.0 (X11; rv:140.0) Gecko/2010    | 403
                    | ::1       | localhost.example | Sec-Fetch-Site: same-origin                           | 403
                    | 127.0.0.1 | page.example      | User-Agent: curl/8.0                                  | 200
                    | 127.0.0.1 | page.example      | User-Agent: Mozilla/5.0 (Windows NT) PowerShell/7.4   | 200
                    | 127.0.0.1 | page.example      | Sec-Fetch-Mode: cors                                  | 200
                    | 127.0.0.1 | LocalHost.        | Origin: http://localhost:8082                         | 200
                    | 127.0.0.1 | [::1]             | Origin: http://[::1]:8082                             | 200
                    | 127.0.0.1 | broker-1          | Origin: http://broker-1:8082                          | 200
                    | 127.0.0.1 | api.example       | Origin: https://shop.example                          | 200
                    | 10.0.0.5  | page.example      | Origin: http://page.example:8082                      | 403
                    | 10.0.0.5  | 10.0.0.5          | Origin: http://10.0.0.5:8082                          | 200
      kafka.example | 10.0.0.5  | page.example      | Origin: http://page.example:8082                      | 403
      kafka.example | 127.0.0.1 | kafka.example     | Origin: https://kafka.example                         | 200
      *.a.example   | 127.0.0.1 | x.a.example       | Origin: https://x.a.example                           | 200
      *.a.example   | 127.0.0.1 | xa.example        | Origin: https://xa.example                            | 403
      *             | 127.0.0.1 | page.example      | Origin: http://page.example:8082                      | 200
      """)
  void browsersMayUseOnlyAllowedHostNames(@Nullable String allowed, String localAddress, String host, String header,
      int status) throws Exception {
    MockHttpServletRequest request = new MockHttpServletRequest("GET", "/topics");
    request.setLocalAddr(localAddress);
    request.addHeader("Host", host + ":8082");
    request.addHeader(header.split(": ", 2)[0], header.split(": ", 2)[1]);
    MockHttpServletResponse response = new MockHttpServletResponse();
    NodeConfig config = ApiServer.config(Map.of("http.allowed.hosts", allowed == null ? "" : allowed,
        "advertised.listeners", "CLIENT://broker-1:8082"));
    new AllowedHostsFilter(new AllowedHosts(config),
        _ -> List.of("https://shop.example")).doFilter(request, response, (_, _) -> {});
    assertThat(response.getStatus()).isEqualTo(status);
  }
}
