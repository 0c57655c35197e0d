package io.ottla.broker.records.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.records.produce.IdempotentProducer.Identity;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** P36, P37. */
class IdempotentProducerTest {
  private long next = 5;
  private final IdempotentProducer producer = new IdempotentProducer(() -> OptionalLong.of(next++));

  @Test
  void sequencesContinueAfterAnAcknowledgedBatch() {
    assertThat(producer.next()).isEqualTo(new Identity(5, (short) 0, 0));
    producer.acknowledged(3);
    assertThat(producer.next()).isEqualTo(new Identity(5, (short) 0, 3));
    producer.acknowledged(Integer.MAX_VALUE);
    assertThat(producer.next()).as("behind the largest comes zero").isEqualTo(new Identity(5, (short) 0, 2));
  }

  @Test
  void theEpochIsBumpedAfterAnUnacknowledgedBatch() {
    producer.next();
    producer.acknowledged(3);
    producer.next();
    assertThat(producer.next()).isEqualTo(new Identity(5, (short) 1, 0));
    producer.acknowledged(1);
    assertThat(producer.next()).isEqualTo(new Identity(5, (short) 1, 1));
  }

  @Test
  void aNewIdIsAllocatedWhenTheEpochsAreExhausted() {
    for (int i = 0; i <= Short.MAX_VALUE; i++) {
      assertThat(producer.next()).isEqualTo(new Identity(5, (short) i, 0));
    }
    assertThat(producer.next()).isEqualTo(new Identity(6, (short) 0, 0));
  }

  @Test
  void withoutIdsThereIsNoIdentity() {
    assertThat(new IdempotentProducer(OptionalLong::empty).next()).isNull();
  }
}
