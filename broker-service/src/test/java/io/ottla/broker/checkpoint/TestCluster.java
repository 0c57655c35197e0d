package io.ottla.broker.checkpoint;

import io.ottla.broker.catalog.MetadataLog;
import io.ottla.broker.catalog.MetadataLogView;
import io.ottla.broker.coordinator.StatePartition;
import io.ottla.broker.group.core.OffsetCommit;
import io.ottla.broker.group.core.Position;
import io.ottla.broker.group.core.TopicPartition;
import io.ottla.broker.records.fetch.PartitionOffsets;
import io.ottla.broker.remote.bucket.MemoryBucket;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.InternalTopic;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueSettings;
import io.ottla.formats.security.NodeSecret;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** The metadata and the coordinators of a cluster with the topic {@code orders}, and its bucket. */
final class TestCluster implements StateSource {
  static final List<NodeSecret> STORAGE_SECRET = NodeSecret.parse("s".repeat(32));
  static final List<NodeSecret> BROKER_SECRET = NodeSecret.parse("b".repeat(32));
  private static final int COORDINATORS = 2;

  final MetadataLog log;
  final MemoryBucket bucket;
  final CheckpointStore store;
  /** Has no free memory, which must not prevent a checkpoint. */
  final MemoryBudget budget = new MemoryBudget(0);
  /** By group or queue, the offset in partition 0 of {@code orders}. */
  final Map<String, Long> offsets = new ConcurrentHashMap<>();
  /** The groups and queues whose coordinators are unavailable. */
  final Set<String> unavailable = ConcurrentHashMap.newKeySet();
  long nowMs = 1_700_000_000_000L;
  int unsettled = 1;
  Runnable beforeQueue = () -> {};

  TestCluster() {
    this(MetadataLog.withBrokers(2), new MemoryBucket());
    log.create("orders", 1, 1, 2);
    log.add(new MetadataRecord.ConfigRecord(ConfigResource.CLUSTER, InternalTopic.OFFSETS.idSetting(),
        log.create("__consumer_offsets", COORDINATORS, 1, 2).toString()));
  }

  TestCluster(MetadataLog log, MemoryBucket bucket) {
    this.log = log;
    this.bucket = bucket;
    this.store = new CheckpointStore(bucket);
    log.add(new MetadataRecord.FeatureLevel(MetadataLevel.FEATURE, MetadataLevel.RELEASE_0_4));
  }

  BrokerView view(int brokerId) {
    return new MetadataLogView(brokerId, log) {
      @Override
      public long recordTimeMs() {
        return nowMs;
      }
    };
  }

  CheckpointWriter writer(int brokerId) {
    return writer(brokerId, STORAGE_SECRET, 1 << 20);
  }

  CheckpointWriter writer(int brokerId, List<NodeSecret> secrets, long maxBytes) {
    return new CheckpointWriter(store, view(brokerId), this, new CheckpointSecrets(secrets), maxBytes, budget);
  }

  void addQueue(String name) {
    log.add(new MetadataRecord.QueueRecord(new QueueDefinition(name, new UUID(5, log.end()), 1,
        log.image().topic("orders").orElseThrow().id(), 0, "earliest", 0, List.of(),
        new QueueSettings(30_000, 5, List.of(0L), null, 2000), null)));
  }

  /** Returns the tree that a client of the REST API receives. */
  JsonNode newest() {
    return CheckpointJson.unpack(CheckpointJson.pack(CheckpointAdmin.newest(
        new CheckpointAdmin.Storage("s3://logs", store, new CheckpointSecrets(STORAGE_SECRET), () -> BROKER_SECRET),
        MetadataLog.CLUSTER, HeldMemory.unlimited())));
  }

  static int partition(String name) {
    return StatePartition.partitionOf(name, COORDINATORS);
  }

  @Override
  public List<String> groups(int partition) {
    if (unavailable.stream().anyMatch(name -> !isQueue(name) && partition(name) == partition)) {
      throw ErrorCode.LEADER_NOT_AVAILABLE.exception("no coordinator");
    }
    return offsets.keySet().stream().filter(name -> !isQueue(name) && partition(name) == partition).sorted().toList();
  }

  private boolean isQueue(String name) {
    return log.image().queues().containsKey(name);
  }

  @Override
  public List<OffsetCommit> offsets(String group, boolean awaitTransactions) {
    return List.of(
        new OffsetCommit(new TopicPartition("orders", 0), new Position(offsets.getOrDefault(group, 0L), 0), "ä"));
  }

  @Override
  public ObjectNode settings(QueueDefinition queue, MetadataImage image) {
    return CheckpointJson.object().put("name", queue.name());
  }

  @Override
  public ObjectNode progress(QueueDefinition queue, long maxUnsettled) {
    beforeQueue.run();
    if (unavailable.contains(queue.name())) {
      throw ErrorCode.LEADER_NOT_AVAILABLE.exception("no coordinator");
    }
    long position = offsets.getOrDefault(queue.name(), 0L);
    ObjectNode progress = CheckpointJson.object();
    progress.putArray("positions").add(position);
    if (unsettled <= maxUnsettled) {
      ArrayNode records = progress.putObject("checkpoint").putArray("unsettled");
      for (int i = 0; i < unsettled; i++) {
        records.addObject().put("partition", 0).put("offset", position + i);
      }
    }
    return progress;
  }

  @Override
  public Map<Integer, PartitionOffsets> ranges(TopicImage topic) {
    return Map.of();
  }

  @Override
  public JsonNode registry(MetadataImage image) {
    return CheckpointJson.object().put("nextId", image.registry().nextId());
  }
}
