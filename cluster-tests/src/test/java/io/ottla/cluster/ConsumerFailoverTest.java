package io.ottla.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.coordinator.StatePartition;
import io.ottla.broker.group.ConsumerPoll;
import io.ottla.broker.group.ConsumerPoll.TopicRecords;
import io.ottla.broker.group.ConsumerSettings;
import io.ottla.broker.group.GroupCall;
import io.ottla.broker.group.OffsetReset;
import io.ottla.broker.group.core.GroupDescription;
import io.ottla.broker.group.core.Subscription;
import io.ottla.broker.partition.Isolation;
import io.ottla.broker.records.fetch.PartitionOffsets;
import io.ottla.broker.records.fetch.PartitionRecords;
import io.ottla.broker.records.produce.Acks;
import io.ottla.broker.records.produce.ProduceCommand;
import io.ottla.broker.records.produce.ProducerRecord;
import io.ottla.broker.records.produce.RecordResult;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.cluster.kit.Waiting;
import io.ottla.common.fault.NodeFaults;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.record.Record;
import io.ottla.common.stream.StreamLoop;
import io.ottla.common.time.MonotonicClock;
import io.ottla.common.wire.admin.CreateTopicRequest;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A consumer polls through whichever broker is there, while its group's coordinator leaves and comes back. */
@Tag("groups")
class ConsumerFailoverTest {
  private static final String GROUP = "readers";
  private static final String MEMBER = "reader";
  private static final int TIMEOUT_MS = 60_000;

  @TempDir
  private Path root;

  private static void write(BrokerFront front, int from, int to) {
    for (int i = from; i < to; i++) {
      byte[] value = Integer.toString(i).getBytes(StandardCharsets.UTF_8);
      assertThat(front.records().produce(new ProduceCommand("orders",
          List.of(new ProducerRecord(i % 4, null, null, value, List.of())), Acks.ALL, TIMEOUT_MS),
          HeldMemory.unlimited()).getFirst())
          .isInstanceOf(RecordResult.Written.class);
    }
  }

  private static void poll(BrokerFront front, ConsumerSettings settings, SortedSet<Integer> seen) {
    OffsetReset reset = new OffsetReset(front.groups(), front.records(), System::currentTimeMillis);
    try (ConsumerPoll poll = new ConsumerPoll(front.groups(), front.records(), reset, MonotonicClock.system(),
        new ConsumerPoll.Request(GROUP, MEMBER, settings, 1_000, Integer.MAX_VALUE, 1_000, null, () -> true))) {
      poll.read(HeldMemory.unlimited());
      poll.deliver(Integer.MAX_VALUE);
      for (TopicRecords topic : poll.deliverable()) {
        for (PartitionRecords part : topic.parts()) {
          for (Record one : part.records()) {
            seen.add(Integer.valueOf(new String(Objects.requireNonNull(one.value()), StandardCharsets.UTF_8)));
          }
        }
      }
      poll.confirm();
    }
  }

  @Test
  void aConsumerThatPollsAgainMissesNothingAndSeesNoError() throws Exception {
    ConsumerSettings settings = new ConsumerSettings("JSON", OffsetReset.EARLIEST, OffsetReset.EARLIEST, 1,
        Integer.MAX_VALUE, 1_000, 0, true, "", Isolation.READ_COMMITTED);
    try (InProcessCluster cluster = new InProcessCluster(root);
        StreamLoop peers = new StreamLoop(NodeFaults.OFF, cluster.credentials())) {
      BrokerFront first = BrokerFront.of(cluster, 101, peers);
      first.admin().administer(new CreateTopicRequest("orders", 4, 3, null, Map.of(), false));
      write(first, 0, 100);
      first.groups().call(new GroupCall.CreateMember(GROUP, MEMBER, settings.toStored()));
      BrokerFront second = BrokerFront.of(cluster, 102, peers);
      second.groups().call(new GroupCall.Subscribe(GROUP, MEMBER,
          new Subscription.Names(new TreeSet<>(List.of("orders")))));
      SortedSet<Integer> seen = new TreeSet<>();
      List<BrokerFront> all = List.of(first, second, BrokerFront.of(cluster, 103, peers));
      assertThat(all).allSatisfy(front -> assertThat(front.groups().groups())
          .containsExactly(new GroupDescription.Summary(GROUP, GroupDescription.State.STABLE, false)));
      pollUntil(seen, 100, settings, all);
      first.records().deleteRecords("orders", 1, 10, null);
      for (BrokerFront front : all) {
        Waiting.until("the readable ranges are known", InProcessCluster.PATIENCE,
            () -> front.records().ranges("orders", List.of(0, 1), HeldMemory.unlimited())
                .equals(Map.of(0, new PartitionOffsets(0, 25), 1, new PartitionOffsets(10, 25))));
      }

      int coordinator = coordinator(cluster.broker(101).view());
      cluster.stopBroker(coordinator);
      List<BrokerFront> left = cluster.brokerIds().stream().filter(id -> id != coordinator)
          .map(id -> BrokerFront.of(cluster, id, peers)).toList();
      write(left.getFirst(), 100, 200);
      pollUntil(seen, 200, settings, left);
      assertThat(cluster.failures()).isEmpty();
    }
  }

  private static void pollUntil(SortedSet<Integer> seen, int count, ConsumerSettings settings,
      List<BrokerFront> brokers) {
    int[] turn = {0};
    Waiting.until(count + " records are read", InProcessCluster.PATIENCE, () -> {
      poll(brokers.get(turn[0]++ % brokers.size()), settings, seen);
      return seen.size() == count;
    });
  }

  private static int coordinator(BrokerView view) {
    var topic = view.image().offsetsTopic().orElseThrow();
    return topic.partitions().get(StatePartition.partitionOf(GROUP, topic.partitions().size())).leader();
  }
}
