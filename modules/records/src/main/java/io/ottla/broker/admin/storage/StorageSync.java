package io.ottla.broker.admin.storage;

import io.ottla.broker.admin.AuthorizedAdmin;
import io.ottla.broker.admin.monitor.NodeQueries;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.remote.BucketIdentity;
import io.ottla.common.time.MonotonicClock;
import io.ottla.common.wire.replica.StorageMessages.SyncRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * One run of {@code ottla storage sync}: a scatter-gather of uploads over the leaders, followed by a checkpoint. The
 * uploads are repeated if a leader changes meanwhile, because the partition may have been missed by both leaders.
 */
final class StorageSync {
  private static final int MAX_ROUNDS = 5;
  private static final int MAX_LISTED = 20;
  /** The time for the checkpoint if the uploads have used up the timeout. */
  private static final long LEAST_TIMEOUT_MS = 5_000;

  private final AuthorizedAdmin cluster;
  private final NodeQueries nodes;
  private final MonotonicClock clock;
  private final long deadlineMs;

  StorageSync(AuthorizedAdmin cluster, NodeQueries nodes, MonotonicClock clock, Duration timeout) {
    this.cluster = cluster;
    this.nodes = nodes;
    this.clock = clock;
    this.deadlineMs = clock.millis() + timeout.toMillis();
  }

  void run() {
    // While producers run, the uploads cover only positions that were read before them. The last checkpoint reports a
    // failure that persists.
    checkpoint(Math.clamp((deadlineMs - clock.millis()) / 2, 1, LEAST_TIMEOUT_MS));
    List<String> failures = uploadRecords();
    // A checkpoint is useful even if one partition has failed.
    failures.addAll(checkpoint(Math.max(LEAST_TIMEOUT_MS, deadlineMs - clock.millis())));
    if (!failures.isEmpty()) {
      throw ErrorCode.REMOTE_STORAGE_UNAVAILABLE.exception("The sync is incomplete. "
          + failures.stream().limit(MAX_LISTED).collect(Collectors.joining(" "))
          + (failures.size() > MAX_LISTED ? " There are " + (failures.size() - MAX_LISTED) + " more errors." : ""));
    }
  }

  private List<String> checkpoint(long timeoutMs) {
    MetadataImage image = cluster.image();
    BrokerRegistration writer = image.brokers().values().stream().filter(BucketIdentity::hasBucket)
        .min(Comparator.comparing(BrokerRegistration::fenced)
            .thenComparing(broker -> broker.brokerId() != cluster.brokerId()))
        .orElseThrow(() -> ErrorCode.INVALID_CONFIG.exception("No broker has a bucket."));
    return send(image, writer, true, timeoutMs).join();
  }

  private List<String> uploadRecords() {
    for (int round = 1;; round++) {
      MetadataImage before = cluster.image();
      List<String> failures = uploadOnce(before);
      cluster.requireLatest();
      if (haveSameLeaders(before, cluster.image())) {
        return failures;
      }
      if (round == MAX_ROUNDS || clock.millis() >= deadlineMs) {
        failures.add("Leaders have changed during the uploads.");
        return failures;
      }
    }
  }

  private List<String> uploadOnce(MetadataImage image) {
    List<String> failures = new ArrayList<>();
    Set<Integer> leaders = new TreeSet<>();
    image.forEachPartition((topic, number, state) -> {
      if (image.remote().topic(topic.id()) == null) {
        return;
      }
      if (state.leader() == PartitionState.NO_LEADER) {
        failures.add("Partition " + topic.name() + "-" + number + " has no leader.");
      } else {
        leaders.add(state.leader());
      }
    });
    long timeoutMs = Math.max(1, deadlineMs - clock.millis());
    List<CompletableFuture<List<String>>> pending =
        leaders.stream().map(id -> send(image, image.broker(id).orElseThrow(), false, timeoutMs)).toList();
    pending.forEach(broker -> failures.addAll(broker.join()));
    return failures;
  }

  private static boolean haveSameLeaders(MetadataImage before, MetadataImage after) {
    return before.remote().topics().keySet().stream().map(id -> before.topic(id).orElseThrow())
        .allMatch(topic -> IntStream.range(0, topic.partitions().size())
            .allMatch(number -> after.partition(topic.id(), number)
                .map(now -> now.leaderEpoch() == topic.partitions().get(number).leaderEpoch()).orElse(true)));
  }

  /** Returns a future of the broker's failures, which never fails itself. */
  private CompletableFuture<List<String>> send(MetadataImage image, BrokerRegistration broker, boolean checkpoint,
      long timeoutMs) {
    String name = "Broker " + broker.brokerId();
    return nodes
        .storageSync(broker,
            new SyncRequest(cluster.clusterId(), broker.brokerId(), image.index(), checkpoint, timeoutMs))
        .handle((response, error) -> error != null
            ? List.of(name + " has not confirmed " + (checkpoint ? "the checkpoint." : "its uploads."))
            : response.failures().stream().map(failure -> name + ": " + failure).toList());
  }
}
