package io.ottla.broker.kafka;

import static io.ottla.broker.kafka.ConnectionState.GUARANTEED_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.memory.MemoryBudget;
import org.junit.jupiter.api.Test;

class ConnectionMemoryTest {
  @Test
  void connectionsShareTheLimitUntilTheyClose() {
    MemoryBudget budget = new MemoryBudget(16_000);
    ConnectionMemory memory = new ConnectionMemory(budget);
    ConnectionState first = new ConnectionState(memory, () -> 0);
    ConnectionState second = new ConnectionState(memory, () -> 0);
    assertThat(first.tryRetain(GUARANTEED_BYTES + 1_000)).isTrue();
    assertThat(budget.connectionBytes()).isEqualTo(1_000);
    assertThat(second.tryRetain(GUARANTEED_BYTES)).isTrue();
    assertThat(second.tryRetain(GUARANTEED_BYTES + 1)).isFalse();
    first.close();
    assertThat(second.tryRetain(GUARANTEED_BYTES + 1)).isTrue();
    assertThat(budget.connectionBytes()).isOne();
  }
}
