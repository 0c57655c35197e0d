package io.ottla.broker.coordinator;

import io.ottla.broker.coordinator.core.Opaque;
import io.ottla.broker.coordinator.core.StateRecord;
import io.ottla.broker.group.core.GroupCoordinator;
import io.ottla.broker.partition.Leadership;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.MetadataImage;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/**
 * A partition of an internal topic, as its coordinator uses it in one leader epoch.
 *
 * @param partitions the partition count of the internal topic
 */
public record StatePartition(TopicIdPartition id, int partitions, int brokerId, Leadership leadership) {
  public static OttlaException notCoordinator() {
    return ErrorCode.NOT_COORDINATOR.exception("The coordinator is starting or has moved. Retry the request.");
  }

  /**
   * Returns whether this leadership is current in an image. A coordinator uses only such images, so its successor's
   * metadata is at least as recent as any that the stored records depend on.
   */
  public boolean isLedIn(MetadataImage image) {
    return image.partition(id.topicId(), id.partition())
        .filter(state -> state.leader() == brokerId && state.leaderEpoch() == leadership.epoch()).isPresent();
  }

  /** Returns whether this partition stores the state of a key. */
  public boolean owns(String key) {
    return GroupCoordinator.partitionOf(key, partitions) == id.partition();
  }

  /** Replays the log, and returns the latest record of each key that is not deleted. */
  public Collection<StateRecord> latestRecords() {
    Map<Opaque, StateRecord> latest = new HashMap<>();
    leadership.replay(record -> {
      byte[] key = Objects.requireNonNullElse(record.key(), new byte[0]);
      if (record.value() == null) {
        latest.remove(new Opaque(key));
      } else {
        latest.put(new Opaque(key), new StateRecord(key, record.value()));
      }
    });
    return latest.values();
  }

  /**
   * Returns a future that completes with a result once the records that the result depends on are committed.
   *
   * @param appended whether the operation itself has appended records
   */
  public <A> CompletableFuture<A> whenCommitted(A result, long endOffset, boolean appended) {
    CompletableFuture<A> response = new CompletableFuture<>();
    leadership.committed(endOffset).thenAccept(committed -> {
      if (committed && (appended || leadership.isCertain())) {
        response.complete(result);
      } else {
        response.completeExceptionally(appended
            ? ErrorCode.INDETERMINATE
                .exception("The coordinator changed before the request was committed, so the outcome is unknown.")
            : notCoordinator());
      }
    });
    return response;
  }
}
