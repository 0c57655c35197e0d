package io.ottla.broker.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clients that never come to the end of a request's head. */
@Tag("tomcat")
@Tag("always")
class SlowHeadTest {
  private static final int CONNECTIONS = 100;
  private static final int HEAD_MS = 1_000;
  /** Each takes a tenth of a second at least. */
  private static final int MAX_ROUNDS = 200;

  @Test
  void whoSendsHeadersByteByByteIsSentAwayAndHoldsUpNobody() throws Exception {
    List<Socket> open = new ArrayList<>();
    ApiServer.protocol().setHeadTimeout(HEAD_MS);
    try {
      for (int i = 0; i < CONNECTIONS; i++) {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), ApiServer.port());
        socket.setSoTimeout(1);
        socket.getOutputStream().write("GET /topics HTTP/1.1\r\nX-Long: ".getBytes(StandardCharsets.US_ASCII));
        open.add(socket);
      }
      for (int round = 0; round < MAX_ROUNDS && !open.isEmpty(); round++) {
        assertThat(ApiServer.get("/topics").statusCode()).isEqualTo(200);
        open.removeIf(SlowHeadTest::isClosedAfterAnotherByte);
      }
      assertThat(open).isEmpty();
    } finally {
      ApiServer.protocol().setHeadTimeout(10 * HEAD_MS);
      for (Socket socket : open) {
        socket.close();
      }
    }
  }

  private static boolean isClosedAfterAnotherByte(Socket socket) {
    try {
      socket.getOutputStream().write('x');
      return socket.getInputStream().read() < 0;
    } catch (SocketTimeoutException e) {
      return false;
    } catch (IOException e) {
      return true;
    }
  }
}
