package io.ottla.cluster.groups;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.history.Terms;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The judge of the fault test finds each fault that it is there for. */
class GroupHistoryTest {
  private final GroupHistory history = new GroupHistory(100);

  private void gets(String member, int partition, long askedAt, long answeredAt, String... records) {
    history.delivered(member, Map.of(partition, List.of(records)), askedAt, answeredAt);
  }

  @Test
  void aRecordThatNobodyGotIsMissing() {
    history.acknowledged("a");
    history.acknowledged("b");
    gets("m1", 0, 1, 2, "a");
    assertThat(history.missing()).containsExactly("b");
  }

  @Test
  void aPartitionGoesToAnotherWhenItsOwnerPollsAgain() {
    gets("m1", 0, 1, 2, "a");
    history.polls("m1", 10);
    gets("m2", 0, 11, 12, "b");
    history.polls("m2", 20);
    assertThat(history.sharedPartitions()).isEmpty();
  }

  @Test
  void twoMembersHaveAPartitionAtATime() {
    gets("m1", 0, 1, 2, "a");
    gets("m2", 0, 3, 4, "b");
    history.polls("m1", 10);
    history.polls("m2", 20);
    assertThat(history.sharedPartitions()).hasSize(1);
  }

  @Test
  void afterASessionOfSilenceAPartitionMayGoToAnother() {
    gets("m1", 0, 1, 2, "a");
    gets("m2", 0, 150, 160, "b");
    history.polls("m2", 170);
    history.polls("m1", 200);
    assertThat(history.sharedPartitions()).isEmpty();
  }

  @Test
  void aSessionMayHaveBeenRenewedAtAnyTimeDuringThePoll() {
    gets("m1", 0, 1, 20, "a");
    gets("m2", 0, 90, 102, "b");
    history.polls("m2", 110);
    gets("m3", 1, 1, 20, "c");
    gets("m4", 1, 90, 100, "d");
    history.polls("m4", 110);
    history.polls("m1", 200);
    history.polls("m3", 200);
    assertThat(history.sharedPartitions()).singleElement().asString().contains("m3", "m4");
  }

  @Test
  void offsetsGoBackOrGetLost() {
    long lease = Terms.USUAL.lease().toNanos();
    history.committed(Map.of(0, 5L, 1, 7L), 0, 1);
    history.committed(Map.of(0, 6L, 1, 7L), 2, 3);
    history.committed(Map.of(0, 5L, 1, 7L), lease + 2, lease + 3);
    assertThat(history.lostCommits()).isEmpty();
    history.committed(Map.of(0, 5L), lease + 3, lease + 4);
    assertThat(history.lostCommits()).hasSize(2);
  }
}
