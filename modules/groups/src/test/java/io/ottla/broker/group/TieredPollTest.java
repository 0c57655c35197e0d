package io.ottla.broker.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.group.core.Assignment;
import io.ottla.broker.group.core.Position;
import io.ottla.broker.group.core.Subscription;
import io.ottla.broker.partition.Isolation;
import io.ottla.broker.records.RecordGateway;
import io.ottla.broker.records.produce.Acks;
import io.ottla.broker.records.produce.ProduceCommand;
import io.ottla.broker.records.produce.ProducerRecord;
import io.ottla.broker.remote.bucket.BucketException;
import io.ottla.broker.remote.bucket.MemoryBucket;
import io.ottla.broker.remote.read.MemoryTier;
import io.ottla.broker.runtime.SingleBroker;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.remote.RemoteLog;
import io.ottla.common.time.MonotonicClock;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A consumer whose reset policy needs a lookup by time, in a partition whose first six records only the bucket has. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class TieredPollTest {
  private static final UUID ID = new UUID(7, 7);
  private static final String POLICY = OffsetReset.BY_DURATION + "P36500D";
  private static final ConsumerSettings SETTINGS =
      new ConsumerSettings("JSON", POLICY, POLICY, 1, 1, 0, 0, true, "", Isolation.READ_COMMITTED);

  private MemoryTier tier;
  private SingleBroker broker;
  private FakeGroups groups;
  private Assignment assignment;

  @BeforeEach
  void start(@TempDir Path root, @TempDir Path cache) throws Exception {
    tier = new MemoryTier(cache);
    broker = new SingleBroker(root, tier.reader);
    broker.transactional(ID).plain(2).plain(2).plain(2).plain(2);
    broker.grow(2, 0);
    broker.tier(tier, 6, 6, 1);
    groups = new FakeGroups(broker.image());
    groups.call(new GroupCall.CreateMember("g", "m", SETTINGS.toStored()));
    assignment =
        groups.call(new GroupCall.Subscribe("g", "m", new Subscription.Names(new TreeSet<>(List.of("orders")))));
  }

  @AfterEach
  void stop() {
    broker.close();
    tier.close();
  }

  private List<String> poll(int timeoutMs) {
    RecordGateway records = broker.gateway();
    try (ConsumerPoll poll = new ConsumerPoll(groups, records,
        new OffsetReset(groups, records, System::currentTimeMillis), MonotonicClock.system(),
        new ConsumerPoll.Request("g", "m", SETTINGS, 1_000, 1, timeoutMs, null, () -> true))) {
      poll.read(HeldMemory.unlimited());
      poll.deliver(1);
      poll.confirmAndWait();
      return Stream.concat(poll.resets().stream().map(OffsetReset.PositionReset::text),
          poll.deliverable().stream().flatMap(topic -> topic.parts().stream())
              .map(part -> part.partition() + "@" + part.records().offset(0)))
          .toList();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLookupThatFailsInTheBucketIsReportedAndDelaysNoOtherPartition(boolean trimmed) {
    if (trimmed) {
      groups.call(new GroupCall.StartAt("g", "m",
          List.of(new GroupCall.Start(assignment.parts().getFirst(), new Position(1, -1)))));
      RemoteLog log = Objects.requireNonNull(broker.image().remote().tiered(new TopicIdPartition(ID, 0)));
      broker.change(List.of(new MetadataRecord.RemoteRecord.Log(ID, 0, log.startingAt(3))));
    }
    broker.gateway().produce(new ProduceCommand("orders",
        List.of(new ProducerRecord(1, null, null, new byte[1], List.of())), Acks.ALL, 60_000), HeldMemory.unlimited());
    try (MemoryBucket.Fault _ = tier.bucket.fail(BucketException.Reason.UNAVAILABLE, _ -> true)) {
      assertThat(poll(10_000)).containsExactly("1@0");
      assertThatThrownBy(() -> poll(0)).isInstanceOfSatisfying(OttlaException.class,
          error -> assertThat(error.code().awaitsBucket()).isTrue());
    }
    assertThat(poll(10_000)).isEqualTo(trimmed ? List.of("orders-0;from=1;to=3", "0@3") : List.of("0@0"));
  }
}
