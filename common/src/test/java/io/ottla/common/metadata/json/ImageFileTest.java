package io.ottla.common.metadata.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.common.metadata.QuorumRecovery;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** The golden sample is a broker's image file during a quorum recovery. */
class ImageFileTest {
  private static byte[] golden() throws IOException {
    try (InputStream in = ImageFileTest.class.getResourceAsStream("/io/ottla/common/metadata/metadata-image.jsonl")) {
      return Objects.requireNonNull(in).readAllBytes();
    }
  }

  @Test
  void storedFormIsFixed() throws IOException {
    ImageFile file = ImageFile.read(new ByteArrayInputStream(golden()));
    assertThat(QuorumRecovery.inProgress(file.image())).isTrue();
    assertThat(QuorumRecovery.epoch(file.image())).isPositive();
    assertThat(file.image().topic("orders").orElseThrow().partitions().getFirst().awaitsReports()).isTrue();
    var written = new ByteArrayOutputStream();
    file.write(written);
    assertThat(written.toString(UTF_8)).isEqualTo(new String(golden(), UTF_8));
  }

  @Test
  void truncatedFileIsRejected() throws IOException {
    byte[] whole = golden();
    for (int length = 0; length < whole.length - 1; length += 7) {
      InputStream part = new ByteArrayInputStream(whole, 0, length);
      assertThatThrownBy(() -> ImageFile.read(part), "%d bytes", length).isInstanceOf(IOException.class);
    }
  }
}
