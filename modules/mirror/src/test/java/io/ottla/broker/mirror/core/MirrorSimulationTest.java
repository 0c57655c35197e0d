package io.ottla.broker.mirror.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.ottla.broker.log.Batches;
import io.ottla.broker.mirror.LeaderLog;
import io.ottla.broker.partition.CompactedReplicas;
import io.ottla.broker.partition.LocalReplica;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.record.BatchCleaning;
import io.ottla.common.record.Expansion;
import io.ottla.seeds.DetectingSeeds;
import io.ottla.seeds.SeedRange;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Random;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Copies a partition into three real logs while both sides change leaders, and the source deletes, compacts or loses
 * records. A copy must end as an exact copy, or as diverged with the records that it had before the source's loss.
 */
class MirrorSimulationTest {
  enum Bug {
    NONE,
    NO_CHECK_AFTER_A_LEADER_CHANGE,
    CHECKS_ONLY_THE_END_OFFSET,
    TRUSTS_A_LOW_HIGH_WATERMARK,
    COPIES_ABORTED_RECORDS,
    SKIPS_TO_THE_HIGH_WATERMARK,
    SKIPS_AN_EMPTY_END_WITHOUT_ACCEPTANCE
  }

  @Tag("simulation")
  @Test
  void aCopyEqualsItsSourceOrHasDiverged() {
    SeedRange.configured().times(5).forEach(seed -> new Run(seed, Bug.NONE).run());
  }

  @ParameterizedTest
  @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "NONE")
  void anInjectedBugIsDetected(Bug bug) {
    long seed = new DetectingSeeds("mirror", 500).find(bug.name(),
        one -> catchThrowable(() -> new Run(one, bug).run()) instanceof AssertionError);
    new Run(seed, Bug.NONE).run();
  }

  private static final class Run {
    private static final Expansion EXPANSION = Expansion.upTo(0);

    private final Random random;
    private final Bug bug;
    private final ModelSource source;
    private final CompactedReplicas replicas = new CompactedReplicas();
    /** Every record that a consumer of the source could see at any time. */
    private final Set<Map.Entry<Long, String>> history = new HashSet<>();
    private final boolean compacts;
    private PartitionMirror copy;
    private int localEpoch;
    private int knownEpoch;
    private long nowMs = Batches.NOW;
    /** The local records when the source lost its tail, or null. */
    private @Nullable NavigableMap<Long, String> beforeLoss;

    Run(long seed, Bug bug) {
      this.random = new Random(seed * 7919);
      this.bug = bug;
      this.source = new ModelSource(random);
      this.compacts = seed % 2 == 0;
      lead();
    }

    void run() {
      for (int step = 0; step < 120; step++) {
        act();
        if (random.nextInt(3) > 0) {
          fetch(this::act);
        }
      }
      if (!compacts) {
        loseTail();
      }
      source.settle();
      while (source.endTransaction()) {
        history.addAll(source.records().entrySet());
      }
      history.addAll(source.records().entrySet());
      if (compacts) {
        source.withheld = random.nextInt(12);
        if (random.nextBoolean()) {
          source.endWithoutBatch();
        }
      }
      for (int step = 0; step < 200 && !copy.progress().diverged() && !isComplete(); step++) {
        replicas.replicate();
        nowMs += 1_000;
        if (copy.progress().emptyFrom() >= 0 && source.withheld == 0) { // the operator has checked the source
          copy.acceptEmptyEnd(source.end());
        }
        fetch(() -> {});
      }
      replicas.replicate();
      CompactedReplicas.BROKERS.forEach(broker -> check(replicas.records(broker)));
    }

    private boolean isComplete() {
      return knownEpoch == source.leaderEpoch && copy.progress().checkedAtMs() >= 0
          && replicas.log().logEndOffset() == source.end() && replicas.log().logStartOffset() == source.start();
    }

    private void check(NavigableMap<Long, String> local) {
      assertThat(history).containsAll(local.entrySet());
      if (copy.progress().diverged()) {
        long start = replicas.log().logStartOffset(); // may have followed a deletion that preceded the loss
        assertThat(start).as("the log start of a diverged copy").isLessThanOrEqualTo(source.start());
        assertThat(beforeLoss).as("the source has lost records").isNotNull();
        assertThat(local).as("the records of a diverged copy").isEqualTo(beforeLoss.tailMap(start));
        return;
      }
      assertThat(isComplete()).as("the copy is complete").isTrue();
      if (compacts) {
        assertThat(ModelSource.latestOffsets(local)).isEqualTo(ModelSource.latestOffsets(source.records()));
      } else {
        assertThat(local).isEqualTo(source.records());
      }
    }

    private void loseTail() {
      replicas.replicate();
      beforeLoss = replicas.records(1);
      source.truncate();
      for (int writes = random.nextInt(12); writes > 0; writes--) {
        source.write(random.nextInt(4) == 0);
      }
      if (random.nextInt(3) == 0) {
        replicas.elect(1 + random.nextInt(3));
        lead();
      }
    }

    private void act() {
      int choice = random.nextInt(100);
      if (choice < 40) {
        source.write(choice < 12);
      } else if (choice < 55) {
        source.endTransaction();
      } else if (choice < 75) {
        replicas.replicate();
      } else if (choice < 85) {
        source.settle();
      } else {
        disturb();
      }
      history.addAll(source.records().entrySet());
    }

    private void disturb() {
      switch (random.nextInt(7)) {
        case 0 -> replicas.elect(1 + random.nextInt(3));
        case 1 -> replicas.restart(1 + random.nextInt(3), random);
        case 2, 3 -> source.changeLeader();
        case 4 -> source.deleteRecords();
        default -> {
          if (compacts && random.nextBoolean()) {
            source.compact();
          } else if (compacts) {
            replicas.replicate();
            replicas.compact();
          }
        }
      }
    }

    /** @param inFlight runs between the source's response and its arrival */
    private void fetch(Runnable inFlight) {
      if (localEpoch != replicas.leader().epoch()) {
        lead();
      }
      try {
        long offset = copy.nextOffset();
        if (offset == PartitionMirror.WAIT) {
          return;
        }
        int epoch = source.leaderEpoch;
        boolean fenced = knownEpoch != epoch;
        Fetched fetched = source.fetch(offset, 50 + random.nextInt(1_000));
        LocalReplica receiver = replicas.leader().replica();
        inFlight.run();
        if (!receiver.serves()) {
          return; // the process that awaited the response has lost power
        }
        if (fenced || (fetched == null && source.leaderEpoch != epoch)) {
          knownEpoch = source.leaderEpoch;
          copy.interrupt();
        } else if (fetched == null) {
          copy.onOutOfRange(offset, source.start(), source.highWatermark());
        } else {
          apply(offset, fetched);
        }
      } catch (OttlaException e) {
        assertThat(localEpoch).as("the epoch after: %s", e).isLessThan(replicas.leader().epoch());
      }
    }

    /** A stale high watermark at the log start can be inside a batch. The copy must reject that batch, and retry. */
    private void apply(long offset, Fetched fetched) {
      try {
        copy.onFetched(offset, fetched, nowMs, EXPANSION);
        if (!fetched.batches().hasRemaining()) {
          copy.onEmptyResponse(offset, nowMs);
        }
      } catch (OttlaException e) {
        if (e.code() != ErrorCode.CORRUPT_BATCH || fetched.highWatermark() > fetched.logStart()) {
          throw e;
        }
        copy.interrupt();
      }
    }

    private void lead() {
      localEpoch = replicas.leader().epoch();
      knownEpoch = source.leaderEpoch;
      LocalLog log = new LeaderLog(replicas.leader());
      copy = new PartitionMirror(log, new RecordingTopic()) {
        @Override
        public void interrupt() {
          if (bug != Bug.NO_CHECK_AFTER_A_LEADER_CHANGE) {
            super.interrupt();
          }
        }

        @Override
        boolean isAccepted(long stableEnd) {
          return bug == Bug.SKIPS_AN_EMPTY_END_WITHOUT_ACCEPTANCE || super.isAccepted(stableEnd);
        }

        @Override
        long startOfCheck() {
          return bug == Bug.CHECKS_ONLY_THE_END_OFFSET ? log.end() : super.startOfCheck();
        }

        @Override
        void onShorterSource() {
          if (bug == Bug.TRUSTS_A_LOW_HIGH_WATERMARK) {
            diverge();
          } else {
            super.onShorterSource();
          }
        }

        @Override
        StoredBatches convert(Fetched fetched, long from, long nowMs, Expansion expansion) {
          StoredBatches stored = super.convert(bug != Bug.COPIES_ABORTED_RECORDS ? fetched
              : new Fetched(fetched.batches(), List.of(), fetched.logStart(), fetched.stableEnd(),
                  fetched.highWatermark()),
              from, nowMs, expansion);
          return bug != Bug.SKIPS_TO_THE_HIGH_WATERMARK || stored.end() > from ? stored
              : new StoredBatches(BatchCleaning.vacancy(from, fetched.highWatermark() - 1, 0), fetched.highWatermark(),
                  false, true, null);
        }
      };
    }
  }
}
