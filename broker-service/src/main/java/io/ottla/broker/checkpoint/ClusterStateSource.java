package io.ottla.broker.checkpoint;

import io.ottla.broker.coordinator.CoordinatorRouter;
import io.ottla.broker.coordinator.RetryPolicy;
import io.ottla.broker.group.GroupCall;
import io.ottla.broker.group.GroupCalls;
import io.ottla.broker.group.core.GroupDescription;
import io.ottla.broker.group.core.OffsetCommit;
import io.ottla.broker.queue.AuthorizedQueues;
import io.ottla.broker.queue.QueueAdmin;
import io.ottla.broker.queue.QueueBackups;
import io.ottla.broker.queue.QueueCall;
import io.ottla.broker.queue.core.Checkpoint;
import io.ottla.broker.records.RecordGateway;
import io.ottla.broker.records.fetch.PartitionOffsets;
import io.ottla.broker.registry.RegistryExport;
import io.ottla.broker.runtime.Futures;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.queue.QueueDefinition;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Reads the state from the coordinators and leaders on all brokers. */
public final class ClusterStateSource implements StateSource {
  private static final RetryPolicy POLICY = RetryPolicy.query(5_000, 2_000, RetryPolicy::isTransient);
  private static final long TRANSACTION_WAIT_MS = 1_000;

  private final CoordinatorRouter<GroupCalls> groups;
  private final QueueBackups queues;
  private final RecordGateway records;
  private final Formats formats;

  /** The JSON of the REST API, which backups also store. */
  public interface Formats {
    ObjectNode queue(QueueAdmin.Described queue);

    ObjectNode page(AuthorizedQueues.Backup page);

    JsonNode registry(RegistryExport export);
  }

  public ClusterStateSource(CoordinatorRouter<GroupCalls> groups, QueueBackups queues, RecordGateway records,
      Formats formats) {
    this.groups = groups;
    this.queues = queues;
    this.records = records;
    this.formats = formats;
  }

  @Override
  public List<String> groups(int partition) {
    GroupCall.ListGroups call = new GroupCall.ListGroups(List.of(partition));
    return groups.query(partition, POLICY, coordinator -> coordinator.call(call, POLICY.attemptMs())).stream()
        .map(GroupDescription.Summary::group).toList();
  }

  @Override
  public List<OffsetCommit> offsets(String group, boolean awaitTransactions) {
    if (awaitTransactions) {
      // A producer learns of its commit before the markers are written. Only this form of the request waits for them.
      Futures.await(groups.send(group, one -> one.call(new GroupCall.Committed(group), POLICY.attemptMs())),
          TRANSACTION_WAIT_MS);
    }
    return groups.call(group, POLICY, () -> {},
        (coordinator, _, timeoutMs, _) -> coordinator.call(new GroupCall.Committed(group, true), timeoutMs));
  }

  @Override
  public ObjectNode settings(QueueDefinition queue, MetadataImage image) {
    return formats.queue(queues.describe(queue, image)).without(List.of("counts", "last_failure"));
  }

  @Override
  public ObjectNode progress(QueueDefinition queue, long maxUnsettled) {
    ObjectNode progress = CheckpointJson.object();
    QueueCall.Status status = queues.status(queue, POLICY);
    status.positions().forEach(progress.putArray("positions")::add);
    if (status.held()) {
      progress.put("blocked_reason", QueueCall.Status.HELD_REASON);
    }
    AuthorizedQueues.Backup page = queues.page(queue, null, POLICY);
    ObjectNode all = formats.page(page).without("next_page");
    ArrayNode unsettled = all.withArrayProperty("unsettled");
    ArrayNode copies = all.withArrayProperty("copies");
    while (unsettled.size() + copies.size() <= maxUnsettled) {
      Checkpoint.Cursor next = page.page().next();
      if (next == null) {
        return progress.set("checkpoint", all);
      }
      page = queues.page(queue, next, POLICY);
      ObjectNode more = formats.page(page);
      more.path("unsettled").forEach(record -> unsettled.add(CheckpointJson.pack(record)));
      more.path("copies").forEach(record -> copies.add(CheckpointJson.pack(record)));
    }
    return progress;
  }

  @Override
  public Map<Integer, PartitionOffsets> ranges(TopicImage topic) {
    // The responses have no records, and clients that exhaust the memory budget must not hold the positions back.
    return records.ranges(topic.name(), IntStream.range(0, topic.partitions().size()).boxed().toList(),
        HeldMemory.unlimited());
  }

  @Override
  public JsonNode registry(MetadataImage image) {
    return formats.registry(RegistryExport.ofAll(image.registry()));
  }
}
