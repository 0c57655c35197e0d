package io.ottla.cluster.kafka.clients;

import io.ottla.cluster.kafka.KafkaTarget;
import io.ottla.cluster.kit.Fixture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** One scenario for each client library, short enough for every CI run. {@link KafkaClientsIT} has the full ones. */
@Tag(Fixture.TAG)
@Tag("always")
class ClientRoundTripIT {
  @RegisterExtension
  static final KafkaTarget TARGET = new KafkaTarget(Fixture.OPEN);

  @ParameterizedTest
  @EnumSource(names = {"JAVA_4_KIP_848", "CONFLUENT_CLASSIC", "KAFKAJS", "KAFKA_PYTHON", "SARAMA"})
  @Execution(ExecutionMode.CONCURRENT)
  void aClientProducesAndThenConsumesInAGroup(TestClient client) throws Exception {
    try (var cluster = new Observer(TARGET.bootstrapServers())) {
      ClientScenario.roundTrip(client, cluster);
    }
  }
}
