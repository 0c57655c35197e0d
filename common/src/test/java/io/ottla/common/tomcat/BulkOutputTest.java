package io.ottla.common.tomcat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.common.http.InternalHandler;
import io.ottla.common.http.InternalServer;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A body that goes to the socket on two ways arrives whole, in order, and counted. */
@Tag("tomcat")
class BulkOutputTest {
  private final Random random = new Random(1);
  private final ByteArrayOutputStream wire = new ByteArrayOutputStream();
  private boolean broken;

  /** Takes some of what it is offered, often nothing. */
  private final WritableByteChannel socket = new WritableByteChannel() {
    @Override
    public int write(ByteBuffer bytes) throws IOException {
      if (broken) {
        throw new IOException("as the socket says it");
      }
      byte[] taken = new byte[Math.clamp(random.nextInt(-3_000, 6_000), 0, bytes.remaining())];
      bytes.get(taken);
      wire.writeBytes(taken);
      return taken.length;
    }

    @Override
    public boolean isOpen() {
      return true;
    }

    @Override
    public void close() {
    }
  };

  private byte[] body(int size) {
    byte[] body = new byte[size];
    random.nextBytes(body);
    return body;
  }

  @Test
  void nothingOvertakesWhatTomcatStillHolds() throws IOException {
    byte[] body = body(500_000);
    OutputStream out = new BulkOutput(new BufferedOutputStream(wire), socket, _ -> {});
    for (int at = 0; at < body.length; at += 5_000) {
      out.write(body, at, 5_000);
    }
    out.flush();
    assertThat(wire.toByteArray()).isEqualTo(body);
  }

  @Test
  void aBrokenConnectionIsToldByTomcat() {
    broken = true;
    OutputStream tomcat = new OutputStream() {
      @Override
      public void write(int one) throws IOException {
        throw new IOException("as Tomcat says it");
      }
    };
    assertThatThrownBy(() -> new BulkOutput(tomcat, socket, _ -> {}).write(body(10))).hasMessage("as Tomcat says it");
  }

  /** Quotas are charged by the count. The bodies are larger than a socket's buffers, and share a connection. */
  @Test
  @Timeout(60)
  void eachAnswerOfAConnectionIsWholeAndCountedByItself() throws Exception {
    byte[] body = body(12_000_000);
    BlockingQueue<Long> counted = new LinkedBlockingQueue<>();
    InternalHandler handler = (request, response) -> {
      int size = Integer.parseInt(request.getQueryString());
      response.setContentLength(size);
      AnyHostProtocol.bulkOutput(request, response).write(body, 0, size);
      response.flushBuffer();
      counted.add(AnyHostProtocol.bytesWritten(request));
    };
    try (
        InternalServer server = InternalServer.start("127.0.0.1", 0).route("GET", "/x", handler).route("HEAD", "/x",
            handler);
        HttpClient client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
      for (int size : List.of(body.length, 10, 100_000)) {
        HttpRequest.Builder request = HttpRequest
            .newBuilder(URI.create("http://127.0.0.1:" + server.port() + "/x?" + size));
        byte[] received = client.send(request.build(), HttpResponse.BodyHandlers.ofByteArray()).body();
        assertThat(ByteBuffer.wrap(received)).isEqualTo(ByteBuffer.wrap(body, 0, size));
        assertThat(counted.take()).isEqualTo(size);
      }
      try (Socket plain = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
        plain.getOutputStream().write(
            "HEAD /x?100000 HTTP/1.1\r\nHost: a\r\nConnection: close\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        assertThat(new String(plain.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1))
            .contains("Content-Length: 100000").endsWith("\r\n\r\n");
      }
    }
  }
}
