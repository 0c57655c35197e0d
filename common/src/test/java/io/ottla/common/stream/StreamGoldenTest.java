package io.ottla.common.stream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.http.CertifiedNode;
import io.ottla.common.http.PeerResponse;
import io.ottla.common.wire.ErrorReply;
import io.ottla.common.wire.replica.ReplicaCalls;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Released builds send and expect these bytes on the stream between brokers. Do not change them. */
class StreamGoldenTest {
  private static final long ID = 0x0102030405060708L;

  @Test
  void theUpgradeHasItsReleasedNames() {
    assertThat(List.of(StreamServer.PATH, StreamServer.PROTOCOL, StreamServer.HEADERS, StreamServer.BINARY))
        .containsExactly("/replica/v1/stream", "ottla-stream", "Stream-Headers", "binary");
  }

  @Test
  void aLargeRequestIsSplitIntoItsReleasedFrames() throws IOException {
    String first = "a".repeat(16_384);
    assertFrames(ReplicaCalls.APPEND, first + "end",
        frame("00004000 00004003 0102030405060708 02", first) + frame("00000003 00004003 0102030405060708 02", "end"));
  }

  @Test
  void aResponseHasItsReleasedFrame() throws IOException {
    Response response = respond(call -> call.respond(UTF_8.encode("true")));
    assertFrames(response.kind(), response.body(), frame("00000004 00000004 0102030405060708 00", "true"));
  }

  @Test
  void aRejectionHasItsReleasedFrame() throws IOException {
    String json = "{\"code\":\"BUSY\",\"message\":\"reason\",\"leader\":null}";
    Response response = respond(call -> call.reject(ErrorCode.BUSY, "reason"));
    assertFrames(response.kind(), response.body(), frame("00000030 00000030 0102030405060708 01", json));
    assertThat(new PeerResponse(500, json.getBytes(UTF_8)).error())
        .isEqualTo(new ErrorReply(ErrorCode.BUSY, "reason", null));
  }

  private record Response(int kind, String body) {}

  private static Response respond(Consumer<ServedCall> handler) {
    List<Response> sent = new ArrayList<>();
    handler.accept(new ServedCall(new CertifiedNode(List.of(), _ -> {}), (_, _) -> {},
        (kind, _, body) -> sent.add(new Response(kind, UTF_8.decode(body[0]).toString())), () -> {}));
    return sent.getFirst();
  }

  private static String frame(String hexHeader, String part) {
    return hexHeader.replace(" ", "") + HexFormat.of().formatHex(part.getBytes(UTF_8));
  }

  private static void assertFrames(int sentKind, String sentBody, String hexFrames) throws IOException {
    SendQueue queue = new SendQueue(1 << 20);
    queue.offer(new Message(sentKind, ID, () -> {}, UTF_8.encode(sentBody)));
    ByteBuffer out = ByteBuffer.allocate(FrameWriter.BUFFER_BYTES);
    queue.take(out);
    assertThat(HexFormat.of().formatHex(out.array(), 0, out.position())).isEqualTo(hexFrames);

    List<Object> received = new ArrayList<>();
    new FrameReader(new FrameReader.Receiver() {
      @Override
      public byte[] begin(int kind, long id, int length) {
        return new byte[length];
      }

      @Override
      public void whole(int kind, long id, byte[] body) {
        received.addAll(List.of(kind, id, new String(body, UTF_8)));
      }
    }).read(ByteBuffer.wrap(HexFormat.of().parseHex(hexFrames)));
    assertThat(received).containsExactly(sentKind, ID, sentBody);
  }
}
