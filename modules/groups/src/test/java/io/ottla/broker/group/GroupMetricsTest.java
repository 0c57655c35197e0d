package io.ottla.broker.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.ottla.broker.group.core.OffsetCommit;
import io.ottla.broker.group.core.Position;
import io.ottla.broker.group.core.TopicPartition;
import io.ottla.broker.records.RecordGateway;
import io.ottla.broker.records.fetch.PartitionOffsets;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.settings.ClusterConfigs;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/**
 * Broker 1 coordinates all groups; partition 0 of topic "orders" has the offsets 20 to 99, partition 1 has no leader.
 */
class GroupMetricsTest {
  private static final UUID ORDERS = new UUID(7, 1);
  private static final UUID OFFSETS = new UUID(7, 2);

  private final MetadataImage image = MetadataDelta.apply(MetadataImage.EMPTY, 1, 1,
      List.of(
          new MetadataRecord.RegisterBroker(1, new UUID(1, 1), List.of(new UUID(2, 1)),
              List.of(new Endpoint(Endpoint.INTERNAL, "host", 1)), null, new TreeMap<>()),
          MetadataRecord.BrokerChange.unfence(1, 1),
          new MetadataRecord.TopicRecord(ORDERS, "orders"), partition(ORDERS, 0), partition(ORDERS, 1),
          new MetadataRecord.TopicRecord(OFFSETS, "offsets"), partition(OFFSETS, 0), new MetadataRecord.ConfigRecord(
              ConfigResource.CLUSTER, ClusterConfigs.OFFSETS_TOPIC_ID, OFFSETS.toString())));
  private final FakeGroups groups = new FakeGroups(image);
  private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final GroupMetrics metrics = new GroupMetrics(registry,
      fake(BrokerView.class, (_, method, _) -> method.getName().equals("image") ? image : 1), new GroupCalls() {
        @Override
        public <A> CompletableFuture<A> call(GroupCall<A> call, long timeoutMs) {
          return groups.begin(call);
        }
      }, () -> 7, fake(RecordGateway.class, (_, _, _) -> Map.of(0, new PartitionOffsets(20, 100))));

  private static <T> T fake(Class<T> type, InvocationHandler handler) {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
  }

  private static MetadataRecord partition(UUID topic, int number) {
    return new MetadataRecord.PartitionRecord(topic, number,
        PartitionState.created(List.of(1), List.of(1), List.of(new UUID(2, 1))));
  }

  private void commit(String group, int partition, long offset) {
    groups.call(new GroupCall.CommitForGroup(group,
        List.of(new OffsetCommit(new TopicPartition("orders", partition), new Position(offset, 0), ""))));
  }

  @Test
  void theLagCountsUncommittedRecordsInPartitionsWithAKnownEndOffset() {
    commit("billing", 0, 30);
    commit("billing", 1, 5);
    metrics.refresh();
    assertThat(registry.scrape()).contains("ottla_group_lag_records{group=\"billing\",topic=\"orders\"} 70.0")
        .contains("ottla_group_members{group=\"billing\"} 0.0");
    groups.call(new GroupCall.DeleteGroup("billing"));
    metrics.refresh();
    assertThat(registry.scrape()).doesNotContain("billing");
  }

  @Test
  void theRebalanceCounterIsCurrentWithoutARefresh() {
    assertThat(registry.scrape()).contains("ottla_group_rebalances_total 7.0");
  }

  @Test
  void manyGroupsShareASeries() {
    for (int group = 0; group < GroupMetrics.MAX_SERIES + 50; group++) {
      commit("group-" + group, 0, 90);
    }
    metrics.refresh();
    assertThat(registry.scrape().lines().filter(line -> line.startsWith("ottla_group_lag_records{")))
        .hasSize(GroupMetrics.MAX_SERIES + 1)
        .contains("ottla_group_lag_records{group=\"_other\",topic=\"_other\"} 500.0");
  }

  @Test
  void theLagCountsFromAStartPositionAndLeavesOutDeletedRecords() {
    commit("trimmed", 0, 5);
    groups.call(new GroupCall.CommitForGroup("started",
        List.of(new OffsetCommit(new TopicPartition("orders", 0), new Position(90, 0), "", true))));
    metrics.refresh();
    assertThat(registry.scrape()).contains("ottla_group_lag_records{group=\"trimmed\",topic=\"orders\"} 80.0",
        "ottla_group_lag_records{group=\"started\",topic=\"orders\"} 10.0");
  }
}
