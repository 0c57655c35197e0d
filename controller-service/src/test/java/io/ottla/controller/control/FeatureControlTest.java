package io.ottla.controller.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.FeatureRange;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.ConfigRecord;
import io.ottla.common.metadata.MetadataRecord.FeatureLevel;
import io.ottla.common.metadata.MetadataRecord.UnregisterBroker;
import io.ottla.common.wire.admin.AlterClusterConfigsRequest;
import io.ottla.common.wire.admin.AlterTopicConfigsRequest.Change;
import io.ottla.common.wire.admin.UpdateFeaturesRequest;
import io.ottla.common.wire.admin.UpdateFeaturesResponse;
import io.ottla.common.wire.admin.UpdateFeaturesResponse.Node;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A cluster of the last release gets the newest level on request, when all of its nodes support it. */
class FeatureControlTest {
  private static final FeatureRange LAST_RELEASE = new FeatureRange(1, 5);
  private static final SortedMap<String, FeatureRange> OLD = new TreeMap<>(Map.of(MetadataLevel.FEATURE, LAST_RELEASE));
  private static final Node CONTROLLER = new Node(1, "controller", MetadataLevel.SUPPORTED);

  private final ClusterControl control = new ClusterControl(
      ControlSettings.of(TestCluster.CLUSTER, new TreeMap<>(Map.of("durability", "sync")), TestCluster.SESSION_MS),
      new SeededSource(1));
  private long index;

  FeatureControlTest() {
    control.activate(0);
    append(List.of(new FeatureLevel(MetadataLevel.FEATURE, 5)));
    append(control.nextPeriodicTask(0).orElseThrow().records());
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
    register(1, MetadataLevel.FEATURES);
    assertThat(control.nextPeriodicTask(0)).as("never automatically").isEmpty();
    register(2, OLD);

    assertThat(reason(update(6, false, CONTROLLER))).isEqualTo("The broker 2 supports metadata.level 1 to 5, not 6. "
        + "Restart it with the newer version, or remove it from the cluster.");
    assertThat(update(null, true, CONTROLLER).value().orElseThrow())
        .extracting(UpdateFeaturesResponse::level, UpdateFeaturesResponse::newest).containsExactly(5, 5);

    append(List.of(new UnregisterBroker(2, index)));
    register(2, MetadataLevel.FEATURES);
    assertThat(reason(update(6, false, CONTROLLER, new Node(3, "controller", null)))).contains("controller 3")
        .contains("does not respond");
    assertThat(reason(update(6, false, CONTROLLER, new Node(3, "controller", LAST_RELEASE))))
        .contains("controller 3 supports metadata.level 1 to 5");
    assertThat(update(6, true, CONTROLLER).value().orElseThrow().level()).isEqualTo(6);
    assertThat(control.speculative().level()).as("only checked").isEqualTo(5);

    assertThat(update(6, false, CONTROLLER).records()).containsExactly(new FeatureLevel(MetadataLevel.FEATURE, 6));
    assertThat(update(6, false, CONTROLLER).records()).isEmpty();
    assertThat(update(5, false, CONTROLLER).error()).contains(ErrorCode.UNSUPPORTED_LEVEL);
    assertThat(update(MetadataLevel.SUPPORTED.max() + 1, false, CONTROLLER).error())
        .contains(ErrorCode.UNSUPPORTED_LEVEL);
  }

  @Test
  void aBrokerCanBeDowngradedUntilTheLevelIsRaised() {
    register(1, MetadataLevel.FEATURES);
    append(List.of(new UnregisterBroker(1, index)));
    assertThat(register(1, OLD).error()).isEmpty();

    append(List.of(new UnregisterBroker(1, index)));
    update(6, false, CONTROLLER);
    Decision<?> refused = register(7, OLD);
    assertThat(refused.error()).as("for which every version stops").contains(ErrorCode.INVALID_CONFIG);
    assertThat(reason(refused))
        .isEqualTo("Broker 7 supports metadata.level 1 to 5, and the cluster has 6: start another version.");
  }

  @Test
  void aRemovedSettingCanOnlyBeResetAndIsStoredUntilTheLevelIsRaised() {
    String hold = "share.retention.hold.enable";
    String order = "unnamed.client.retry.order.enable";
    append(List.of(new ConfigRecord(ConfigResource.CLUSTER, hold, "true"),
        new ConfigRecord(ConfigResource.CLUSTER, order, "true")));
    assertThat(control.nextPeriodicTask(0)).as("a downgrade needs the values").isEmpty();
    assertThat(control.speculative().unusableConfigs(ConfigResource.CLUSTER)).isEmpty();
    assertThat(reason(control.administer(new AlterClusterConfigsRequest(List.of(new Change(hold, "true")), false))))
        .contains("was removed");
    assertThat(control.administer(new AlterClusterConfigsRequest(List.of(new Change(hold, null)), false)).records())
        .containsExactly(new ConfigRecord(ConfigResource.CLUSTER, hold, null));

    update(6, false, CONTROLLER);
    assertThat(control.speculative().configs(ConfigResource.CLUSTER)).containsOnlyKeys("durability");
  }
}
