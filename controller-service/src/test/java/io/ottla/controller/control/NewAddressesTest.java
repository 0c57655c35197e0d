package io.ottla.controller.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.metadata.Endpoint;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NewAddressesTest {
  private final TestCluster cluster = TestCluster.withBrokers(1);

  private void register(int id, String host) {
    cluster.pass(TestCluster.SESSION_MS + 200);
    RegisterBrokerCommand usual = cluster.registration(id);
    cluster.register(new RegisterBrokerCommand(TestCluster.CLUSTER, id, usual.incarnationId(), usual.directoryIds(),
        List.of(new Endpoint(Endpoint.INTERNAL, host, 9_001)), null, usual.features(), usual.previousBrokerEpoch(),
        usual.restartClass(), usual.durability()));
  }

  private boolean joins(int id, boolean verified) {
    cluster.run(cluster.control.heartbeat(new HeartbeatCommand(id, cluster.broker(id).brokerEpoch(),
        cluster.image().index(), false, false, List.of(), List.of(), List.of(), null, null, verified, Map.of()),
        cluster.nowMs));
    return cluster.image().isActive(id);
  }

  @ParameterizedTest
  @CsvSource({"2,h1", "1,elsewhere"})
  void aNewIdOrAddressIsVerifiedOnceEvenAcrossRestarts(int id, String host) {
    register(id, host);
    assertThat(joins(id, false)).isFalse();
    cluster.startFrom(cluster.image());
    register(id, host);
    assertThat(joins(id, false)).isFalse();
    assertThat(joins(id, true)).isTrue();

    register(id, host);
    assertThat(joins(id, false)).isTrue();
  }
}
