package io.ottla.common.wire.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class PushCodecTest {
  private static final UUID TOPIC = new UUID(1, 2);
  private static final Push PUSH = new Push(101, 2, List.of(part(0, "abc"), part(1, ""), part(7, "de")));
  private static final Report REPORT = new Report("c", 102, 9, List.of(new Report.Partition(TOPIC, 0, 1, 2, 3, 4, true),
      new Report.Partition(TOPIC, 5, 6, 7, 8, 9, false)));

  interface Decoder {
    Object decode(byte[] body) throws IOException;
  }

  private static Push.Partition part(int partition, String batches) {
    return new Push.Partition(TOPIC, partition, 12, 8, 44, 7, 42,
        ByteBuffer.wrap(batches.getBytes(StandardCharsets.UTF_8)));
  }

  private static byte[] bytes(ByteBuffer... body) {
    ByteBuffer all = ByteBuffer.allocate(Arrays.stream(body).mapToInt(ByteBuffer::remaining).sum());
    Arrays.stream(body).forEach(part -> all.put(part.duplicate()));
    return all.array();
  }

  static Stream<Arguments> messages() {
    return Stream.of(Arguments.of(PUSH, bytes(PUSH.encode()), (Decoder) Push::decode),
        Arguments.of(REPORT, bytes(REPORT.encode()), (Decoder) Report::decode));
  }

  @ParameterizedTest
  @MethodSource("messages")
  void onlyTheWholeMessageIsDecoded(Object message, byte[] body, Decoder decoder) throws IOException {
    assertThat(decoder.decode(body)).isEqualTo(message);
    for (int length = 0; length < body.length; length++) {
      byte[] truncated = Arrays.copyOf(body, length);
      assertThatThrownBy(() -> decoder.decode(truncated)).isInstanceOf(IOException.class);
    }
  }

  @ParameterizedTest
  @MethodSource("messages")
  void aChangedByteGivesAnotherMessageOrAnIoException(Object message, byte[] body, Decoder decoder) {
    for (int at = 0; at < body.length; at++) {
      byte[] changed = body.clone();
      changed[at] ^= (byte) 0x80;
      try {
        assertThat(decoder.decode(changed)).isNotNull();
      } catch (IOException e) {
        assertThat(e).as("byte %d of %s", at, message).message().isNotBlank();
      }
    }
  }
}
