package io.ottla.controller.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.FeatureRange;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.ConfigRecord;
import io.ottla.common.metadata.MetadataRecord.UnregisterBroker;
import io.ottla.common.metadata.registry.SchemaType;
import io.ottla.common.metadata.settings.ClusterConfigs;
import io.ottla.common.wire.admin.AlterSecurityRequest;
import io.ottla.common.wire.admin.AlterTopicConfigsRequest;
import io.ottla.common.wire.admin.CreateTopicRequest;
import io.ottla.common.wire.admin.UpdateFeaturesRequest;
import io.ottla.common.wire.admin.UpdateFeaturesResponse;
import io.ottla.common.wire.admin.UpdateFeaturesResponse.Node;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A cluster of an earlier version gets the newest level when all of its nodes know it. */
class FeatureControlTest {
  private static final SortedMap<String, FeatureRange> OLD = new TreeMap<>();
  private static final SortedMap<String, FeatureRange> UP_TO_TWO =
      new TreeMap<>(Map.of(MetadataLevel.FEATURE, new FeatureRange(1, 2)));
  private static final Node CONTROLLER = new Node(1, "controller", MetadataLevel.SUPPORTED);

  private final ClusterControl control = new ClusterControl(
      ControlSettings.of(TestCluster.CLUSTER, new TreeMap<>(Map.of("durability", "sync")), TestCluster.SESSION_MS),
      new SeededSource(1));
  private long index;

  FeatureControlTest() {
    control.activate(0);
    append(List.of(new ConfigRecord(ConfigResource.CLUSTER, "durability", "sync"))); // as versions before levels began
  }

  private void append(List<MetadataRecord> records) {
    control.appended(++index, 1, records, 0);
  }

  private Decision<?> register(int broker, SortedMap<String, FeatureRange> features) {
    RegisterBrokerCommand all = new TestCluster().registration(broker);
    Decision<?> decision = control.register(new RegisterBrokerCommand(all.clusterId(), broker, all.incarnationId(),
        all.directoryIds(), all.endpoints(), all.rack(), features, -1, all.restartClass(), "sync"), 0);
    if (decision.hasRecords()) {
      append(decision.records());
    }
    return decision;
  }

  private Decision<UpdateFeaturesResponse> update(@Nullable Integer level, boolean dryRun, Node... controllers) {
    Decision<UpdateFeaturesResponse> decision = control
        .administer(new UpdateFeaturesRequest(level, dryRun, List.of(controllers)));
    if (decision.hasRecords()) {
      append(decision.records());
    }
    return decision;
  }

  private static String reason(Decision<?> refused) {
    return refused.result() instanceof Decision.Rejected<?>(ErrorCode _, String message) ? message : "accepted";
  }

  @Test
  void theLevelIsRaisedOnceAllNodesSupportIt() {
    assertThat(control.nextPeriodicTask(0)).as("never by itself").isEmpty();
    assertThat(control.administer(AlterSecurityRequest.ofKeys(List.of(), List.of())).error())
        .contains(ErrorCode.UNSUPPORTED_LEVEL);
    register(1, MetadataLevel.FEATURES);
    register(2, OLD);

    assertThat(reason(update(2, false, CONTROLLER))).isEqualTo(
        "The broker 2 supports metadata.level 1 to 1, not 2. Restart it with the newer version (again, if it "
            + "was upgraded before the controllers), or remove it from the cluster.");
    assertThat(update(null, true, CONTROLLER).value().orElseThrow())
        .extracting(UpdateFeaturesResponse::level, UpdateFeaturesResponse::newest).containsExactly(1, 1);

    append(List.of(new UnregisterBroker(2, index)));
    register(2, MetadataLevel.FEATURES);
    assertThat(reason(update(2, false, CONTROLLER, new Node(3, "controller", null)))).contains("controller 3")
        .contains("does not respond");
    assertThat(reason(update(2, false, CONTROLLER, new Node(3, "controller", MetadataLevel.BEFORE_LEVELS))))
        .contains("controller 3 supports metadata.level 1 to 1");
    assertThat(update(2, true, CONTROLLER).value().orElseThrow().level()).isEqualTo(2);
    assertThat(control.speculative().level()).as("only checked").isEqualTo(1);

    assertThat(update(2, false, CONTROLLER).error()).isEmpty();
    assertThat(control.speculative().level()).isEqualTo(2);
    assertThat(update(2, false, CONTROLLER).records()).isEmpty();
    assertThat(update(1, false, CONTROLLER).error()).contains(ErrorCode.UNSUPPORTED_LEVEL);
    assertThat(update(MetadataLevel.SUPPORTED.max() + 1, false, CONTROLLER).error())
        .contains(ErrorCode.UNSUPPORTED_LEVEL);
  }

  @Test
  void aBrokerCanBeDowngradedToLevelTwoUntilTheLevelIsRaised() {
    update(2, false, CONTROLLER);
    assertThat(register(1, MetadataLevel.FEATURES).error()).isEmpty();
    assertThat(control.speculative().level()).isEqualTo(2);

    append(List.of(new UnregisterBroker(1, index)));
    assertThat(register(1, UP_TO_TWO).error()).isEmpty();
    assertThat(reason(update(3, false, CONTROLLER))).contains("broker 1 supports metadata.level 1 to 2, not 3");

    append(List.of(new UnregisterBroker(1, index)));
    register(1, MetadataLevel.FEATURES);
    assertThat(reason(update(3, false, CONTROLLER, new Node(2, "controller", new FeatureRange(1, 2)))))
        .contains("controller 2 supports metadata.level 1 to 2, not 3");
    assertThat(update(3, false, CONTROLLER).error()).isEmpty();
    assertThat(reason(register(2, UP_TO_TWO))).contains("supports metadata.level 1 to 2, and the cluster has 3");
  }

  @Test
  void aBrokerThatDoesNotKnowTheLevelIsRefused() {
    update(2, false, CONTROLLER);
    Decision<?> refused = register(7, OLD);
    assertThat(refused.error()).as("for which every version stops").contains(ErrorCode.INVALID_CONFIG);
    assertThat(reason(refused))
        .isEqualTo("Broker 7 supports metadata.level 1 to 1, and the cluster has 2: start another version.");
  }

  @Test
  void anUpgradedClusterMovesNoReplicasAutomatically() {
    update(4, false, CONTROLLER);

    assertThat(control.speculative().clusterConfig("replica.balance.mode")).contains("off");
  }

  @Test
  void anUpgradedClusterHasNoGracePeriodForQueuesUntilItsDefaultIsReset() {
    update(3, false, CONTROLLER);
    assertThat(control.speculative().clusterConfig(ClusterConfigs.QUEUE_GRACE_MS)).isEmpty();

    update(4, false, CONTROLLER);
    assertThat(control.speculative().settings(Map.of()).retentionQueueGraceMs()).isZero();

    append(List.of(new MetadataRecord.ConfigRecord(ConfigResource.CLUSTER, ClusterConfigs.QUEUE_GRACE_MS, null)));
    assertThat(control.speculative().settings(Map.of()).retentionQueueGraceMs()).isEqualTo(604_800_000);
  }

  @Test
  void aTopicGetsIdempotencySettingsOnlyAtLevelThree() {
    register(1, MetadataLevel.FEATURES);
    CreateTopicRequest create = new CreateTopicRequest("orders", 1, 1, null, Map.of("idempotency.max.keys", "5"), true);
    append(List.of(MetadataRecord.BrokerChange.unfence(1, index)));
    append(control.administer(new CreateTopicRequest("old", 1, 1, null, Map.of(), false)).records());
    AlterTopicConfigsRequest alter = new AlterTopicConfigsRequest("old",
        List.of(new AlterTopicConfigsRequest.Change("idempotency.window.ms", "5")), true);
    assertThat(reason(control.administer(create))).contains("idempotency.max.keys", "ottla features upgrade");
    assertThat(reason(control.administer(alter))).contains("idempotency.window.ms", "ottla features upgrade");

    assertThat(update(3, false, CONTROLLER).error()).isEmpty();
    assertThat(control.administer(create).error()).isEmpty();
    assertThat(control.administer(alter).error()).isEmpty();
  }

  @Test
  void theProtoFilesOfAnUpgradedClusterKeepCountingMapEntries() {
    update(4, false, CONTROLLER);
    assertThat(control.speculative().clusterConfig("schema.registry.count.map.entries")).isEmpty();

    update(5, false, CONTROLLER);
    assertThat(control.speculative().clusterConfig("schema.registry.count.map.entries")).contains("true");
  }

  @Test
  void theSchemasOfAnUpgradedClusterKeepTheirDefaultMessages() {
    update(4, false, CONTROLLER);
    append(List.of(
        new MetadataRecord.RegisteredSchemaRecord(7, new UUID(7, 7), SchemaType.PROTOBUF, "message A {}", List.of(),
            null),
        new MetadataRecord.SubjectVersionRecord("s", 1, 7)));

    update(5, false, CONTROLLER);
    assertThat(control.speculative().clusterConfig("schema.registry.first.message.max.id")).contains("7");
  }

  @Test
  void theShareGroupsOfAnUpgradedClusterKeepHoldingRetention() {
    update(4, false, CONTROLLER);
    assertThat(control.speculative().clusterConfig("share.retention.hold.enable")).isEmpty();

    update(5, false, CONTROLLER);
    assertThat(control.speculative().clusterConfig("share.retention.hold.enable")).contains("true");
    assertThat(control.speculative().clusterConfig("broker.degraded.enable")).contains("false");
    assertThat(control.speculative().clusterConfig("unnamed.client.retry.order.enable")).contains("true");
    assertThat(control.speculative().clusterConfig("schema.registry.first.message.max.id")).isEmpty();
  }
}
