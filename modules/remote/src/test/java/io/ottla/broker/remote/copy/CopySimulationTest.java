package io.ottla.broker.remote.copy;

import static io.ottla.broker.remote.copy.CopiedPartition.DELETE_DELAY_MS;
import static io.ottla.broker.remote.copy.CopiedPartition.table;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.partition.CompactedReplicas;
import io.ottla.broker.remote.bucket.BucketException;
import io.ottla.broker.remote.format.Manifest;
import io.ottla.broker.remote.store.RemoteCommits.Kind;
import io.ottla.broker.remote.store.RemoteCommits.Outcome;
import io.ottla.common.error.OttlaException;
import io.ottla.common.wire.admin.CommitRemoteLogsRequest.Commit;
import io.ottla.seeds.SeedRange;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Copies and restores a partition while producers, the cleaner, elections and faults act between the steps. */
class CopySimulationTest {
  @Tag("simulation")
  @Test
  void everyCopyAndEveryRestoredLogHasTheTableOfTheCommittedRecords() {
    SeedRange.configured().forEach(seed -> new Run(seed).run());
  }

  private static final class Run {
    private static final int ROUNDS = 12;

    private final Random random;
    private final CopiedPartition source = new CopiedPartition();
    private final CompactedReplicas replicas = source.replicas;
    /** All committed records, by offset. */
    private final NavigableMap<Long, String> history = new TreeMap<>();
    private final List<Runnable> openTransactions = new ArrayList<>();
    private final List<Commit> delayed = new ArrayList<>();
    private boolean faults = true;

    Run(long seed) {
      random = new Random(seed);
    }

    void run() {
      source.bucket.delayPuts(_ -> faults && random.nextInt(40) == 0);
      source.bucket.fail(BucketException.Reason.UNAVAILABLE, _ -> faults && random.nextInt(60) == 0);
      source.network = this::send;
      source.beforeStep = () -> act(faults ? random.nextInt(3) : 0);
      for (int round = 0; round < ROUNDS; round++) {
        advanceSource();
      }
      drill();
      faults = false;
      openTransactions.forEach(Runnable::run);
      source.bucket.completeLatePuts();
      source.sync();
      source.nowMs += CopySweep.PERIOD_MS;
      source.sweepAfter(DELETE_DELAY_MS);
      assertThat(source.copied()).isEqualTo(replicas.records(replicas.image().partition(replicas.id().topicId(), 0)
          .orElseThrow().leader()));
      assertThat(source.bucket.keys().stream().filter(key -> key.endsWith(".log"))
          .mapToLong(key -> source.bucket.bytes(key).length).sum()).as("bytes after the sweep")
          .isEqualTo(source.view().log().bytes());
    }

    private void advanceSource() {
      act(random.nextInt(8));
      PartitionCopy copy = source.copy();
      attempt(() -> copy.refresh(true));
      attempt(copy::sweep);
      source.nowMs += random.nextInt(2) * DELETE_DELAY_MS;
      attempt(copy::sweep);
      var _ = source.copied(); // fails if an object of the committed copy is missing
    }

    /** Restores the committed copy while the source continues. */
    private void drill() {
      if (source.view().log().manifest() == null) {
        return;
      }
      long minEnd = source.view().log().endOffset();
      CopiedPartition target = source.restored();
      target.beforeStep = () -> {
        switch (random.nextInt(10)) {
          case 0 -> target.replicas.restart(1 + random.nextInt(3), random);
          case 1 -> advanceSource();
          default -> {
          }
        }
      };
      for (int attempts = 0; target.view().download() != null; attempts++) {
        assertThat(attempts).as("attempts to download").isLessThan(200);
        if (attempt(target::download).contains("replaced its copy")) {
          return;
        }
      }
      long end = target.replicas.log().logEndOffset();
      assertThat(end).isGreaterThanOrEqualTo(minEnd);
      for (int broker : CompactedReplicas.BROKERS) {
        check(target.replicas.records(broker), target.replicas.log().logStartOffset(), end);
      }
    }

    private void check(NavigableMap<Long, String> records, long start, long end) {
      assertThat(history.entrySet()).containsAll(records.entrySet());
      assertThat(table(records.values())).isEqualTo(table(history.subMap(start, end).values()));
    }

    /** Checks every manifest, because a restore also takes one that is not committed. */
    private Outcome send(Commit commit) {
      if (commit.leaderEpoch() == replicas.leader().epoch()) {
        String key = Objects.requireNonNull(commit.log().manifest());
        Manifest manifest = source.inspector().load(key);
        check(source.recordsOf(key), manifest.startOffset(), manifest.endOffset());
      }
      if (faults && random.nextInt(5) == 0) {
        delayed.add(commit);
        return new Outcome(Kind.UNKNOWN, "The request has timed out.");
      }
      return source.decide(commit);
    }

    private static String attempt(Runnable work) {
      try {
        work.run();
        return "";
      } catch (BucketException | OttlaException e) {
        return String.valueOf(e.getMessage());
      }
    }

    private void act(int actions) {
      for (int i = 0; i < actions; i++) {
        int choice = random.nextInt(100);
        if (choice < 50) {
          String[] records = records();
          remember(replicas.write(records), records);
        } else if (choice < 58) {
          begin();
        } else if (choice < 72) {
          if (!openTransactions.isEmpty()) {
            openTransactions.remove(random.nextInt(openTransactions.size())).run();
          }
        } else if (choice < 88) {
          replicas.compact();
          replicas.compact();
        } else {
          disturb();
        }
      }
    }

    private void disturb() {
      long start = replicas.log().logStartOffset();
      switch (random.nextInt(8)) {
        case 0 -> replicas.elect(1 + random.nextInt(3));
        case 1 -> replicas.restart(1 + random.nextInt(3), random);
        case 2 -> replicas.deleteBelow(Math.min(start + random.nextInt(8), replicas.leader().stable().end()));
        case 3 -> source.bucket.completeLatePuts();
        default -> {
          if (!delayed.isEmpty()) {
            source.decide(delayed.remove(random.nextInt(delayed.size())));
          }
        }
      }
    }

    private void begin() {
      String[] records = records();
      long offset = replicas.log().logEndOffset();
      long producer = replicas.begin(records);
      boolean commit = random.nextBoolean();
      openTransactions.add(() -> {
        replicas.end(producer, commit);
        if (commit) {
          remember(offset, records);
        }
      });
    }

    private String[] records() {
      return IntStream.range(0, 1 + random.nextInt(3))
          .mapToObj(_ -> "k" + random.nextInt(30)
              + (random.nextInt(4) == 0 ? "" : "=" + random.nextInt(1_000) + "x".repeat(random.nextInt(150))))
          .toArray(String[]::new);
    }

    private void remember(long offset, String[] records) {
      for (int i = 0; i < records.length; i++) {
        history.put(offset + i, records[i]);
      }
    }
  }
}
