package io.ottla.broker.admin.monitor;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.admin.monitor.QuorumView.Members;
import io.ottla.broker.admin.monitor.QuorumView.Node;
import io.ottla.common.wire.QuorumMessages.QuorumStatusResponse;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class QuorumViewTest {
  private static QuorumView view(QuorumStatusResponse... responses) {
    return QuorumView.of(Members.UNKNOWN.updatedBy(List.of(responses)), List.of(responses), List.of());
  }

  @Test
  void theLeaderReportsTheLagOfAnUnreachableVoter() {
    assertThat(view(Statuses.of(1, "LEADER", 3, 1), Statuses.of(2, "FOLLOWER", 3, 1)))
        .isEqualTo(new QuorumView(1, 3L, 40L,
            List.of(new Node(1, true, "RUNNING", "LEADER", 3L, 40L, 40L, 0L, 0L, true),
                new Node(2, true, "RUNNING", "FOLLOWER", 3L, 40L, 40L, 0L, 10L, true),
                new Node(3, true, null, null, null, null, null, 5L, 900L, false)),
            List.of()));
  }

  @Test
  void aLeaderOfAnEarlierTermIsNotTheLeader() {
    assertThat(view(Statuses.of(1, "LEADER", 3, 1), Statuses.of(2, "CANDIDATE", 4, -1)).leaderId()).isNull();
    assertThat(view(Statuses.of(1, "LEADER", 3, 1), Statuses.of(2, "LEADER", 4, 2)).leaderId()).isEqualTo(2);
  }

  @Test
  void followersNameALeaderThatIsUnreachableButNotOneThatHasRestarted() {
    assertThat(view(Statuses.of(2, "FOLLOWER", 3, 1)).leaderId()).isEqualTo(1);
    QuorumView restarted = view(Statuses.starting(1, "c1"), Statuses.of(2, "FOLLOWER", 3, 1));
    assertThat(restarted.leaderId()).isNull();
    assertThat(restarted.nodes().getFirst())
        .isEqualTo(new Node(1, true, "STARTING", null, null, null, null, null, null, true));
  }

  @Test
  void withoutResponsesOnlyTheMembersAreKnown() {
    Members known = Members.UNKNOWN.updatedBy(List.of(Statuses.of(1, "LEADER", 3, 1))).updatedBy(List.of());
    assertThat(QuorumView.of(known, List.of(), List.of()).event())
        .isEqualTo(new ClusterEvent.QuorumChanged(null, null, List.of(1, 2, 3)));
  }

  @Test
  void theHistoryKeepsTheFirstSightingOfTheLatestTerms() {
    AtomicLong time = new AtomicLong();
    TermHistory history = new TermHistory(time::get);
    for (int term = 1; term <= TermHistory.MAX_TERMS + 1; term++) {
      time.set(100L * term);
      history.add(term, 1);
      time.incrementAndGet();
      history.add(term, 1);
      history.add(term - 1, 2);
    }
    assertThat(history.terms()).hasSize(TermHistory.MAX_TERMS).startsWith(new TermHistory.Term(2, 1, 200));
  }
}
