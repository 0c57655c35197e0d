package io.ottla.broker.transaction;

import io.ottla.broker.coordinator.CoordinatorRouter;
import io.ottla.broker.group.GroupAdmin;
import io.ottla.broker.group.GroupCall;
import io.ottla.broker.group.GroupGateway;
import io.ottla.broker.group.core.GroupDescription;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.runtime.Futures;
import io.ottla.broker.transaction.core.CommitPause;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.TopicImage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

/**
 * Takes a {@link BackupPoint} between the start and the end of a {@link CommitPause} at all transaction coordinators.
 * The point is valid if no coordinator has changed or decided a commit in between.
 *
 * @param groups sends requests as the broker itself
 * @param peers returns the partitions of the broker at an INTERNAL endpoint
 */
public record ClusterBackupPoints(BrokerView view, CoordinatorRouter<TransactionCalls> coordinators,
    GroupGateway groups, LogEndCalls local, Function<Endpoint, LogEndCalls> peers) implements BackupPointGateway {
  private static final long TIMEOUT_MS = 3_000;
  private static final int CONCURRENT_GROUPS = 32;
  private static final int PARTITION_BYTES = 256;

  @Override
  public BackupPoint take(Predicate<String> topics, Predicate<String> selectedGroups, HeldMemory memory) {
    if (view.image().level() < MetadataLevel.RELEASE_0_5) {
      throw ErrorCode.UNSUPPORTED_LEVEL.exception("A backup point needs " + MetadataLevel.FEATURE + " "
          + MetadataLevel.RELEASE_0_5 + ". Finish the upgrade of the cluster.");
    }
    try {
      return attempt(topics, selectedGroups, memory);
    } catch (OttlaException e) {
      // The attempt has changed nothing, whichever outcome its own requests had.
      throw ErrorCode.BUSY.exception("Cannot take a backup point: " + e.getMessage());
    }
  }

  private BackupPoint attempt(Predicate<String> topics, Predicate<String> selectedGroups, HeldMemory memory) {
    long owner = ThreadLocalRandom.current().nextLong();
    Map<Integer, CommitPause.Stamp> before;
    BackupPoint point;
    try {
      before = stamps(partitions -> new TransactionCall.PauseCommits(partitions, owner, CommitPause.MAX_MS));
      catchUp(); // a leader that was replaced before this moment may lack a marker
      // The offsets come first, so that the point has the records that a group produced before its commit.
      List<BackupPoint.Group> offsets = offsets(topics, selectedGroups, memory);
      point = new BackupPoint(ends(topics, memory), offsets);
      if (before.isEmpty()) {
        catchUp(); // the cluster's first transaction may have created the coordinators
      }
    } catch (RuntimeException e) {
      try {
        resume(owner);
      } catch (OttlaException unreachable) {
        e.addSuppressed(unreachable); // the coordinator resumes by its own timer
      }
      throw e;
    }
    if (!resume(owner).equals(before)) {
      throw ErrorCode.BUSY.exception("A transaction committed, or its coordinator changed, while the offsets were "
          + "being read. Retry the request.");
    }
    return point;
  }

  private Map<Integer, CommitPause.Stamp> resume(long owner) {
    return stamps(partitions -> new TransactionCall.ResumeCommits(partitions, owner));
  }

  private Map<Integer, CommitPause.Stamp>
      stamps(Function<List<Integer>, TransactionCall<TransactionCall.Stamps>> call) {
    Map<Integer, CommitPause.Stamp> all = new HashMap<>();
    coordinators
        .queryAll(_ -> true, TIMEOUT_MS, (broker, partitions) -> broker.call(call.apply(partitions), TIMEOUT_MS))
        .forEach(part -> all.putAll(part.byPartition()));
    return all;
  }

  private void catchUp() {
    try {
      if (!view.catchUp(Duration.ofMillis(TIMEOUT_MS))) {
        throw ErrorCode.BUSY.exception("The controllers did not respond. Retry the request.");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw ErrorCode.BUSY.exception("This broker is stopping.");
    }
  }

  private List<BackupPoint.Group> offsets(Predicate<String> topics, Predicate<String> selected, HeldMemory memory) {
    return groups.groups().stream().map(GroupDescription.Summary::group).filter(selected)
        .gather(Gatherers.mapConcurrent(CONCURRENT_GROUPS,
            name -> new BackupPoint.Group(name, groups.call(new GroupCall.Committed(name, true)))))
        .map(group -> new BackupPoint.Group(group.name(), GroupAdmin
            .charged(group.offsets().stream().filter(one -> topics.test(one.partition().topic())).toList(), memory)))
        .toList();
  }

  private List<BackupPoint.Topic> ends(Predicate<String> selected, HeldMemory memory) {
    MetadataImage image = view.image();
    List<TopicImage> topics =
        image.topics().stream().filter(topic -> !image.isInternal(topic) && selected.test(topic.name())).toList();
    Map<Integer, List<LogEndCalls.Led>> byLeader = new HashMap<>();
    for (TopicImage topic : topics) {
      memory.addUpToAll((long) PARTITION_BYTES * topic.partitions().size());
      for (int number = 0; number < topic.partitions().size(); number++) {
        PartitionState state = topic.partitions().get(number);
        byLeader.computeIfAbsent(state.leader(), _ -> new ArrayList<>())
            .add(new LogEndCalls.Led(new TopicIdPartition(topic.id(), number), state.leaderEpoch()));
      }
    }
    Map<TopicIdPartition, BackupPoint.LogEnd> ends = read(byLeader, image);
    return topics.stream()
        .map(topic -> new BackupPoint.Topic(topic.name(), topic.id(), IntStream.range(0, topic.partitions().size())
            .mapToObj(number -> Objects.requireNonNull(ends.get(new TopicIdPartition(topic.id(), number)))).toList()))
        .toList();
  }

  private Map<TopicIdPartition, BackupPoint.LogEnd> read(Map<Integer, List<LogEndCalls.Led>> byLeader,
      MetadataImage image) {
    Map<Integer, CompletableFuture<LogEndCalls.Ends>> responses = new HashMap<>();
    byLeader.forEach((leader, partitions) -> responses.put(leader, leader(leader, image).read(partitions, TIMEOUT_MS)));
    Map<TopicIdPartition, BackupPoint.LogEnd> ends = new HashMap<>();
    byLeader.forEach((leader, partitions) -> {
      CompletableFuture<LogEndCalls.Ends> response = Objects.requireNonNull(responses.get(leader));
      if (!Futures.await(response, TIMEOUT_MS)) {
        throw ErrorCode.BUSY.exception("Broker " + leader + " did not respond. Retry the request.");
      }
      List<BackupPoint.LogEnd> found = Futures.result(response).partitions();
      IntStream.range(0, partitions.size()).forEach(i -> ends.put(partitions.get(i).id(), found.get(i)));
    });
    return ends;
  }

  private LogEndCalls leader(int broker, MetadataImage image) {
    return broker == view.brokerId() ? local
        : image.broker(broker).flatMap(found -> found.endpoint(Endpoint.INTERNAL)).map(peers)
            .orElseThrow(() -> ErrorCode.BUSY.exception("A partition has no leader. Retry the request."));
  }
}
