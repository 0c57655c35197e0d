package io.ottla.broker.records.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.process.EventLoop;
import org.junit.jupiter.api.Test;

class BatchSenderTest {
  private final BatchSender sender = new BatchSender(EventLoop.NONE);

  @Test
  void batchesLingerForOneMillisecondOnlyWhileOthersAreInFlight() {
    assertThat(sender.lingerNanos()).isZero();
    sender.batchStarted();
    sender.batchStarted();
    assertThat(sender.lingerNanos()).isEqualTo(1_000_000);
    sender.batchEnded();
    assertThat(sender.lingerNanos()).isEqualTo(1_000_000);
    sender.batchEnded();
    assertThat(sender.lingerNanos()).isZero();
  }
}
