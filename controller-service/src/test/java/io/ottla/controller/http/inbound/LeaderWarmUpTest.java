package io.ottla.controller.http.inbound;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.metadata.MetadataImage;
import org.junit.jupiter.api.Test;

final class LeaderWarmUpTest {
  /** One that stopped short would leave the rest to the failover, and nothing else would show it. */
  @Test
  void getsAsFarAsALedPartition() {
    MetadataImage image = LeaderWarmUp.run();

    assertThat(image.broker(1).orElseThrow().fenced()).isFalse();
    assertThat(image.topic("warm-up").orElseThrow().partitions().getFirst().leader()).isEqualTo(1);
  }
}
