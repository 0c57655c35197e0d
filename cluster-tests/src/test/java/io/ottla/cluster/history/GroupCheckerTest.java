package io.ottla.cluster.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.history.Event.Reader;
import io.ottla.cluster.history.Event.Seen;
import io.ottla.cluster.history.Violation.Rule;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Histories of consumer groups and pipelining producers. Each starts with four acknowledged records. */
class GroupCheckerTest {
  private static final String TOPIC = "orders";
  private static final Terms TERMS = new Terms(true, Duration.ofNanos(50));

  private final List<Event> events = new ArrayList<>();

  @BeforeEach
  void produceFourRecords() {
    for (int offset = 0; offset < 4; offset++) {
      events.add(produce(offset, offset, 10));
    }
    events.add(read("inspection", Reader.FINAL, 0, 4, 1_000));
  }

  private static Event produce(long offset, long start, long end) {
    return new Event.Produce("p", 101, TOPIC, "k", "v" + offset, start, end, Outcome.OK, 0, offset, "");
  }

  private static Event read(String process, Reader reader, long from, long to, long time) {
    return new Event.Read(process, reader, 101, TOPIC, 0, from, time, time + 1, Outcome.OK,
        LongStream.range(from, to).mapToObj(offset -> new Seen(offset, "k", "v" + offset)).toList(), "");
  }

  /** The member receives the offsets from {@code from} up to {@code to} and sends a commit at the given time. */
  private void consume(String member, long assignedAt, long from, long to, long commitAt, Outcome outcome) {
    events.add(read(member, Reader.GROUP, from, to, assignedAt));
    events.add(new Event.Commit(member, TOPIC, 0, assignedAt, from, to, commitAt, commitAt + 5, outcome, ""));
  }

  private void query(long offset, long time) {
    events.add(new Event.CommittedOffset("g", TOPIC, 0, offset, time, time + 1));
  }

  private Set<Rule> violated() {
    return HistoryChecker.check(events::forEach, TERMS).counts().keySet();
  }

  @Test
  void aPartitionMayMoveAfterTheLastCommitOfItsOwner(@TempDir Path directory) throws IOException {
    consume("g/a", 100, 0, 2, 110, Outcome.OK);
    consume("g/b", 120, 2, 4, 130, Outcome.OK);
    query(4, 200);
    Path file = directory.resolve("history.jsonl");
    try (HistoryWriter writer = new HistoryWriter(file)) {
      events.forEach(writer::add);
    }
    Verdict verdict = HistoryChecker.check(new HistoryFile(file), TERMS);
    assertThat(verdict.violations()).isEmpty();
    assertThat(verdict.operations()).containsEntry("commit OK", 2L);
  }

  @Test
  void aPartitionThatIsAssignedBeforeItsOwnerHasReleasedItHasTwoOwners() {
    consume("g/a", 100, 0, 2, 125, Outcome.OK);
    consume("g/b", 120, 2, 4, 140, Outcome.OK);
    assertThat(violated()).containsExactly(Rule.TWO_OWNERS);
  }

  @Test
  void anAcceptedCommitOfAnExpiredMemberOverlapsEveryLaterOwner() {
    consume("g/b", 120, 0, 2, 130, Outcome.OK);
    consume("g/c", 140, 2, 4, 150, Outcome.OK);
    consume("g/a", 100, 0, 1, 300, Outcome.OK);
    assertThat(HistoryChecker.check(events::forEach, TERMS).counts()).containsEntry(Rule.TWO_OWNERS, 2L)
        .containsOnlyKeys(Rule.TWO_OWNERS, Rule.COMMIT_WENT_BACK);
  }

  @Test
  void aPausedMemberIsNoOwnerUnlessItsCommitIsAccepted() {
    consume("g/b", 120, 0, 4, 130, Outcome.OK);
    consume("g/a", 100, 0, 2, 300, Outcome.FAIL);
    consume("g/c", 125, 0, 2, 300, Outcome.INFO);
    assertThat(violated()).isEmpty();
  }

  @Test
  void aLateCommitResponseDoesNotExtendOwnership() {
    consume("g/a", 100, 0, 2, 118, Outcome.OK);
    consume("g/b", 120, 2, 4, 130, Outcome.OK);
    assertThat(violated()).isEmpty();
  }

  @Test
  void aMemberMayReceiveAPartitionAgain() {
    consume("g/a", 100, 0, 1, 110, Outcome.OK);
    consume("g/b", 120, 1, 2, 130, Outcome.OK);
    consume("g/a", 140, 2, 4, 150, Outcome.OK);
    assertThat(violated()).isEmpty();
  }

  @Test
  void groupsAreIndependent() {
    consume("g/a", 100, 0, 4, 130, Outcome.OK);
    consume("h/a", 110, 0, 4, 140, Outcome.OK);
    assertThat(violated()).isEmpty();
  }

  @Test
  void anOwnerThatResumesBeforeAnAcknowledgedCommitRevealsALostCommit() {
    consume("g/a", 100, 0, 2, 110, Outcome.OK);
    consume("g/b", 120, 1, 4, 130, Outcome.OK);
    assertThat(violated()).containsExactly(Rule.COMMIT_WENT_BACK);
  }

  @Test
  void aQueryMayBeStaleOnlyWithinTheLease() {
    consume("g/a", 100, 0, 4, 110, Outcome.OK);
    query(Event.NOWHERE, 160);
    assertThat(violated()).isEmpty();
    query(Event.NOWHERE, 170);
    assertThat(violated()).containsExactly(Rule.COMMIT_WENT_BACK);
  }

  @Test
  void anOffsetThatAQueryHasReturnedMustNotDecrease() {
    consume("g/a", 100, 0, 2, 110, Outcome.OK);
    consume("g/a", 100, 2, 4, 120, Outcome.INFO);
    query(4, 200);
    query(2, 300);
    assertThat(violated()).containsExactly(Rule.COMMIT_WENT_BACK);
  }

  @Test
  void theEvidenceOfARegressionNamesTheCommitsOfTheLowerOffset() {
    consume("g/b", 120, 0, 4, 130, Outcome.OK);
    query(2, 300);
    consume("g/unknown", 100, 0, 2, 298, Outcome.INFO);
    consume("g/rejected", 100, 0, 2, 299, Outcome.FAIL);
    consume("g/other-offset", 100, 0, 1, 299, Outcome.INFO);
    consume("h/other-group", 100, 0, 2, 110, Outcome.OK);
    consume("h/other-group", 100, 2, 4, 120, Outcome.OK);
    consume("g/c", 400, 2, 4, 410, Outcome.OK);
    assertThat(HistoryChecker.check(events::forEach, TERMS).violations()).hasSize(2)
        .allSatisfy(violation -> assertThat(violation.toString())
            .containsSubsequence("COMMIT_WENT_BACK", "commits of offset 2", "g/rejected", "FAIL", "g/unknown", "INFO")
            .doesNotContain("other-offset", "other-group"));
  }

  @Test
  void aRecordBetweenTwoOwnersIsNotDelivered() {
    consume("g/a", 100, 0, 2, 110, Outcome.OK);
    consume("g/b", 120, 3, 4, 130, Outcome.OK);
    consume("h/a", 100, 0, 4, 110, Outcome.OK);
    assertThat(violated()).containsExactly(Rule.NOT_DELIVERED);
  }

  @Test
  void theRecordsOfAPartitionWithoutAnOwnerAreNotDelivered() {
    consume("g/a", 100, 0, 4, 110, Outcome.OK);
    events.add(new Event.Produce("p", 101, TOPIC, "other", "w", 20, 21, Outcome.OK, 1, 0, ""));
    assertThat(violated()).contains(Rule.NOT_DELIVERED);
  }

  @Test
  void aGroupWithoutAnAcknowledgedCommitProvesNothing() {
    consume("g/a", 100, 0, 4, 110, Outcome.FAIL);
    assertThat(violated()).containsExactly(Rule.NO_SUCCESS);
  }

  @Test
  void pipelinedRecordsMustBeStoredInTheOrderOfSending() {
    events.set(0, produce(0, 1, 10));
    events.set(1, produce(1, 0, 11));
    assertThat(violated()).containsExactly(Rule.KEY_ORDER);
  }

  @Test
  void pipelinedRecordsMayBeAcknowledgedInAnyOrder() {
    events.set(0, produce(1, 1, 9));
    events.set(1, produce(0, 0, 10));
    assertThat(violated()).isEmpty();
  }
}
