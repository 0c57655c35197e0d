package io.ottla.common.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What other nodes, or strangers, send that is no proper HTTP. */
@Tag("tomcat")
class InternalServerTest {
  @Test
  void aBodyWithTwoEndsIsRefusedAndNothingBehindItServed() throws Exception {
    AtomicInteger served = new AtomicInteger();
    try (InternalServer server = InternalServer.start("127.0.0.1", 0).route("POST", "/x", (_, response) -> {
      served.incrementAndGet();
      InternalExchange.reply(response, List.of());
    }); Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
      socket.setSoTimeout(10_000);
      String chunked = "POST /x HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n";
      socket.getOutputStream().write((chunked + "\r\n0\r\n\r\n" + chunked + "Content-Length: 5\r\n\r\n0\r\n\r\n"
          + chunked + "\r\n0\r\n\r\n").getBytes(StandardCharsets.US_ASCII));
      String answers = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      assertThat(answers).startsWith("HTTP/1.1 200").containsOnlyOnce("HTTP/1.1 400");
      assertThat(served).hasValue(1);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"Origin: null", "User-Agent: Mozilla/5.0 (X11) AppleWebKit/537.36"})
  void aWebPageCannotUseANodeWithoutSecrets(String header) throws Exception {
    try (InternalServer server = InternalServer.start("127.0.0.1", 0).route("POST", "/x",
        (request, response) -> InternalExchange.reply(response, List.of()));
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
      socket.setSoTimeout(10_000);
      socket.getOutputStream().write(("POST /x HTTP/1.1\r\nHost: a\r\n" + header + "\r\nConnection: close\r\n\r\n")
          .getBytes(StandardCharsets.US_ASCII));
      assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8)).startsWith("HTTP/1.1 401");
    }
  }
}
