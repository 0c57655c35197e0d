package io.ottla.benchmarks.queues;

import io.ottla.benchmarks.cluster.BenchmarkFailure;
import io.ottla.benchmarks.cluster.Cluster;
import io.ottla.benchmarks.cluster.KafkaCluster;
import io.ottla.benchmarks.cluster.Wait;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ShareGroupDescription;
import org.apache.kafka.clients.admin.ShareMemberDescription;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.consumer.ShareConsumer;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.jspecify.annotations.Nullable;

/** A share group, whose workers are share consumers. */
final class ShareGroup implements WorkQueue {
  private static final Duration WAIT = Duration.ofMillis(100);
  private static final String HEARTBEAT_INTERVAL = "share.heartbeat.interval.ms";

  /** How a worker acquires and acknowledges records. */
  enum Mode {
    /** The client's default: it acquires whole stored batches, and acknowledges them with the next poll. */
    DEFAULT,
    /** It acquires at most the limit, and waits for the result of its acknowledgements, as an HTTP worker does. */
    SYNC
  }

  private final Cluster cluster;
  private final Backlog backlog;
  private final Mode mode;
  private final String group;
  /** Whether the cluster divides the partitions among the members. */
  private final boolean rebalances;

  ShareGroup(Backlog backlog, Mode mode) throws Exception {
    this.cluster = backlog.cluster();
    this.rebalances = cluster instanceof KafkaCluster;
    this.backlog = backlog;
    this.mode = mode;
    this.group = backlog.topic();
    configure("share.auto.offset.reset", "earliest", AlterConfigOp.OpType.SET);
  }

  @Override
  public Backlog backlog() {
    return backlog;
  }

  /** Members learn of assignments through heartbeats, so the interval is short until the group is balanced. */
  @Override
  public List<Worker> join(int workers, int batch) throws Exception {
    if (rebalances) {
      configure(HEARTBEAT_INTERVAL, "200", AlterConfigOp.OpType.SET);
    }
    List<Member> members = new ArrayList<>();
    for (int i = 0; i < workers; i++) {
      members.add(new Member(batch));
    }
    Wait.until("all members of " + group + " have their assignments", () -> {
      members.forEach(member -> member.poll(Duration.ZERO));
      return isBalanced(workers);
    });
    if (rebalances) {
      configure(HEARTBEAT_INTERVAL, null, AlterConfigOp.OpType.DELETE);
    }
    members.forEach(member -> member.poll(Duration.ZERO));
    return List.copyOf(members);
  }

  private boolean isBalanced(int workers) throws Exception {
    ShareGroupDescription description;
    try {
      description = cluster.admin().describeShareGroups(List.of(group)).all().get().values().iterator().next();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof GroupIdNotFoundException) {
        return false;
      }
      throw e;
    }
    Collection<ShareMemberDescription> members = description.members();
    return members.size() == workers && description.targetAssignmentEpoch() == description.groupEpoch()
        && members.stream().allMatch(member -> (!rebalances || member.memberEpoch() == description.groupEpoch())
            && !member.assignment().topicPartitions().isEmpty());
  }

  private void configure(String name, @Nullable String value, AlterConfigOp.OpType operation) throws Exception {
    cluster.admin().incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, group),
        List.of(new AlterConfigOp(new ConfigEntry(name, value), operation)))).all().get();
  }

  private final class Member implements Worker {
    private final ShareConsumer<byte[], byte[]> consumer;
    private final int batch;
    /** The consumer only logs an exception that its callback throws. */
    private @Nullable RuntimeException failure;

    Member(int batch) {
      this.batch = batch;
      consumer = new KafkaShareConsumer<>(Map.of("bootstrap.servers", cluster.bootstrapServers(), "group.id", group,
          "share.acquire.mode", mode == Mode.DEFAULT ? "batch_optimized" : "record_limit", "max.poll.records", batch),
          new ByteArrayDeserializer(), new ByteArrayDeserializer());
      consumer.setAcknowledgementCommitCallback(this::confirm);
      consumer.subscribe(List.of(backlog.topic()));
    }

    private void confirm(Map<TopicIdPartition, Set<Long>> offsets, @Nullable Exception error) {
      if (error != null) {
        failure = new BenchmarkFailure("An acknowledgement failed", error);
        return;
      }
      try {
        offsets.forEach((partition, all) -> all.forEach(offset -> backlog.acknowledge(partition.partition(), offset)));
      } catch (BenchmarkFailure e) {
        failure = e;
      }
    }

    @Override
    public void work() {
      poll(WAIT);
    }

    void poll(Duration timeout) {
      ConsumerRecords<byte[], byte[]> records = consumer.poll(timeout);
      if (mode != Mode.DEFAULT && records.count() > batch) {
        throw new BenchmarkFailure("A poll returned " + records.count() + " records; the limit is " + batch);
      }
      records.forEach(record -> backlog.checkValue(record.value()));
      if (mode == Mode.SYNC && !records.isEmpty()) {
        consumer.commitSync();
      }
      if (failure != null) {
        throw failure;
      }
    }

    @Override
    public void close() {
      consumer.close();
    }
  }
}
