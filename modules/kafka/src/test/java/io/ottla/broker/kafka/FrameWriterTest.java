package io.ottla.broker.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FrameWriterTest {
  private final ByteArrayOutputStream sent = new ByteArrayOutputStream();
  private long channelBytes;

  /** Accepts only a part of each write. */
  private final WritableByteChannel channel = new WritableByteChannel() {
    @Override
    public int write(ByteBuffer source) {
      byte[] accepted = new byte[Math.min(source.remaining(), 50_000)];
      source.get(accepted);
      sent.writeBytes(accepted);
      channelBytes += accepted.length;
      return accepted.length;
    }

    @Override
    public boolean isOpen() {
      return true;
    }

    @Override
    public void close() {
    }
  };

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void heapAndDirectPartsArriveInOrder(boolean hasChannel) throws IOException {
    int[] sizes = {10, 300_000, 40_000, 100, 7, 1_000_000};
    byte[] frame = new byte[IntStream.of(sizes).sum()];
    new Random(1).nextBytes(frame);
    List<ByteBuffer> parts = new ArrayList<>();
    for (int i = 0, at = 0; i < sizes.length; at += sizes[i++]) {
      parts.add(i % 2 == 0 ? ByteBuffer.wrap(frame, at, sizes[i])
          : ByteBuffer.allocateDirect(sizes[i]).put(frame, at, sizes[i]).flip());
    }

    new FrameWriter(sent, hasChannel ? channel : null, new Transfer(() -> 0, 1)).write(parts);

    assertThat(sent.toByteArray()).isEqualTo(frame);
    assertThat(channelBytes).isEqualTo(hasChannel ? 1_300_000 : 0);
  }
}
