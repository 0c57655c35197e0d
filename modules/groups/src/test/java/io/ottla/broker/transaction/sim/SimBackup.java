package io.ottla.broker.transaction.sim;

import io.ottla.broker.transaction.TransactionCall;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Takes backup points in the steps of {@code ClusterBackupPoints}. Several attempts can run at once. */
final class SimBackup {
  private static final List<Integer> PARTITIONS = List.of(0);

  /** The number of points that were accepted and checked. */
  long points;

  private final Cluster cluster;
  private final World world;

  SimBackup(Cluster cluster) {
    this.cluster = cluster;
    this.world = cluster.world;
  }

  /** The pause is often too short for the reads. */
  void attempt() {
    long owner = world.random.nextLong();
    call(new TransactionCall.PauseCommits(PARTITIONS, owner, world.about(20)), before -> {
      if (!before.isOk()) {
        call(new TransactionCall.ResumeCommits(PARTITIONS, owner), _ -> {});
        return;
      }
      cluster.network.call(() -> "a backup reads the offsets", 1, cluster.groups.committed(),
          offsets -> readEnds(new ArrayList<>(),
              ends -> call(new TransactionCall.ResumeCommits(PARTITIONS, owner), after -> {
                if (offsets.isOk() && after.isOk()
                    && (after.value().equals(before.value()) || world.has(Bug.BACKUP_TRUSTS_ITS_PAUSE))) {
                  points++;
                  cluster.history.checkBackup(ends, offsets.value());
                }
              })));
    });
  }

  private void call(TransactionCall<TransactionCall.Stamps> call, Consumer<Reply<TransactionCall.Stamps>> done) {
    cluster.network.call(call::toString, 1, cluster.transactions.endpoint(call), done);
  }

  /** Reads the high watermarks one after the other. */
  private void readEnds(List<Long> ends, Consumer<List<Long>> done) {
    if (ends.size() == DataLeaders.PARTITIONS) {
      done.accept(ends);
      return;
    }
    world.afterPause(() -> {
      ReferenceLog log = cluster.history.log(ends.size());
      long highWatermark = log.entries().size();
      ends.add(world.has(Bug.BACKUP_ENDS_AT_STABLE_OFFSETS) ? log.stableOffset(highWatermark) : highWatermark);
      readEnds(ends, done);
    });
  }
}
