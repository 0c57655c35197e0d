package io.ottla.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import org.junit.jupiter.api.Test;

class PortBlockTest {
  private static int freeBlock() {
    try (PortBlock block = PortBlock.reserve()) {
      return block.basePort();
    }
  }

  @Test
  void aBlockIsNotReservedAgainUntilItIsClosed() {
    int basePort;
    try (PortBlock first = PortBlock.reserve()) {
      basePort = first.basePort();
      assertThatThrownBy(() -> PortBlock.reserve(basePort, 1, 0)).hasMessageContaining("101 consecutive free ports");
    }
    try (PortBlock again = PortBlock.reserve(basePort, 1, 0)) {
      assertThat(again.basePort()).isEqualTo(basePort);
    }
  }

  @Test
  void theSearchWrapsAroundToAFreeBlock() {
    try (PortBlock last = PortBlock.reserve();
        PortBlock other = PortBlock.reserve(last.basePort() - 10 * (PortBlock.SIZE + 1), 11, 10)) {
      assertThat(other.basePort() + PortBlock.SIZE).isLessThan(last.basePort());
    }
  }

  @Test
  void aBlockWithAPortInUseIsSkippedAndNotLeftLocked() throws IOException {
    int basePort = freeBlock();
    try (ServerSocket other = new ServerSocket(basePort + PortBlock.SIZE - 1, 1, InetAddress.getLoopbackAddress())) {
      assertThat(other.isBound()).isTrue();
      assertThatThrownBy(() -> PortBlock.reserve(basePort, 1, 0)).isInstanceOf(IllegalStateException.class);
    }
    try (PortBlock block = PortBlock.reserve(basePort, 1, 0)) {
      assertThat(block.basePort()).isEqualTo(basePort);
    }
  }
}
