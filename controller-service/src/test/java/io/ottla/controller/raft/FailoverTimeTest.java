package io.ottla.controller.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.random.RandomSource;
import io.ottla.controller.raft.port.MemoryRaftLog;
import io.ottla.controller.raft.port.MemorySnapshotStore;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * How soon a new leader is active after the process of the old one has ended. Time is simulated, with seeded delays of
 * network, disk and scheduler, so the figures are the same in every run. They justify the refinements of
 * {@link Election}: without one of them a bound here is missed, as its message says.
 */
@Tag("always")
final class FailoverTimeTest {
  private static final int RUNS = 300;
  private static final int NOBODY = -1;

  /** Milliseconds of all runs, sorted. */
  private static double[] times(int voters, boolean busy) {
    double[] times = new double[RUNS];
    for (int seed = 0; seed < RUNS; seed++) {
      times[seed] = new Quorum(seed, voters, busy).failover() / 1_000.0;
    }
    Arrays.sort(times);
    System.out.printf("[Failover] voters=%d busy=%s p50=%.1f p90=%.1f p99=%.1f max=%.1f ms%n", voters, busy,
        at(times, 50), at(times, 90), at(times, 99), at(times, 100));
    return times;
  }

  private static double at(double[] sorted, int percent) {
    return sorted[Math.min(RUNS - 1, RUNS * percent / 100)];
  }

  @Test
  void ofThreeVoters() {
    double[] calm = times(3, false);
    assertThat(at(calm, 50)).as("campaign as soon as the leader's process has ended").isLessThan(20);
    assertThat(at(calm, 90)).as("a voter that learns of it late does not wait for its place in the order")
        .isLessThan(50);
    assertThat(at(times(3, true), 50))
        .as("voters campaign one after the other, and one with more of the log instead of the one that asks")
        .isLessThan(60);
  }

  @Test
  void ofFiveVoters() {
    double[] calm = times(5, false);
    assertThat(at(calm, 90)).as("of two candidates one waits for the other").isLessThan(40);
    assertThat(at(calm, 99)).as("voters that cannot be reached count when an election is lost").isLessThan(200);
  }

  private record Seeded(Random random) implements RandomSource {
    @Override
    public int nextInt(int bound) {
      return random.nextInt(bound);
    }

    @Override
    public long nextLong() {
      return random.nextLong();
    }
  }

  private record Event(long atUs, long order, Runnable action) {}

  /** Production cores with everything between them simulated; times in microseconds. */
  private static final class Quorum {
    private final PriorityQueue<Event> events = new PriorityQueue<>(
        Comparator.comparingLong(Event::atUs).thenComparingLong(Event::order));
    private final Random random;
    private final boolean busy;
    private final List<Node> nodes = new ArrayList<>();
    private long nowUs;
    private long order;
    private int dead = NOBODY;
    private int active = NOBODY;

    Quorum(long seed, int size, boolean busy) {
      this.random = new Random(seed);
      this.busy = busy;
      List<Voter> voters = new ArrayList<>();
      for (int id = 0; id < size; id++) {
        voters.add(new Voter(new ReplicaKey(id, new UUID(0, id + 1)), "localhost", 1));
      }
      VoterSet set = new VoterSet(voters);
      for (int id = 0; id < size; id++) {
        nodes.add(new Node(id, set));
      }
    }

    /** Elects a leader, lets it write for a second, ends its process, and returns how long the next one takes. */
    long failover() {
      awaitLeader();
      long endUs = nowUs + 1_000_000 + random.nextInt(50_000);
      long nextWriteUs = nowUs;
      for (long id = 1; nowUs < endUs; runNext()) {
        if (nowUs >= nextWriteUs) {
          nextWriteUs = nowUs + (busy ? 700 : 20_000);
          Node leader = nodes.get(active);
          leader.step(new RaftInput.Propose(id++, leader.core.report(nowUs / 1_000).term(), List.of(new byte[100])));
        }
      }
      dead = active;
      active = NOBODY;
      long deathUs = nowUs;
      ReplicaKey leader = new ReplicaKey(dead, new UUID(0, dead + 1));
      for (Node node : nodes) {
        boolean late = random.nextInt(busy ? 4 : 15) == 0;
        later(5_500 + random.nextInt(1_500) + (late ? random.nextInt(60_000) : 0),
            () -> node.step(new RaftInput.PeerGone(leader)));
      }
      awaitLeader();
      return nowUs - deathUs;
    }

    private void awaitLeader() {
      while (active == NOBODY) {
        runNext();
      }
    }

    private void runNext() {
      Event next = events.remove();
      nowUs = next.atUs();
      next.action().run();
    }

    private void later(long delayUs, Runnable action) {
      events.add(new Event(nowUs + delayUs, order++, action));
    }

    private long networkUs() {
      return 150L + random.nextInt(500) + (busy && random.nextInt(20) == 0 ? random.nextInt(20_000) : 0);
    }

    private long forceUs() {
      return busy ? 1_000 + random.nextInt(8_000) : 300 + random.nextInt(2_000);
    }

    private final class Node {
      private final int id;
      private final MemoryRaftLog log = new MemoryRaftLog();
      private final RaftCore core;
      private long threadFreeUs;
      private long diskFreeUs;

      Node(int id, VoterSet voters) {
        this.id = id;
        this.core = new RaftCore(new RaftIdentity("c", voters.voters().get(id).key(), voters), null,
            RaftConfig.FAST, HardState.INITIAL, log, new MemorySnapshotStore(),
            new Seeded(new Random(random.nextLong())),
            0);
        later(random.nextInt(10_000), this::tick);
      }

      private void tick() {
        step(new RaftInput.Tick());
        later(10_000, this::tick);
      }

      void step(RaftInput input) {
        if (id == dead) {
          return;
        }
        if (busy && random.nextInt(300) == 0) {
          threadFreeUs = Math.max(threadFreeUs, nowUs + random.nextInt(15_000));
        }
        if (threadFreeUs > nowUs) {
          later(threadFreeUs - nowUs, () -> step(input));
          return;
        }
        RaftOutput output = core.step(input, nowUs / 1_000);
        if (output.hardState() != null) {
          threadFreeUs = nowUs + forceUs();
        }
        long sentAfterUs = Math.max(0, threadFreeUs - nowUs);
        LogWrite write = output.logWrite();
        if (write != null) {
          diskFreeUs = Math.max(nowUs + sentAfterUs, diskFreeUs) + forceUs();
          later(diskFreeUs - nowUs, () -> written(write));
        }
        output.messages().forEach(message -> later(sentAfterUs + networkUs(), () -> arrive(message)));
        if (output.notices().stream().anyMatch(RaftNotice.LeaderActivated.class::isInstance)) {
          active = id;
        }
      }

      private void written(LogWrite write) {
        if (write.truncates()) {
          log.truncateFrom(write.truncateFrom());
        }
        log.append(write.entries());
        log.flush();
        step(new RaftInput.Persisted(write.writeId()));
      }

      private void arrive(RaftMessage message) {
        ReplicaKey to = message.envelope().to();
        if (to.nodeId() != dead) {
          nodes.get(to.nodeId()).step(new RaftInput.MessageReceived(message));
        } else if (message instanceof RaftMessage.Request) {
          step(new RaftInput.TransportFailed(to, message.envelope().requestId()));
        }
      }
    }
  }
}
