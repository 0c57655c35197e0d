package io.ottla.broker.coordinator;

import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.coordinator.core.StateRecord;
import io.ottla.broker.partition.Leadership;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.formats.Murmur2;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A partition of an internal topic, as its coordinator uses it in one leader epoch.
 *
 * @param partitions the partition count of the internal topic
 */
public record StatePartition(TopicIdPartition id, int partitions, int brokerId, Leadership leadership) {
  public static OttlaException notCoordinator() {
    return ErrorCode.NOT_COORDINATOR.exception("The coordinator is starting or has moved. Retry the request.");
  }

  /** Returns the partition of an internal topic that stores the state of a key. Its leader coordinates the key. */
  public static int partitionOf(String key, int partitions) {
    return Murmur2.partition(key.getBytes(StandardCharsets.UTF_8), partitions);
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
    return partitionOf(key, partitions) == id.partition();
  }

  void replay(Consumer<StateRecord> reader) {
    leadership.replay(
        record -> reader
            .accept(new StateRecord(Objects.requireNonNullElse(record.key(), new byte[0]), record.value())));
  }

  /**
   * Reveals a result once the records that it depends on are committed. This is the only way from a state machine to a
   * response. The future fails only with an {@link OttlaException}, and its callbacks must be short.
   */
  public <A> CompletableFuture<A> whenCommitted(CoordinatorResult<A> decided) {
    CompletableFuture<A> response = new CompletableFuture<>();
    completeWhenCommitted(decided, response);
    return response;
  }

  <A> void completeWhenCommitted(CoordinatorResult<A> decided, CompletableFuture<A> response) {
    leadership.committed(decided.offset()).thenAccept(committed -> {
      if (!committed || !(decided.appended() || leadership.isCertain())) {
        response.completeExceptionally(failure(decided.appended(), committed));
        return;
      }
      switch (decided.result()) {
        case CoordinatorResult.Accepted<A>(A value) -> response.complete(value);
        case CoordinatorResult.Rejected<A>(ErrorCode error, String message) ->
            response.completeExceptionally(new OttlaException(error, message));
      }
    });
  }

  private static OttlaException failure(boolean appended, boolean committed) {
    if (appended) {
      return ErrorCode.INDETERMINATE.exception("The coordinator moved or had too few in-sync replicas before the "
          + "request was committed, so the outcome is unknown.");
    }
    return ErrorCode.NOT_COORDINATOR.exception(committed
        ? "The coordinator has lost contact with the controllers and may have moved. Retry the request."
        : "The coordinator has moved or has too few in-sync replicas. Retry the request.");
  }
}
