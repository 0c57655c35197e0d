package io.ottla.broker.http.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.github.luben.zstd.Zstd;
import com.github.luben.zstd.ZstdOutputStream;
import io.ottla.common.memory.HeldMemory;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.util.Arrays;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.mock.web.MockHttpServletRequest;

/** Compressed request bodies. A coding's name in these tests is its {@code Content-Encoding} and a variant. */
class ContentCodingTest {
  private static final String TEXT = "line\n".repeat(20_000);

  private final FakeCluster cluster = ApiServer.freshCluster();

  private static byte[] compress(String coding, String text) throws IOException {
    if (coding.equals("zstd one-shot")) {
      return Zstd.compress(text.getBytes(UTF_8));
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (Deflater deflater = new Deflater(6, coding.endsWith("raw")); OutputStream out = switch (coding) {
      case "gzip" -> new GZIPOutputStream(bytes);
      case "zstd" -> new ZstdOutputStream(bytes);
      case "zstd 8MiB" -> new ZstdOutputStream(bytes).setLong(23);
      case "zstd 16MiB" -> new ZstdOutputStream(bytes).setLong(24);
      default -> new DeflaterOutputStream(bytes, deflater);
    }) {
      out.write(text.getBytes(UTF_8));
      out.flush();
    }
    return bytes.toByteArray();
  }

  private static int post(String coding, byte[] body) throws Exception {
    return ApiServer.send(HttpRequest.newBuilder(ApiServer.uri("/topics/orders/records"))
        .header("Content-Encoding", coding.split(" ", -1)[0]).POST(BodyPublishers.ofByteArray(body)).build())
        .statusCode();
  }

  @ParameterizedTest
  @ValueSource(strings = {"deflate", "deflate raw", "zstd", "zstd one-shot", "zstd 8MiB"})
  void aBodyIsDecompressedWholeOrRejected(String coding) throws Exception {
    byte[] body = compress(coding, TEXT);

    assertThat(post(coding, compress(coding, "x".repeat(ApiServer.MAX_BODY_BYTES + 1)))).isEqualTo(413);
    assertThat(post(coding, Arrays.copyOf(body, body.length - 5))).as("truncated").isEqualTo(400);
    assertThat(post(coding, Arrays.copyOf(body, body.length + 9))).as("trailing bytes").isEqualTo(400);
    assertThat(post(coding, TEXT.getBytes(UTF_8))).as("not compressed").isEqualTo(400);
    assertThat(cluster.log).isEmpty();
    assertThat(post(coding, body)).isEqualTo(200);
    assertThat(cluster.log.getFirst().value()).asString(UTF_8).isEqualTo(TEXT);
  }

  @Test
  void zstdMayNotNeedALargerWindowThanHttpAllows() throws Exception {
    assertThat(post("zstd", compress("zstd 16MiB", TEXT))).isEqualTo(400);
  }

  @Test
  void aStreamOfRecordsMayBeCompressed() throws Exception {
    byte[] body = compress("zstd", "{\"value\":{\"type\":\"JSON\",\"data\":1}}".repeat(2));
    assertThat(stream("zstd", body)).doesNotContain("Content-Encoding");
    assertThat(stream("zstd", "not compressed".getBytes(UTF_8))).contains("does not match its Content-Encoding");
    assertThat(cluster.log).hasSize(2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"gzip", "deflate", "zstd"})
  void aTruncatedStreamEndsWithAnError(String coding) throws Exception {
    byte[] body = compress(coding, "{\"value\":{\"type\":\"JSON\",\"data\":1}}".repeat(2));
    for (int length : new int[] {3, body.length / 2, body.length - 2}) {
      assertThat(stream(coding, Arrays.copyOf(body, length)).lines().toList()).last().asString()
          .contains("\"error_code\":400", "truncated");
    }
  }

  private static String stream(String coding, byte[] body) throws Exception {
    return ApiServer.send(HttpRequest.newBuilder(ApiServer.uri("/v3/clusters/c1/topics/orders/records"))
        .header("Content-Type", "application/json").header("Content-Encoding", coding)
        .POST(BodyPublishers.ofInputStream(() -> new ByteArrayInputStream(body))).build()).body();
  }

  @ParameterizedTest
  @ValueSource(strings = {"gzip", "deflate", "zstd"})
  void quotasCountTheDecompressedSizeAndTheWindowIsReleased(String coding) throws Exception {
    MockHttpServletRequest request = new MockHttpServletRequest();
    request.addHeader("Content-Encoding", coding);
    request.setContent(compress(coding, TEXT));
    HeldMemory memory = HeldMemory.unlimited();

    try (InputStream body = BodyReader.open(request, memory)) {
      body.transferTo(OutputStream.nullOutputStream());
      assertThat(memory.bytes()).isEqualTo(coding.equals("zstd") ? 2 << 20 : 0);
    }

    assertThat(HttpTransport.of(request).requestBytes()).isEqualTo(TEXT.length());
    assertThat(memory.bytes()).isZero();
  }
}
