package io.ottla.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.records.produce.Acks;
import io.ottla.broker.records.produce.ProduceCommand;
import io.ottla.broker.records.produce.ProducerRecord;
import io.ottla.broker.records.produce.RecordResult;
import io.ottla.broker.records.produce.Validation;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.fault.NodeFaults;
import io.ottla.common.http.HttpAppliedCalls;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.stream.StreamLoop;
import io.ottla.common.wire.admin.AlterTopicSchemaRequest;
import io.ottla.common.wire.admin.CreateTopicRequest;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A topic's schema on three brokers with a real quorum. The test uses the gateways that serve the REST API, and never
 * waits between a change of the schema and the next produce request.
 */
@Tag("schemas")
class ClusterSchemaTest {
  private static final String TOPIC = "t";
  private static final int LEADER = 101;
  private static final int ADMIN = 102;
  private static final int FORWARDER = 103;
  private static final int VERSIONS = 10;
  private static final int TIMEOUT_MS = 120_000;

  @TempDir
  private Path root;
  private final Map<Integer, BrokerFront> fronts = new HashMap<>();
  private long nextOffset;

  @Test
  void everyBrokerEnforcesASchemaAsSoonAsItIsSetAndAfterARestart() {
    try (InProcessCluster cluster = new InProcessCluster(root);
        StreamLoop peers = new StreamLoop(NodeFaults.OFF, cluster.credentials());
        HttpAppliedCalls applied = new HttpAppliedCalls(NodeFaults.OFF, cluster.credentials())) {
      cluster.brokerIds().forEach(id -> fronts.put(id, BrokerFront.of(cluster, id, peers, applied::haveApplied)));
      front(ADMIN).admin().administer(
          new CreateTopicRequest(TOPIC, null, null, Map.of(0, List.of(LEADER, ADMIN)), Map.of(), false));
      assertWritten(FORWARDER, "0");

      for (int version = 1; version <= VERSIONS; version++) {
        setSchema("{\"const\":" + version + "}");
        for (int id : List.of(FORWARDER, LEADER, ADMIN)) {
          assertAcceptsOnly(id, version);
        }
      }

      for (int id : List.of(FORWARDER, LEADER)) {
        cluster.stopBroker(id);
        cluster.startBroker(id);
        cluster.awaitRunning(id);
        fronts.put(id, BrokerFront.of(cluster, id, peers, applied::haveApplied));
        assertAcceptsOnly(id, VERSIONS);
      }

      setSchema(null);
      cluster.brokerIds().forEach(id -> assertWritten(id, "not JSON"));
      assertThat(cluster.failures()).isEmpty();
    }
  }

  private BrokerFront front(int broker) {
    return Objects.requireNonNull(fronts.get(broker));
  }

  private void setSchema(@Nullable String document) {
    front(ADMIN).admin().administer(new AlterTopicSchemaRequest(TOPIC, document));
  }

  private void assertAcceptsOnly(int broker, int version) {
    assertThatThrownBy(() -> produce(broker, Integer.toString(version - 1)), "broker %d, version %d", broker, version)
        .isInstanceOfSatisfying(OttlaException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.SCHEMA_VIOLATION));
    assertWritten(broker, Integer.toString(version));
  }

  /** The offsets are consecutive, which shows that no rejected record was written. */
  private void assertWritten(int broker, String value) {
    assertThat(produce(broker, value)).isInstanceOfSatisfying(RecordResult.Written.class,
        written -> assertThat(written.offset()).isEqualTo(nextOffset));
    nextOffset++;
  }

  private RecordResult produce(int broker, String value) {
    List<ProducerRecord> records = List.of(new ProducerRecord(0, null, null, value.getBytes(UTF_8), List.of()));
    return front(broker).records()
        .produce(new ProduceCommand(TOPIC, records, Acks.ALL, TIMEOUT_MS, Validation.SCHEMA_FIRST),
            HeldMemory.unlimited())
        .getFirst();
  }
}
