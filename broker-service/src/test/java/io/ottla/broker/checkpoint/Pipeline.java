package io.ottla.broker.checkpoint;

import io.ottla.broker.catalog.MetadataLogView;
import io.ottla.broker.group.core.OffsetCommit;
import io.ottla.broker.group.core.Position;
import io.ottla.broker.group.core.TopicPartition;
import io.ottla.broker.records.fetch.PartitionOffsets;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.RemoteRecord;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueSettings;
import io.ottla.common.metadata.remote.RemoteLog;
import io.ottla.common.metadata.remote.RemoteTopic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A model of logs, groups and a queue around real checkpoint writers. Each topic has one partition, and each group has
 * the name of the topic that it consumes. The queue reads {@code jobs}, and its dead letters go to {@code dead}.
 */
final class Pipeline implements StateSource {
  static final String COORDINATORS = "coordinators";
  static final String CONTROLLERS = "controllers";

  final TestCluster cluster = new TestCluster();
  final Map<String, Log> logs = new TreeMap<>();
  final Map<String, Long> offsets = new TreeMap<>();
  /** The groups whose offset is a start position. */
  final Set<String> starting = new HashSet<>();
  final NavigableSet<Long> unsettled = new TreeSet<>();
  /** Has the topics without a leader, {@link #COORDINATORS} and {@link #CONTROLLERS}. */
  final Set<String> unavailable = new HashSet<>();
  long nextJob;
  long redriven;
  boolean reportsStableOffsets;
  boolean skipsCatchUp;

  final class Log {
    final UUID id;
    /** For each record, the offset of the input that it results from. */
    final List<Long> records = new ArrayList<>();
    int start;
    int uploaded;
    /** The first offset of an open transaction, or -1. */
    int open = -1;

    private Log(UUID id) {
      this.id = id;
    }

    void append(int count) {
      for (int i = 0; i < count; i++) {
        records.add(-1L);
      }
    }

    int stable() {
      return open < 0 ? records.size() : open;
    }

    void upload(int end) {
      uploaded = end;
      cluster.log.add(new RemoteRecord.Log(id, 0, new RemoteLog(1, "m", 0, end, 0, end)));
    }

    void upload() {
      upload(stable());
    }
  }

  /** A broker's view, whose image stays behind from {@link #freeze} until it catches up. */
  final class View extends MetadataLogView {
    private long frozenAt = -1;

    private View(int brokerId) {
      super(brokerId, cluster.log);
    }

    void freeze() {
      frozenAt = cluster.log.end();
    }

    @Override
    public MetadataImage image() {
      return frozenAt < 0 ? super.image() : cluster.log.image(frozenAt);
    }

    @Override
    public boolean catchUp(Duration timeout) {
      boolean responds = !unavailable.contains(CONTROLLERS);
      if (responds && !skipsCatchUp) {
        frozenAt = -1;
      }
      return responds;
    }

    @Override
    public long recordTimeMs() {
      return cluster.nowMs;
    }
  }

  View view(int brokerId) {
    return new View(brokerId);
  }

  CheckpointWriter writer(BrokerView view, long maxBytes) {
    return new CheckpointWriter(cluster.store, view, this, new CheckpointSecrets(List.of()), maxBytes, cluster.budget);
  }

  /** Returns a topic's log, and creates the topic on its first use. Only {@code totals} is compacted. */
  Log log(String topic) {
    return logs.computeIfAbsent(topic, _ -> {
      UUID id = cluster.log.create(topic, 1, 1, 2);
      cluster.log.add(new RemoteRecord.Topic(id,
          topic.equals("totals") ? RemoteTopic.Kind.COPY : RemoteTopic.Kind.TIERED, 1, 1, List.of()));
      return new Log(id);
    });
  }

  void delete(String topic) {
    cluster.log.delete(topic);
    logs.remove(topic);
    offsets.remove(topic);
  }

  void createQueue(long start) {
    nextJob = start;
    cluster.log.add(new MetadataRecord.QueueRecord(new QueueDefinition("work", new UUID(5, 5), 1, log("jobs").id, 0,
        "latest", 0, List.of(start), new QueueSettings(30_000, 5, List.of(0L), "dead", 2000), null)));
  }

  /** Writes the output of a group's next records, and commits their offsets. */
  void transform(String input, String output, int max) {
    for (int i = 0; i < max && offsets.getOrDefault(input, 0L) < log(input).stable(); i++) {
      log(output).records.add(offsets.getOrDefault(input, 0L));
      offsets.merge(input, 1L, Long::sum);
      starting.remove(input);
    }
  }

  void receive(int max) {
    for (int i = 0; i < max && nextJob < log("jobs").stable(); i++) {
      unsettled.add(nextJob++);
    }
  }

  /** Writes a job's result or its dead letter, and settles the job. */
  void settle(long job, String output) {
    log(output).records.add(job);
    unsettled.remove(job);
  }

  /** Returns the commit that a restore gives a group, or a missing node. */
  static JsonNode restoredCommit(JsonNode checkpoint, String group) {
    return List.of(CheckpointJson.COVERED_GROUPS, CheckpointJson.GROUPS).stream()
        .flatMap(list -> checkpoint.path(list).valueStream()).filter(one -> one.path("group").asString().equals(group))
        .findFirst().orElseGet(CheckpointJson::object).at("/offsets/0");
  }

  static JsonNode restoredQueue(JsonNode checkpoint) {
    return checkpoint.at(checkpoint.has(CheckpointJson.COVERED_QUEUES) ? "/covered_queues/0" : "/queues/0");
  }

  /** Returns whether a restored queue delivers a job. */
  static boolean delivers(JsonNode queue, long job) {
    return job >= queue.at(queue.has("checkpoint") ? "/checkpoint/next_offsets/0" : "/positions/0").asLong()
        || queue.at("/checkpoint/unsettled").valueStream().anyMatch(one -> one.path("offset").asLong() == job);
  }

  private void requireCoordinators() {
    if (unavailable.contains(COORDINATORS)) {
      throw ErrorCode.LEADER_NOT_AVAILABLE.exception("no coordinator");
    }
  }

  @Override
  public List<String> groups(int partition) {
    requireCoordinators();
    return offsets.keySet().stream().filter(name -> TestCluster.partition(name) == partition).toList();
  }

  @Override
  public List<OffsetCommit> offsets(String group, boolean awaitTransactions) {
    long offset = Objects.requireNonNull(offsets.get(group));
    return List.of(new OffsetCommit(new TopicPartition(group, 0), new Position(offset, 0), "at " + offset,
        starting.contains(group)));
  }

  @Override
  public ObjectNode settings(QueueDefinition queue, MetadataImage image) {
    return CheckpointJson.object().put("name", queue.name()).put("dead_letter_topic", "dead");
  }

  @Override
  public ObjectNode progress(QueueDefinition queue, long maxUnsettled) {
    requireCoordinators();
    ObjectNode progress = CheckpointJson.object();
    progress.putArray("positions").add(unsettled.isEmpty() ? nextJob : unsettled.first());
    if (unsettled.size() <= maxUnsettled) {
      ObjectNode page = progress.putObject("checkpoint");
      page.putArray("next_offsets").add(nextJob);
      ArrayNode records = page.putArray("unsettled");
      unsettled.forEach(offset -> records.addObject().put("partition", 0).put("offset", offset));
      page.putArray("copies");
      ObjectNode letters = page.putObject("dead_letters");
      letters.putArray("redrive_offsets").add(redriven);
      letters.putArray("windows");
      letters.putArray("signers").addObject().put("public_key", "k");
    }
    return progress;
  }

  @Override
  public Map<Integer, PartitionOffsets> ranges(TopicImage topic) {
    Log log = logs.get(topic.name());
    return log == null || unavailable.contains(topic.name()) ? Map.of()
        : Map.of(0,
            new PartitionOffsets(log.start, log.stable(), reportsStableOffsets ? log.stable() : log.records.size()));
  }

  @Override
  public JsonNode registry(MetadataImage image) {
    return cluster.registry(image);
  }
}
