package io.ottla.common.stream;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Messages through the queue, cut into frames, and put together again. */
class FramesTest {
  private static final int LARGE = 3 * FrameReader.MAX_PART_BYTES;

  private final SendQueue queue = new SendQueue(1 << 20);
  private final List<Long> gone = new ArrayList<>();
  private final List<String> arrived = new ArrayList<>();
  private final FrameReader reader = new FrameReader(new FrameReader.Receiver() {
    @Override
    public byte[] begin(int kind, long id, int length) {
      return new byte[length];
    }

    @Override
    public void whole(int kind, long id, byte[] body) {
      arrived.add(id + ":" + body.length);
      for (byte one : body) {
        assertThat(one).isEqualTo((byte) id);
      }
    }
  });

  private Message message(long id, int length) {
    byte[] body = new byte[length];
    Arrays.fill(body, (byte) id);
    return new Message(1, id, () -> gone.add(id), ByteBuffer.wrap(body, 0, length / 2),
        ByteBuffer.wrap(body, length / 2, length - length / 2));
  }

  private ByteBuffer take(int bytes) {
    ByteBuffer out = ByteBuffer.allocate(bytes);
    queue.take(out);
    return out.flip();
  }

  @Test
  void itDoesNotMatterWhereTheConnectionCutsFrames() throws IOException {
    queue.offer(message(1, 0));
    queue.offer(message(2, 7));
    queue.offer(message(3, 10));
    ByteBuffer all = take(1_000);
    for (int cut = 0; cut <= all.limit(); cut++) {
      arrived.clear();
      reader.read(all.duplicate().limit(cut));
      reader.read(all.duplicate().position(cut));
      assertThat(arrived).containsExactly("1:0", "2:7", "3:10");
    }
  }

  @Test
  void smallMessagesOvertakeLargeOnesAndLargeOnesArriveAllTheSame() throws IOException {
    queue.offer(message(1, LARGE));
    queue.offer(message(2, LARGE));
    reader.read(take(20_000));
    for (long id = 3; !arrived.contains("2:" + LARGE); id++) {
      queue.offer(message(id, 100));
      reader.read(take(20_000));
      assertThat(arrived).contains(id + ":100");
    }
    assertThat(arrived).contains("1:" + LARGE);
    assertThat(gone).hasSameSizeAs(arrived);
  }

  @Test
  void aSlowReaderFillsTheQueueAndNoMore() {
    SendQueue small = new SendQueue(100);
    assertThat(small.offer(message(1, 1_000))).as("alone").isTrue();
    assertThat(small.offer(message(2, 1))).isFalse();
    small.take(ByteBuffer.allocate(2_000));
    assertThat(small.offer(message(3, 60))).isTrue();
    assertThat(small.offer(message(4, 60))).isFalse();
    small.close();
    assertThat(small.offer(message(5, 1))).isFalse();
    assertThat(gone).containsExactly(1L, 3L);
  }

  @Test
  void onlyWhatHasNotBegunCanBeWithdrawn() {
    Message waiting = message(1, 10);
    Message begun = message(2, LARGE);
    queue.offer(begun);
    take(5_000);
    queue.offer(waiting);
    assertThat(queue.withdraw(waiting)).isTrue();
    assertThat(queue.withdraw(begun)).isFalse();
  }

  @Test
  void whatIsNoFrameEndsTheConnection() {
    assertThatThrownBy(
        () -> reader.read(ByteBuffer.wrap("HTTP/1.1 400 Bad Request\r\n".getBytes(StandardCharsets.US_ASCII))))
        .isInstanceOf(IOException.class);
    ByteBuffer longer = ByteBuffer.allocate(17).putInt(5).putInt(4).putLong(1).put((byte) 0).flip();
    assertThatThrownBy(() -> new FrameReader(new PendingCalls("peer", queue, 0, _ -> {})).read(longer))
        .isInstanceOf(IOException.class);
  }
}
