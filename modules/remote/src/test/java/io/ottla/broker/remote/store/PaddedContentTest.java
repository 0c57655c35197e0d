package io.ottla.broker.remote.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PaddedContentTest {
  private static InputStream open(int length) {
    return new PaddedContent(
        Stream.of(new byte[] {1, 2}, new byte[0], new byte[] {3, 4}).map(ByteBuffer::wrap).iterator(), length).open();
  }

  @Test
  void zerosFillTheRest() throws IOException {
    assertThat(open(4).readAllBytes()).containsExactly(1, 2, 3, 4);
    assertThat(open(6).readAllBytes()).containsExactly(1, 2, 3, 4, 0, 0);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void contentThatOutgrowsItsLengthFailsInsteadOfBeingTruncated(int length) {
    assertThatThrownBy(() -> open(length).readNBytes(length)).hasMessageContaining("grown beyond " + length);
  }
}
