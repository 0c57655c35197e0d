package io.ottla.cluster.history;

import io.ottla.cluster.history.Violation.Rule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Checks the consumer groups of a history. It assumes that each group starts at offset 0, consumes its topics to the
 * end, and never seeks.
 *
 * <p>A member that is paused, or whose session has expired, believes that it owns partitions that have moved to other
 * members. No broker can prevent that, so the checker counts only ownership that the coordinator has confirmed: from
 * the time at which a member received a partition until it sent its last accepted commit for that partition. The
 * member was the owner at both times and did not release the partition in between. Two such intervals overlap only if
 * the coordinator assigned the partition twice or accepted the commit of a former owner.
 */
final class GroupChecker {
  private static final int MAX_COMMITS_IN_EVIDENCE = 4;

  private final Duration lease;
  private final Findings findings;
  private final Map<GroupPartition, State> partitions = new HashMap<>();
  private final Set<Subscription> subscriptions = new HashSet<>();
  private final Set<String> groupsWithCommits = new HashSet<>();
  private final List<Regression> regressions = new ArrayList<>();

  private record Subscription(String group, String topic) {}

  private record GroupPartition(String group, TopicPartition partition) {
    @Override
    public String toString() {
      return partition + " in group " + group;
    }
  }

  private record Owner(String member, long assignedAt) {}

  /** A return to a lower offset. It is reported last, because the commit that caused it may end later. */
  private record Regression(State state, long offset, String evidence) {}

  private static final class State {
    final BitSet delivered = new BitSet();
    final Frontier acknowledged = new Frontier();
    final Frontier queried = new Frontier();
    final Map<Owner, Long> confirmedUntil = new HashMap<>();
    final Map<Long, List<Event.Commit>> commitsByOffset = new HashMap<>();
  }

  /** @param lease how long a coordinator that has been replaced may still respond to queries */
  GroupChecker(Duration lease, Findings findings) {
    this.lease = lease;
    this.findings = findings;
  }

  private static String groupOf(String process) {
    return process.substring(0, process.indexOf('/'));
  }

  private State state(String group, String topic, int partition) {
    subscriptions.add(new Subscription(group, topic));
    return partitions.computeIfAbsent(new GroupPartition(group, new TopicPartition(topic, partition)),
        _ -> new State());
  }

  void add(Event.Read read) {
    State state = state(groupOf(read.process()), read.topic(), read.partition());
    read.records().forEach(record -> state.delivered.set(Math.toIntExact(record.offset())));
  }

  void add(Event.Commit commit) {
    String group = groupOf(commit.process());
    State state = state(group, commit.topic(), commit.partition());
    state.commitsByOffset.computeIfAbsent(commit.offset(), _ -> new ArrayList<>()).add(commit);
    if (commit.outcome() != Outcome.OK) {
      return;
    }
    groupsWithCommits.add(group);
    long before = state.acknowledged.before(commit.start());
    if (commit.from() < before) {
      regressions.add(new Regression(state, commit.from(), "offset " + before + " was committed before " + commit));
    }
    state.acknowledged.add(commit.end(), commit.offset());
    state.confirmedUntil.merge(new Owner(commit.process(), commit.assignedAt()), commit.start(), Math::max);
  }

  void add(Event.CommittedOffset query) {
    State state = state(query.group(), query.topic(), query.partition());
    long known = query.start() - lease.toNanos();
    long before = Math.max(state.acknowledged.before(known), state.queried.before(known));
    if (query.offset() < before) {
      regressions
          .add(new Regression(state, query.offset(), "offset " + before + " was committed long before " + query));
    }
    state.queried.add(query.end(), query.offset());
  }

  void conclude(Collection<Sent> records) {
    regressions.forEach(this::report);
    partitions.forEach(this::checkOwners);
    for (Subscription subscription : subscriptions) {
      if (!groupsWithCommits.contains(subscription.group())) {
        findings.report(Rule.NO_SUCCESS, "group " + subscription.group() + " has no acknowledged commit");
      }
      records.stream().filter(record -> record.topic.equals(subscription.topic()))
          .flatMap(record -> record.places().stream()).forEach(place -> checkDelivered(subscription, place));
    }
  }

  /** Names the commits of the lower offset. A late one suggests a fencing error, and only early ones a lost commit. */
  private void report(Regression regression) {
    List<Event.Commit> commits = regression.state().commitsByOffset.getOrDefault(regression.offset(), List.of());
    List<Event.Commit> latest = commits.stream().sorted(Comparator.comparingLong(Event.Commit::end).reversed())
        .limit(MAX_COMMITS_IN_EVIDENCE).toList();
    findings.report(Rule.COMMIT_WENT_BACK, regression.evidence() + "; commits of offset " + regression.offset() + " ("
        + latest.size() + " of " + commits.size() + ", latest first): " + latest);
  }

  private void checkOwners(GroupPartition where, State state) {
    List<Map.Entry<Owner, Long>> owners = state.confirmedUntil.entrySet().stream()
        .sorted(Comparator.comparingLong(entry -> entry.getKey().assignedAt())).toList();
    Map.Entry<Owner, Long> latest = null;
    for (Map.Entry<Owner, Long> next : owners) {
      if (latest != null && next.getKey().assignedAt() < latest.getValue()) {
        findings.report(Rule.TWO_OWNERS, where + ": " + latest.getKey() + " was the owner until " + latest.getValue()
            + ", and " + next.getKey() + " until " + next.getValue());
      }
      if (latest == null || next.getValue() > latest.getValue()) {
        latest = next;
      }
    }
  }

  private void checkDelivered(Subscription subscription, Sent.Place place) {
    GroupPartition where = new GroupPartition(subscription.group(),
        new TopicPartition(subscription.topic(), place.partition()));
    State state = partitions.get(where);
    if (state == null || !state.delivered.get(Math.toIntExact(place.offset()))) {
      findings.report(Rule.NOT_DELIVERED, where + ": no member received offset " + place.offset());
    }
  }
}
