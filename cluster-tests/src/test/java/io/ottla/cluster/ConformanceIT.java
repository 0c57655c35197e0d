package io.ottla.cluster;

import io.ottla.broker.http.api.Conformance;
import io.ottla.broker.http.api.Conformance.Scenario;
import io.ottla.cluster.kit.Fixture;
import io.ottla.cluster.kit.Node;
import io.ottla.common.config.Dialect;
import java.util.List;
import java.util.Random;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Clients of Kafka's REST proxies get from three brokers what they know, whichever of them answers: each call goes to
 * another, by chance. {@code -Dottla.conformance.seed=N} repeats a run.
 */
@Tag(Fixture.TAG)
class ConformanceIT {
  private static final long SEED = Long.getLong("ottla.conformance.seed", System.nanoTime());

  @RegisterExtension
  static final Fixture FIXTURE = Fixture.OPEN;

  private static final Random RANDOM = new Random(SEED);

  @BeforeAll
  static void printSeed() {
    System.out.println("-Dottla.conformance.seed=" + SEED);
  }

  static List<Scenario> scenarios() {
    return Conformance.scenarios();
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("scenarios")
  @Tag("smoke")
  void confluent(Scenario scenario) throws Exception {
    run(scenario, Dialect.CONFLUENT);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("scenarios")
  @Tag("clients")
  void strimzi(Scenario scenario) throws Exception {
    run(scenario, Dialect.STRIMZI);
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource("scenarios")
  @Tag("clients")
  void redpanda(Scenario scenario) throws Exception {
    run(scenario, Dialect.REDPANDA);
  }

  private static void run(Scenario scenario, Dialect dialect) throws Exception {
    scenario.run(new ConformanceCluster(FIXTURE.cluster(), ConformanceIT::anyBroker, dialect, UnaryOperator.identity()),
        dialect);
  }

  private static Node anyBroker() {
    List<Node> brokers = FIXTURE.cluster().brokers();
    return brokers.get(RANDOM.nextInt(brokers.size()));
  }
}
