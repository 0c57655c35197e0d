package io.ottla.broker.queue.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.queue.core.RecordAction.Result;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CancellationsTest {
  private final QueueFixture queue = new QueueFixture(1, QueueFixture.SETTINGS);

  private void admit(int records) {
    queue.produceMany(0, records);
    for (int offset = 0; offset < records; offset++) {
      queue.state.partition(0).admit(offset, 0, queue.now());
    }
    queue.flush();
  }

  private Result cancel(long offset) {
    return RecordAction.CANCEL.apply(queue.state, 0, offset, queue.now()).result();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3})
  void aFailoverThatKeepsAnyPrefixCancelsAndCountsOnce(int kept) {
    admit(2);
    cancel(0);
    queue.log.addAll(queue.state.takeChanges().subList(0, kept));
    queue.load();
    assertThat(cancel(0)).isEqualTo(kept == 0 ? Result.DONE : Result.CANCELLED);
    queue.failOver();
    assertThat(queue.counts().cancelled()).isEqualTo(1);
    assertThat(queue.receive(10)).extracting(one -> one.record().offset()).containsExactly(1L);
  }

  @Test
  void anEvictedCancellationIsNeverReportedAsADelivery() {
    int last = Cancellations.MAX_KEPT + 1;
    admit(last + 1);
    for (int offset = 0; offset < last; offset++) {
      cancel(offset);
    }
    queue.settle(queue.receive(1).getFirst(), Settlement.Action.ACK);
    queue.failOver();
    assertThat(List.of(cancel(0), cancel(1), cancel(last)))
        .containsExactly(Result.FORGOTTEN, Result.CANCELLED, Result.SETTLED);
  }

  @Test
  void aFailoverDoesNotCancelARecordThatARedriveOrANewLeaderHasPutAtACancelledOffset() {
    admit(2);
    cancel(0);
    cancel(1);
    queue.flush();
    queue.state.partition(0).reopen(0);
    queue.state.partition(0).truncate(1);
    queue.state.partition(0).admit(1, 0, queue.now());
    queue.failOver();
    assertThat(queue.receive(10)).hasSize(2);
  }

  @Test
  void aSeekEndsTheCancellationsOfItsPartition() {
    admit(2);
    cancel(0);
    cancel(1);
    queue.state.update(queue.state.definition().startingAt(List.of(1L)));
    queue.state.partition(0).admit(1, 0, queue.now());
    queue.failOver();
    assertThat(cancel(0)).isEqualTo(Result.FORGOTTEN);
    assertThat(queue.receive(10)).extracting(one -> one.record().offset()).containsExactly(1L);
  }

  @Test
  void aDeletionRemovesTheStoredCancellations() {
    admit(1);
    cancel(0);
    queue.failOver();
    queue.log.addAll(queue.state.tombstones());
    assertThat(queue.compacted()).isEmpty();
  }
}
