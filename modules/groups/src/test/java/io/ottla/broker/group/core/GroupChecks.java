package io.ottla.broker.group.core;

import io.ottla.common.id.TopicIdPartition;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Checks the invariants I45 to I48 against the responses that the simulated consumers receive. */
final class GroupChecks {
  /** A member holds a partition until it confirms that it has processed the records, or its session expires. */
  private record Claim(String member, long untilMs) {}

  /** The member that last read a partition, and the epoch of the newest coordinator that assigned it to that member. */
  private record Reader(String member, int leaderEpoch, long atMs) {}

  private final GroupSim sim;
  private final Map<TopicIdPartition, BitSet> processed = new HashMap<>();
  private final Map<TopicIdPartition, Claim> claims = new HashMap<>();
  private final Map<TopicIdPartition, Long> minCommitted = new HashMap<>();
  private final Map<TopicIdPartition, Reader> readers = new HashMap<>();
  /** The group's first position in each partition. The group must process every record from that offset on. */
  private final Map<TopicIdPartition, Long> firstPositions = new HashMap<>();
  private final Map<TopicIdPartition, Set<Long>> starts = new HashMap<>();
  private final Map<TopicIdPartition, String> committers = new HashMap<>();
  /** The explicit commits without a response. They may already have moved the group back to exactly their offset. */
  private final List<Map.Entry<TopicIdPartition, Long>> inFlight = new ArrayList<>();
  private int acceptedCommits;
  private int refusedCommits;

  GroupChecks(GroupSim sim) {
    this.sim = sim;
  }

  int acceptedCommits() {
    return acceptedCommits;
  }

  int refusedCommits() {
    return refusedCommits;
  }

  /** Records an offset at which the reset policy has started a consumer. */
  void onStart(TopicIdPartition partition, long offset) {
    starts.computeIfAbsent(partition, _ -> new HashSet<>()).add(offset);
  }

  void process(TopicIdPartition partition, long from, long next) {
    processed.computeIfAbsent(partition, _ -> new BitSet()).set((int) from, (int) next);
  }

  /** Returns the acknowledged offset of each partition that has a commit in flight. */
  Map<TopicIdPartition, Long> beforeCommitsInFlight() {
    Map<TopicIdPartition, Long> offsets = new HashMap<>();
    inFlight.forEach(commit -> offsets.put(commit.getKey(), minCommitted.getOrDefault(commit.getKey(), 0L)));
    return offsets;
  }

  /**
   * I45, I46: a member receives its assigned partitions and its positions in them.
   *
   * @param earlier the result of {@link #beforeCommitsInFlight} when the positions were read. Those commits may have
   *     been applied only afterwards
   */
  void onAssignment(String member, Assignment assignment, long calledAtMs, SimLeader at,
      Map<TopicIdPartition, Long> earlier) {
    for (Assignment.Part part : assignment.parts()) {
      if (isClaimedByOther(part.id(), member)) {
        throw sim.violation("I45: " + part.id() + " is given to " + member + " while another works on it");
      }
      Position position = part.position();
      Reader before = readers.get(part.id());
      long lowest = Math.min(minCommitted.getOrDefault(part.id(), 0L), earlier.getOrDefault(part.id(), Long.MAX_VALUE));
      int newest = before != null && before.member().equals(member) ? before.leaderEpoch() : 0;
      boolean isNew = newest < at.epoch();
      readers.put(part.id(), new Reader(member, Math.max(newest, at.epoch()), sim.nowMs()));
      if (position != null && firstPositions.putIfAbsent(part.id(), position.offset()) == null
          && !(position.offset() == 0 && sim.isNew(part.id()))
          && !starts.getOrDefault(part.id(), Set.of()).contains(position.offset())) {
        throw sim.violation("I48: " + member + " is the first in " + part.id() + " and begins at " + position.offset());
      }
      if (isNew && position != null && position.offset() < lowest && sim.topicName(part.id()).isPresent()
          && !inFlight.contains(Map.entry(part.id(), position.offset()))) {
        throw sim
            .violation("I46: " + member + " begins in " + part.id() + " at " + position.offset() + ", but " + lowest
                + " was committed");
      }
      claims.put(part.id(), new Claim(member, calledAtMs + GroupSim.SESSION_MS));
      if (isNew) {
        sim.log(member + " begins with " + part.topic() + "-" + part.id().partition() + " at " + position);
      }
    }
  }

  /** I45: a Kafka consumer owns a partition, and its session lasts at least until the given time. */
  void onOwns(String member, TopicIdPartition partition, long untilMs) {
    if (isClaimedByOther(partition, member)) {
      throw sim.violation("I45: " + member + " owns " + partition + " together with " + claims.get(partition));
    }
    claims.put(partition, new Claim(member, untilMs));
    readers.put(partition, new Reader(member, 0, sim.nowMs()));
  }

  void onRelease(String member, TopicIdPartition partition) {
    claims.computeIfPresent(partition, (_, claim) -> claim.member().equals(member) ? null : claim);
  }

  /** I46: a Kafka consumer has fetched the offset at which it starts to read a partition. */
  void onFetchedOffset(String member, TopicIdPartition partition, long offset) {
    firstPositions.putIfAbsent(partition, 0L);
    long lowest = minCommitted.getOrDefault(partition, 0L);
    if (offset < lowest) {
      throw sim.violation("I46: " + member + " starts " + partition + " at " + offset + ", below the commit " + lowest);
    }
  }

  /** I46, I47: like {@link #onCommit}, and a Kafka consumer never moves back another member's commit. */
  void onKafkaCommit(String member, TopicIdPartition partition, long offset, @Nullable Boolean accepted) {
    long lowest = minCommitted.getOrDefault(partition, 0L);
    if (Boolean.TRUE.equals(accepted) && offset < lowest && !member.equals(committers.get(partition))) {
      throw sim.violation("I46: " + member + " moves the commit of " + partition + " from " + lowest + " to " + offset);
    }
    onCommit(member, partition, offset, accepted);
  }

  private boolean isClaimedByOther(TopicIdPartition partition, String member) {
    Claim claim = claims.get(partition);
    return claim != null && !claim.member().equals(member) && claim.untilMs() >= sim.nowMs();
  }

  /** Returns whether the member holds the partition and its session cannot have expired yet. */
  boolean isClaimedBy(TopicIdPartition partition, String member) {
    Claim claim = claims.get(partition);
    return claim != null && claim.member().equals(member) && claim.untilMs() >= sim.nowMs();
  }

  /** Records a request by which a member confirms that it has processed all delivered records. */
  void onProcessed(String member) {
    claims.values().removeIf(claim -> claim.member().equals(member));
  }

  void onCommitSent(TopicIdPartition partition, long offset) {
    inFlight.add(Map.entry(partition, offset));
  }

  void onCommitEnded(TopicIdPartition partition, long offset) {
    inFlight.remove(Map.entry(partition, offset));
  }

  /** I47: records the outcome of a commit. {@code accepted} is null if the outcome is unknown. */
  void onCommit(String member, TopicIdPartition partition, long offset, @Nullable Boolean accepted) {
    onCommit(member, partition, offset, accepted, false);
  }

  /**
   * @param wasOwner whether the member held the partition when the coordinator received the commit. The next owner's
   *     poll does not wait for replication here, so it can start before the commit has its response
   */
  void onCommit(String member, TopicIdPartition partition, long offset, @Nullable Boolean accepted, boolean wasOwner) {
    if (accepted == null) {
      minCommitted.computeIfPresent(partition, (_, lowest) -> Math.min(lowest, offset));
    } else if (accepted) {
      acceptedCommits++;
      if (!wasOwner && isClaimedByOther(partition, member)) {
        throw sim.violation("I47: a commit of " + member + " counts for " + partition + ", on which another works");
      }
      minCommitted.put(partition, offset);
      committers.put(partition, member);
    } else {
      refusedCommits++;
    }
  }

  /** I48: every partition has an owner, and some member has processed each record from the group's first position. */
  int delivered(FakeTopics topics, long readSinceMs) {
    int records = 0;
    for (Topics.Topic topic : topics.byName().values()) {
      for (int number = 0; number < topic.partitions(); number++) {
        TopicIdPartition partition = new TopicIdPartition(topic.id(), number);
        Reader reader = readers.get(partition);
        Long begin = firstPositions.get(partition);
        if (begin == null || reader == null || reader.atMs() < readSinceMs) {
          throw sim.violation("I48: nobody reads " + partition);
        }
        int missing = processed.getOrDefault(partition, new BitSet()).nextClearBit(begin.intValue());
        if (missing < sim.end(partition)) {
          throw sim.violation(
              "I48: nobody got record " + missing + " of " + partition + ", which ends at " + sim.end(partition));
        }
        records += missing - begin.intValue();
      }
    }
    return records;
  }
}
