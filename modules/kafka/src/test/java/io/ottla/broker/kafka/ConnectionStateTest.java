package io.ottla.broker.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.record.BatchFormat;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The broker waits only for the retries of the Java client, kafka-python and librdkafka. */
class ConnectionStateTest {
  private final ConnectionState state = new ConnectionState(new ConnectionMemory(new MemoryBudget(1 << 20)), () -> 0);

  private static ByteBuffer batch(int leaderEpoch) {
    return ByteBuffer.allocate(BatchFormat.RECORDS).putInt(BatchFormat.PARTITION_LEADER_EPOCH, leaderEpoch);
  }

  @ParameterizedTest
  @CsvSource({"apache-kafka-java, 4.4.0, true", "kafka-python, 2.3.0, true", "librdkafka, 2.0.2, true",
      "confluent-kafka-go, 2.14.0, true", "binding, 1.0-rdkafka-2.14.0, true", "sarama, 1.45.0, false"})
  void aLibraryIsIdentifiedByItsNameOrVersion(String name, String version, boolean recognizable) {
    state.onLibrary(new ClientSoftware.Library(name, version));
    state.onApiVersions((short) 3);
    state.onClientId("billing");
    assertThat(state.hasRecognizableRetries(batch(-1))).isEqualTo(recognizable);
  }

  @ParameterizedTest
  @CsvSource({"2, -1, billing, true", "1, -1, billing, true", "2, 0, billing, false", "0, -1, billing, false",
      "0, 0, rdkafka, true", "0, 0, kafka-python-producer-1, true"})
  void anOldReleaseIsIdentifiedWithoutAName(short handshake, int leaderEpoch, String clientId, boolean recognizable) {
    state.onApiVersions(handshake);
    state.onClientId(clientId);
    assertThat(state.hasRecognizableRetries(batch(leaderEpoch))).isEqualTo(recognizable);
  }

  @Test
  void aTruncatedBatchIdentifiesNoLibrary() {
    state.onApiVersions((short) 2);
    assertThat(state.hasRecognizableRetries(ByteBuffer.allocate(3))).isFalse();
  }
}
