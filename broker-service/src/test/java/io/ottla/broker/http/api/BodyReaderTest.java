package io.ottla.broker.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryUse;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** How bodies travel: compressed, too large, refused while they are on their way, without memory for them. */
@Tag("tomcat")
class BodyReaderTest {
  private static final String JSON = "application/vnd.kafka.json.v2+json";
  private static final String ONE_RECORD = "{\"records\":[{\"value\":1}]}";

  private FakeCluster cluster = ApiServer.freshCluster();

  @BeforeEach
  void empty() {
    cluster = ApiServer.freshCluster();
  }

  @ParameterizedTest
  @ValueSource(strings = {"gzip", "GZIP", "x-gzip", "identity, gzip"})
  void aCompressedBodyIsInflated(String encoding) throws Exception {
    HttpResponse<String> answer = post(encoding, gzip(ONE_RECORD));

    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
    assertThat(cluster.produced.getFirst().records().getFirst().value()).asString().isEqualTo("1");
  }

  @ParameterizedTest
  @ValueSource(strings = {"br", "gzip, gzip", "zstd, gzip"})
  void anotherEncodingIsRefusedByName(String encoding) throws Exception {
    HttpResponse<String> answer = post(encoding, ONE_RECORD.getBytes(StandardCharsets.UTF_8));

    assertThat(answer.statusCode()).isEqualTo(415);
    assertThat(answer.body()).contains(encoding).contains("gzip").contains("\"outcome\":\"refused\"");
    assertThat(cluster.untouched()).isTrue();
  }

  @Test
  void whatIsLargerThanAllowedOnceItIsInflatedIsRefused() throws Exception {
    byte[] small = gzip("{\"records\":[{\"value\":\"" + "x".repeat(ApiServer.MAX_BODY_BYTES) + "\"}]}");

    assertThat(small).hasSizeLessThan(ApiServer.MAX_BODY_BYTES / 100);
    assertThat(post("gzip", small).statusCode()).isEqualTo(413);
    assertThat(cluster.untouched()).isTrue();
  }

  @Test
  void gzipThatBreaksOffOrIsNoneIsMalformed() throws Exception {
    byte[] whole = gzip(ONE_RECORD);

    assertThat(post("gzip", java.util.Arrays.copyOf(whole, whole.length - 9)).statusCode()).isEqualTo(400);
    assertThat(post("gzip", ONE_RECORD.getBytes(StandardCharsets.UTF_8)).statusCode()).isEqualTo(400);
    assertThat(cluster.untouched()).isTrue();
  }

  /** Far more than sockets and Tomcat take before somebody reads it. */
  @Test
  void aRefusalArrivesAlthoughAllOfALargeBodyIsSentFirst() throws IOException {
    int length = 24 * 1024 * 1024;
    try (Socket socket = connect()) {
      OutputStream out = socket.getOutputStream();
      out.write(head("Content-Length: " + length));
      for (int sent = 0; sent < length; sent += 1024 * 1024) {
        out.write(new byte[1024 * 1024]);
      }
      assertThat(statusLine(socket)).startsWith("HTTP/1.1 413");
    }
  }

  @Test
  void aRejectionArrivesAlthoughAllChunksOfALargeBodyAreSentFirst() throws IOException {
    byte[] chunk = ("100000\r\n" + "x".repeat(0x100000) + "\r\n").getBytes(StandardCharsets.US_ASCII);
    try (Socket socket = connect()) {
      OutputStream out = socket.getOutputStream();
      out.write(head("Transfer-Encoding: chunked"));
      for (int i = 0; i < 24; i++) {
        out.write(chunk);
      }
      out.write("0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
      assertThat(statusLine(socket)).startsWith("HTTP/1.1 413");
    }
  }

  @Test
  void whoeverAsksBeforeSendingALargeBodyHearsTheRefusalInsteadOfThePermission() throws IOException {
    try (Socket socket = connect()) {
      socket.getOutputStream().write(head("Content-Length: 24000000\r\nExpect: 100-continue"));
      assertThat(statusLine(socket)).startsWith("HTTP/1.1 413");
    }
    try (Socket socket = connect()) {
      socket.getOutputStream().write(head("Content-Length: " + ONE_RECORD.length() + "\r\nExpect: 100-continue"));
      assertThat(statusLine(socket)).startsWith("HTTP/1.1 100");
      socket.getOutputStream().write(ONE_RECORD.getBytes(StandardCharsets.US_ASCII));
      assertThat(statusLine(socket)).isEmpty();
      assertThat(statusLine(socket)).startsWith("HTTP/1.1 200");
    }
  }

  @Test
  void withoutMemoryRequestsAreRefusedAndOfOtherKindsStillServed() throws Exception {
    try (HeldMemory writes = ApiServer.memory().open(MemoryUse.PRODUCE)) {
      writes.holdAnyway(ApiServer.memory().limit());
      HttpResponse<String> refused = post("identity", ONE_RECORD.getBytes(StandardCharsets.UTF_8));

      assertThat(refused.statusCode()).isEqualTo(503);
      assertThat(refused.headers().firstValue("Retry-After")).hasValue("1");
      assertThat(refused.body()).contains("50302").contains("\"outcome\":\"refused\"");
      assertThat(cluster.untouched()).isTrue();
    }
    try (HeldMemory writes = ApiServer.memory().open(MemoryUse.PRODUCE)) {
      writes.hold(writes.available());
      assertThat(ApiServer.get("/topics").statusCode()).isEqualTo(200);
    }
    assertThat(post("identity", ONE_RECORD.getBytes(StandardCharsets.UTF_8)).statusCode()).isEqualTo(200);
  }

  @Test
  void probesAreAnsweredWithoutMemory() throws Exception {
    try (HeldMemory reads = ApiServer.memory().open(MemoryUse.READ)) {
      reads.holdAnyway(ApiServer.memory().limit());
      assertThat(ApiServer.get("/topics").statusCode()).isEqualTo(503);
      assertThat(ApiServer.get("/livez").statusCode()).isEqualTo(200);
      assertThat(ApiServer.get("/healthy").statusCode()).isEqualTo(200);
    }
  }

  @Test
  void aBodyMayBeSlowButNotForEver() {
    assertThat(MinimumDataRate.isTooSlow(1, 59)).isFalse();
    assertThat(MinimumDataRate.isTooSlow(1, 61)).isTrue();
    assertThat(MinimumDataRate.isTooSlow(32 * 1024 * 1024, 500)).isFalse();
    assertThat(MinimumDataRate.isTooSlow(32 * 1024 * 1024, 600)).isTrue();
  }

  private static HttpResponse<String> post(String encoding, byte[] body) throws IOException, InterruptedException {
    return ApiServer.send(HttpRequest.newBuilder(ApiServer.uri("/topics/orders")).header("Content-Type", JSON)
        .header("Content-Encoding", encoding).POST(BodyPublishers.ofByteArray(body)).build());
  }

  private static byte[] gzip(String text) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (GZIPOutputStream out = new GZIPOutputStream(bytes)) {
      out.write(text.getBytes(StandardCharsets.UTF_8));
    }
    return bytes.toByteArray();
  }

  private static Socket connect() throws IOException {
    Socket socket = new Socket(InetAddress.getLoopbackAddress(), ApiServer.port());
    socket.setSoTimeout(10_000);
    return socket;
  }

  private static byte[] head(String fields) {
    return ("POST /topics/orders HTTP/1.1\r\nHost: localhost\r\nContent-Type: " + JSON + "\r\n" + fields + "\r\n\r\n")
        .getBytes(StandardCharsets.US_ASCII);
  }

  private static String statusLine(Socket socket) throws IOException {
    StringBuilder line = new StringBuilder();
    for (int c = socket.getInputStream().read(); c >= 0 && c != '\n'; c = socket.getInputStream().read()) {
      line.append((char) c);
    }
    return line.toString().strip();
  }
}
