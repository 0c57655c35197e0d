package io.ottla.broker.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.group.core.GroupDescription;
import io.ottla.broker.group.core.Subscription;
import io.ottla.broker.partition.Isolation;
import io.ottla.broker.records.RecordGateway;
import io.ottla.broker.runtime.SingleBroker;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.time.MonotonicClock;
import java.nio.file.Path;
import java.util.List;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class FailedPollTest {
  private static final ConsumerSettings SETTINGS =
      new ConsumerSettings("JSON", "earliest", "earliest", 1, 1, 0, 0, true, "", Isolation.READ_COMMITTED);

  /** Loses the awaited requests of one type, or only their responses. */
  private record Lossy(GroupGateway target, String type, boolean applied) implements GroupGateway {
    @Override
    public <A> A call(GroupCall<A> call) {
      if (!call.getClass().getSimpleName().equals(type)) {
        return target.call(call);
      }
      if (applied) {
        target.call(call);
      }
      throw ErrorCode.INDETERMINATE.exception("lost");
    }

    @Override
    public <A> CompletableFuture<A> begin(GroupCall<A> call) {
      return target.begin(call);
    }

    @Override
    public long brokerEpoch() {
      return target.brokerEpoch();
    }

    @Override
    public List<GroupDescription.Summary> groups() {
      return target.groups();
    }
  }

  private static long firstOffset(GroupGateway groups, RecordGateway records) {
    try (ConsumerPoll poll = new ConsumerPoll(groups, records, new OffsetReset(groups, records, () -> 0),
        MonotonicClock.system(), new ConsumerPoll.Request("g", "m", SETTINGS, 1_000, 1, 10_000, null, () -> true))) {
      poll.read(HeldMemory.unlimited());
      poll.deliver(1);
      return poll.deliverable().getFirst().parts().getFirst().records().offset(0);
    }
  }

  private static FakeGroups subscribed(SingleBroker broker) throws Exception {
    broker.transactional(new UUID(7, 7)).plain(2);
    FakeGroups groups = new FakeGroups(broker.image());
    groups.call(new GroupCall.CreateMember("g", "m", SETTINGS.toStored()));
    groups.call(new GroupCall.Subscribe("g", "m", new Subscription.Names(new TreeSet<>(List.of("orders")))));
    return groups;
  }

  @ParameterizedTest
  @CsvSource({"BeginPoll, true", "BeginPoll, false", "Deliver, false"})
  void aPollWithAnUnknownOutcomeDoesNotBlockTheNextOne(String type, boolean applied, @TempDir Path root)
      throws Exception {
    try (SingleBroker broker = new SingleBroker(root)) {
      FakeGroups groups = subscribed(broker);

      assertThatThrownBy(() -> firstOffset(new Lossy(groups, type, applied), broker.gateway())).hasMessage("lost");

      assertThat(firstOffset(groups, broker.gateway())).isZero();
    }
  }

  @Test
  void aPollThatACoordinatorWithoutALeaseRejectsDoesNotBlockTheNextOne(@TempDir Path root) throws Exception {
    try (SingleBroker broker = new SingleBroker(root)) {
      FakeGroups groups = subscribed(broker);

      groups.setLeaseValid(false);
      assertThatThrownBy(() -> firstOffset(groups, broker.gateway())).hasMessageContaining("lost contact");
      groups.setLeaseValid(true);

      assertThat(firstOffset(groups, broker.gateway())).isZero();
    }
  }
}
