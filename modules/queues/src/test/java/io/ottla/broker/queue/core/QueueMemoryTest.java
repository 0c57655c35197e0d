package io.ottla.broker.queue.core;

import static io.ottla.broker.queue.core.QueueFixture.SETTINGS;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.heap.HeapAccount;
import io.ottla.common.metadata.queue.QueueOwner;
import io.ottla.common.security.Caller;
import io.ottla.common.security.SecurityImage;
import java.util.List;
import org.junit.jupiter.api.Test;

class QueueMemoryTest {
  private static final long LIMIT = 600_000;
  /** The size of a partition and a record, by which the last admission can exceed a limit. */
  private static final long STEP = 800;

  private QueueMemory memory = new QueueMemory(LIMIT);

  private static void setOwner(QueueFixture queue, String user) {
    queue.state.update(queue.state.definition().with(SETTINGS, null)
        .ownedBy(QueueOwner.of(Caller.user(user, "10.0.0.1"), SecurityImage.EMPTY)));
  }

  /** Returns a queue that has tried to read this many delayed records. */
  private QueueFixture delayed(String user, int records) {
    QueueFixture queue = new QueueFixture(1, SETTINGS, memory);
    setOwner(queue, user);
    queue.produceMany(0, records, DeliverAt.header(queue.timeMs + 86_400_000));
    assertThat(queue.receive(1)).isEmpty();
    return queue;
  }

  @Test
  void oneOwnersQueuesLeaveHalfOfTheMemoryToOthers() {
    delayed("amy", 5_000);
    assertThat(memory.used()).isBetween(LIMIT / 2, LIMIT / 2 + STEP);
    delayed("amy", 5_000);
    QueueFixture other = delayed("bob", 500);
    other.produce(0);
    assertThat(other.receive(1)).hasSize(1);
  }

  @Test
  void manySmallQueuesOfOneOwnerLeaveHalfOfTheReserve() {
    for (int queue = 0; queue < 30; queue++) {
      delayed("amy", 300);
    }
    long half = memory.account().limit() / 2;
    assertThat(memory.usedByLargestOwner()).isEqualTo(memory.used()).isBetween(half, half + STEP);
  }

  @Test
  void withoutAuthenticationOneQueueMayUseAllOfIt() {
    memory = QueueMemory.ignoringOwners(HeapAccount.fixed(LIMIT + LIMIT / 2));
    delayed("amy", 5_000);
    assertThat(memory.used()).isBetween(LIMIT, LIMIT + STEP);
  }

  @Test
  void theChargeFollowsTheOwnerAndAFailoverLoadsStateAboveTheShare() {
    List<QueueFixture> queues = List.of(delayed("amy", 1_400), delayed("bob", 1_400));
    setOwner(queues.getLast(), "amy");
    queues.forEach(QueueFixture::failOver);
    assertThat(queues).allMatch(queue -> queue.counts().delayed() == 1_400 && queue.state.isFull());
    assertThat(memory.usedByLargestOwner()).isEqualTo(memory.used());
    queues.forEach(queue -> queue.state.close());
    assertThat(memory.usedByLargestOwner()).isZero();
  }

  @Test
  void theReasonsOfPendingDeadLettersDoNotTakeTheMemoryOfOthers() {
    QueueFixture queue = delayed("amy", 0);
    queue.produceMany(0, 1_000);
    Settlement reject = new Settlement(Settlement.Action.REJECT, Settlement.DEFAULT, "x".repeat(1024));
    queue.receive(1_000).forEach(message -> queue.state.settle(message.lease(), reject, queue.now()));
    assertThat(queue.state.dying(1_000)).hasSize(1_000).first().extracting(DeadRecord::reason)
        .isEqualTo(reject.reason());
    assertThat(memory.used()).isLessThan(LIMIT);
  }
}
