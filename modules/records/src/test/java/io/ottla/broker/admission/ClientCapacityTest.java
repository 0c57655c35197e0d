package io.ottla.broker.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.memory.MemoryBudget;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientCapacityTest {
  private static final long MIB = 1024 * 1024;

  @Test
  void connectionsLeaveDescriptorsForLogsAndOtherNodes() {
    assertThat(new ClientCapacity(8192 * MIB, 16_384, 1).connections()).isEqualTo(8_192);
    assertThat(new ClientCapacity(8192 * MIB, 1_024, 1).connections()).isEqualTo(512);
  }

  @Test
  void connectionsFollowALargeHeapButLeaveScarceDescriptorsToKafkaClients() {
    ClientCapacity large = new ClientCapacity(8192 * MIB, Long.MAX_VALUE, 1, true);
    assertThat(large.connections()).isEqualTo(58_254);
    assertThat(large.kafkaConnections(false)).isEqualTo(174_762);

    ClientCapacity fewerFiles = new ClientCapacity(8192 * MIB, 131_072, 1, true);
    assertThat(fewerFiles.connections()).isEqualTo(20_000);
    assertThat(fewerFiles.kafkaConnections(false)).isEqualTo(45_536);
  }

  @Test
  void kafkaConnectionsShareTheDescriptorsAndFitThreeTimesTwoThousandIntoASmallHeap() {
    ClientCapacity small = new ClientCapacity(320 * MIB, 1_000_000, 1, true);
    assertThat(small.connections()).isEqualTo(new ClientCapacity(320 * MIB, 1_000_000, 1).connections());
    assertThat(small.kafkaConnections(false)).isGreaterThan(6_000);

    ClientCapacity fewFiles = new ClientCapacity(8192 * MIB, 4_096, 1, true);
    assertThat(fewFiles.connections() + fewFiles.kafkaConnections(false)).isEqualTo(2_048);
  }

  @Test
  void idleConnectionsLeaveMemoryForRequests() {
    ClientCapacity small = new ClientCapacity(320 * MIB, 1_000_000, 1);

    assertThat(small.connections()).isGreaterThan(2_000);
    assertThat(small.connections() * 24L * 1024).isLessThan(small.memoryBytes() / 2);
  }

  @ParameterizedTest
  @CsvSource({"64, 1", "320, 1", "320, 8", "8192, 3"})
  void requestsThatTheBudgetDoesNotCountYetFitIntoTheHeap(long heapMib, int listeners) {
    long permits = (long) listeners * new ClientCapacity(heapMib * MIB, 1_000_000, listeners).permitsPerListener();

    assertThat(permits * MemoryBudget.REQUEST_BYTES).isPositive().isLessThan(heapMib * MIB / 4);
  }
}
