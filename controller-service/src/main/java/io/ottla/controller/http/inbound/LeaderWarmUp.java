package io.ottla.controller.http.inbound;

import io.ottla.common.metadata.Endpoint;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.json.MetadataJson;
import io.ottla.common.metadata.settings.ClusterConfigs;
import io.ottla.common.random.SecureRandomSource;
import io.ottla.common.wire.WireJson;
import io.ottla.common.wire.admin.AdminClients;
import io.ottla.common.wire.admin.CreateTopicRequest;
import io.ottla.common.wire.broker.HeartbeatRequest;
import io.ottla.common.wire.broker.HeartbeatResponse;
import io.ottla.common.wire.broker.RestartClass;
import io.ottla.controller.control.ClusterControl;
import io.ottla.controller.control.ControlSettings;
import io.ottla.controller.control.Decision;
import io.ottla.controller.control.HeartbeatCommand;
import io.ottla.controller.control.PeriodicChange;
import io.ottla.controller.control.RegisterBrokerCommand;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Warms up the active controller's code paths by decoding, handling and responding to a heartbeat and a topic creation
 * on throwaway in-memory metadata. A follower receives no such requests, and the first request in a process is many
 * times slower than later ones, which would delay brokers during a failover.
 */
public final class LeaderWarmUp {
  private static final String NAME = "warm-up";
  private static final String DURABILITY = "sync";
  private static final int BROKER = 1;
  private static final long SESSION_MS = 3_000;
  private static final long TERM = 1;
  private static final long NOW_MS = 0;

  private final ClusterControl control = new ClusterControl(ControlSettings.of(NAME,
      new TreeMap<>(Map.of(ClusterConfigs.DURABILITY, DURABILITY, ClusterConfigs.MIN_INSYNC_REPLICAS, "1")),
      SESSION_MS),
      new SecureRandomSource());

  private LeaderWarmUp() {
  }

  /** Runs the warm-up and returns the resulting metadata. */
  public static MetadataImage run() {
    try {
      return new LeaderWarmUp().lead();
    } catch (IOException e) {
      throw new IllegalStateException("the warm-up could not read a message that it had written", e);
    }
  }

  private MetadataImage lead() throws IOException {
    control.activate(NOW_MS);
    control.nextPeriodicTask(NOW_MS).map(PeriodicChange::records).ifPresent(this::commit);
    heartbeat(register());
    createTopic();
    control.nextPeriodicTask(NOW_MS).map(PeriodicChange::records).ifPresent(this::commit);
    return control.committed();
  }

  private long register() {
    var command = new RegisterBrokerCommand(NAME, BROKER, new UUID(0, 1), List.of(new UUID(0, 2)),
        List.of(new Endpoint(Endpoint.INTERNAL, NAME, 1)), null,
        MetadataLevel.FEATURES, -1, RestartClass.LOSSY, DURABILITY);
    return commit(control.register(command, NOW_MS)).brokerEpoch();
  }

  private void heartbeat(long epoch) throws IOException {
    byte[] body = WireJson
        .write(new HeartbeatRequest(NAME, BROKER, epoch, epoch, false, false, List.of(), List.of(), List.of(), NOW_MS));
    HeartbeatCommand.Acknowledged beat = commit(
        control.heartbeat(Commands.heartbeat(WireJson.read(body, HeartbeatRequest.class), true), NOW_MS));
    WireJson.write(
        new HeartbeatResponse(beat.fenced(), beat.shouldShutdown(), beat.caughtUp(), TERM, epoch, beat.clocks()));
  }

  private void createTopic() throws IOException {
    byte[] body = WireJson.write(
        new CreateTopicRequest(NAME, 1, 1, null, Map.of(), false).withId(new UUID(1, 3), control.committed().index()));
    WireJson.read(body, AdminClients.class);
    WireJson.write(commit(control.administer(WireJson.read(body, CreateTopicRequest.class))));
  }

  private <R> R commit(Decision<R> decision) {
    if (decision.hasRecords()) {
      commit(decision.records());
    }
    return decision.value()
        .orElseThrow(() -> new IllegalStateException("a warm-up command was rejected: " + decision.result()));
  }

  private void commit(List<MetadataRecord> records) {
    long index = control.committed().index() + 1;
    control.appended(index, TERM, records, NOW_MS);
    control.applyCommitted(index, TERM, MetadataJson.decode(MetadataJson.encode(records)));
  }
}
