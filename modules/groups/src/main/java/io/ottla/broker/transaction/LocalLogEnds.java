package io.ottla.broker.transaction;

import io.ottla.broker.partition.DirectPartition;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Reads the ends of the partitions that this broker leads.
 *
 * @param hosted returns a partition of which this broker has a replica, or null
 */
public record LocalLogEnds(Function<TopicIdPartition, @Nullable DirectPartition> hosted) implements LogEndCalls {
  @Override
  public CompletableFuture<Ends> read(List<Led> partitions, long timeoutMs) {
    try {
      return CompletableFuture.completedFuture(new Ends(partitions.stream().map(this::end).toList()));
    } catch (OttlaException e) {
      return CompletableFuture.failedFuture(e);
    }
  }

  private BackupPoint.LogEnd end(Led led) {
    DirectPartition partition = hosted.apply(led.id());
    if (partition == null) {
      throw ErrorCode.NOT_LEADER.exception("The broker has no replica of partition " + led.id() + ".");
    }
    long highWatermark = partition.highWatermark(led.leaderEpoch());
    List<BackupPoint.OpenTransaction> open = new ArrayList<>();
    partition.producers().openBefore(Long.MAX_VALUE).forEach((producerId, entry) -> {
      if (entry.openOffset() < highWatermark) {
        open.add(new BackupPoint.OpenTransaction(producerId, entry.openOffset()));
      }
    });
    return new BackupPoint.LogEnd(led.id().partition(), highWatermark, open);
  }
}
