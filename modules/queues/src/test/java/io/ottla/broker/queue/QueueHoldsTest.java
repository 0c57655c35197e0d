package io.ottla.broker.queue;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.log.cleaner.Hold;
import io.ottla.broker.queue.core.Lease;
import io.ottla.broker.queue.core.QueueRules;
import io.ottla.broker.queue.core.Settlement;
import io.ottla.broker.records.produce.RecordResult;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.MirrorRecord;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.mirror.AwaitedQueues;
import io.ottla.common.metadata.mirror.Mirror;
import io.ottla.common.metadata.mirror.MirrorTopic;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueSettings;
import io.ottla.common.wire.WireJson;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests which offsets the coordinators release to retention and compaction. */
class QueueHoldsTest {
  private static final QueueSettings SETTINGS = new QueueSettings(10_000, 3, List.of(0L), SimTopics.DEAD, 100);
  private static final TopicIdPartition PARTITION = new TopicIdPartition(SimQueueBroker.WORK, 0);
  private static final long GRACE_MS = 604_800_000;

  private final SimQueueBroker broker = new SimQueueBroker(new QueueRules());
  private final List<QueueCall<?>> sent = new ArrayList<>();
  private final QueueHolds holds = broker.holds((call, response) -> {
    sent.add(call);
    return response;
  });
  private final QueueCall.Target queue = broker.create("jobs", SETTINGS);
  private long holders;

  @BeforeEach
  void start() {
    IntStream.range(0, 4).forEach(_ -> broker.topics.append(0));
    tick();
  }

  private void tick() {
    broker.round();
    commit();
  }

  private void commit() {
    do {
      broker.log.commitAll();
      broker.runTasks();
    } while (broker.log.uncommitted() > 0);
  }

  private Lease lease() {
    CompletableFuture<QueueCall.Received> response =
        broker.call(new QueueCall.Receive(queue, ++holders, 1, 1_000, 0, 0, 1, List.of()));
    commit();
    return response.resultNow().messages().getFirst().lease();
  }

  private void settle(Lease lease, Settlement.Action action, long delayMs) {
    var _ = broker.call(new QueueCall.Settle(queue, List.of(lease), new Settlement(action, delayMs, "")));
  }

  private Function<TopicIdPartition, Hold> query() {
    QueueHolds.Pending pending = holds.start(List.of(PARTITION));
    commit();
    return pending.holds();
  }

  private long offset() {
    return query().apply(PARTITION).offset();
  }

  @Test
  void unreadLeasedDelayedAndUncopiedDeadRecordsAreHeld() {
    assertThat(query().apply(PARTITION)).isEqualTo(new Hold(0, GRACE_MS));
    settle(lease(), Settlement.Action.ACK, 0);
    Lease second = lease();
    assertThat(offset()).isEqualTo(1);

    settle(second, Settlement.Action.RELEASE, 5_000);
    assertThat(offset()).isEqualTo(1);

    broker.timeMs += 5_000;
    var working = broker.topics.producer;
    broker.topics.producer = _ -> new RecordResult.Failed(0, ErrorCode.UNKNOWN_TOPIC, "Topic not found.");
    settle(lease(), Settlement.Action.REJECT, 0);
    commit();
    assertThat(offset()).isEqualTo(1);

    broker.topics.producer = working;
    broker.timeMs += 5_000;
    tick();
    assertThat(offset()).isEqualTo(2);
  }

  @Test
  void anAcknowledgementReleasesNothingBeforeItIsCommitted() {
    settle(lease(), Settlement.Action.ACK, 0);
    QueueHolds.Pending pending = holds.start(List.of(PARTITION));
    broker.runTasks();
    assertThat(pending.holds().apply(PARTITION).offset()).isZero();

    commit();
    assertThat(pending.holds().apply(PARTITION).offset()).isEqualTo(1);
  }

  @Test
  void aCoordinatorThatIsNotLoadedHoldsEverything() {
    settle(lease(), Settlement.Action.ACK, 0);
    commit();
    broker.failOver(0, 0, true);
    assertThat(offset()).isZero();

    tick();
    assertThat(offset()).isEqualTo(1);
  }

  @Test
  void aSeekOrANewQueueInvalidatesAResponse() {
    settle(lease(), Settlement.Action.ACK, 0);
    Function<TopicIdPartition, Hold> beforeCreation = query();
    broker.create("other", SETTINGS);
    assertThat(List.of(beforeCreation.apply(PARTITION).offset(), offset())).containsOnly(0L);

    broker.change(new MetadataRecord.RemoveQueue("other"));
    Function<TopicIdPartition, Hold> beforeSeek = query();
    assertThat(beforeSeek.apply(PARTITION).offset()).isEqualTo(1);
    broker.change(new MetadataRecord.QueueRecord(definition().startingAt(List.of())));
    assertThat(List.of(beforeSeek.apply(PARTITION).offset(), offset())).containsOnly(0L);
  }

  @Test
  void aRedriveBetweenTheQueryAndTheRemovalDeliversTheCopies() {
    RedriveFixture jobs = new RedriveFixture(new QueueRules(), UnaryOperator.identity());
    List.of("expired", "compacted", "kept").forEach(value -> jobs.produce(0, value));
    jobs.drain(Settlement.Action.REJECT);
    QueueHolds.Pending pending = jobs.broker.holds((_, response) -> response).start(List.of(PARTITION));
    jobs.runAll();

    assertThat(jobs.redrive().redriven()).isEqualTo(3);
    assertThat(pending.holds().apply(PARTITION).offset()).isEqualTo(3);
    jobs.topics.trim(SimTopics.WORK, 0, 1);
    jobs.topics.remove(0, 1);
    assertThat(jobs.drain(Settlement.Action.ACK)).containsExactlyInAnyOrder("expired", "compacted", "kept");
    assertThat(jobs.counts().lost()).isZero();
  }

  private QueueDefinition definition() {
    return Objects.requireNonNull(broker.image().queues().get("jobs"));
  }

  /** Makes the queue's topic a mirror topic whose source has two queues. */
  private MirrorTopic mirror() {
    MirrorTopic topic = MirrorTopic.started("m", SimTopics.WORK, SimQueueBroker.WORK, null, 0);
    broker.change(new MirrorRecord.Put(new Mirror("m", "s", "c", List.of(), List.of(), List.of(), List.of(), false)));
    broker.change(new MirrorRecord.Topic(topic));
    AwaitedQueues.recordsOf(broker.image(), SimTopics.WORK, 2).forEach(broker::change);
    return topic;
  }

  private void promote(MirrorTopic topic) {
    AwaitedQueues.recordsOfSwitch(broker.image(), broker.image().topic(SimTopics.WORK).orElseThrow())
        .forEach(broker::change);
    broker.change(new MirrorRecord.Topic(topic.promoted(List.of(1), List.of())));
  }

  @Test
  void aMirrorHoldsEverythingUntilAllQueuesOfTheSourceAreRestored() {
    MirrorTopic topic = mirror();
    assertThat(query().apply(PARTITION)).isEqualTo(new Hold(0, GRACE_MS));
    promote(topic);
    TopicImage local = broker.image().topic(SimTopics.WORK).orElseThrow();
    broker.create("first", SETTINGS);
    assertThat(AwaitedQueues.areMissing(broker.image(), local)).as("the local queue does not count").isTrue();
    broker.create("second", SETTINGS);
    assertThat(AwaitedQueues.areMissing(broker.image(), local)).isFalse();
  }

  @Test
  void theDeletionOfAMirrorEndsItsHold() {
    broker.change(new MetadataRecord.RemoveQueue("jobs"));
    promote(mirror());
    assertThat(query().apply(PARTITION)).isEqualTo(new Hold(0, GRACE_MS));
    broker.change(new MirrorRecord.Remove("m"));
    assertThat(query().apply(PARTITION)).isEqualTo(Hold.NONE);
  }

  @Test
  void outdatedMetadataHoldsEvenATopicWithoutKnownQueues() {
    broker.change(new MetadataRecord.RemoveQueue("jobs"));
    broker.outdated = true;

    assertThat(query().apply(PARTITION)).isEqualTo(new Hold(0, GRACE_MS));
  }

  @Test
  void aTopicWithoutQueuesOrWithoutAGracePeriodNeedsNoRequest() {
    broker.setGraceMs(0);
    assertThat(query().apply(PARTITION).graceMs()).isZero();

    broker.setGraceMs(1);
    broker.change(new MetadataRecord.RemoveQueue("jobs"));
    assertThat(query().apply(PARTITION)).isEqualTo(Hold.NONE);
    assertThat(sent).isEmpty();
  }

  @Test
  void thousandsOfQueuesNeedFewRequestsThatAPeerAccepts() {
    QueueDefinition first = definition().startingAt(List.of(3L));
    broker.change(IntStream.range(0, 4_000).mapToObj(i -> new MetadataRecord.QueueRecord(i == 0 ? first
        : new QueueDefinition("q".repeat(245) + i, new UUID(10, i), 1, first.topicId(), 0, "latest", 0,
            List.of(i == 3_999 ? 2L : 4L), SETTINGS, null)))
        .toArray(MetadataRecord[]::new));

    assertThat(offset()).isEqualTo(2);
    assertThat(sent).hasSize(4).allMatch(call -> WireJson.write(call).length < 500_000);
  }

  private QueueDefinition addQueueWithoutHold() {
    QueueDefinition added = broker.define("look", SETTINGS, null).forShareGroup().holdingRetention(false);
    broker.put(added);
    return added;
  }

  @Test
  void aQueueWithoutAHoldLeavesThePositionToTheOtherQueues() {
    settle(lease(), Settlement.Action.ACK, 0);
    QueueDefinition look = addQueueWithoutHold();
    Function<TopicIdPartition, Hold> beforePut = query();
    assertThat(beforePut.apply(PARTITION).offset()).isEqualTo(1);

    broker.put(look.with(SETTINGS, null).holdingRetention(true));
    assertThat(List.of(beforePut.apply(PARTITION).offset(), offset())).containsOnly(0L);
  }

  @Test
  void aQueueWithoutAHoldNeedsNoRequestAndCountsItsLosses() {
    QueueDefinition look = addQueueWithoutHold();
    broker.change(new MetadataRecord.RemoveQueue("jobs"));
    assertThat(query().apply(PARTITION)).isEqualTo(Hold.NONE);
    assertThat(sent).isEmpty();

    broker.topics.trim(SimTopics.WORK, 0, 4);
    CompletableFuture<QueueCall.Status> status = broker.call(new QueueCall.Describe(QueueCall.Target.of(look)));
    broker.log.onWait = broker.log::commitAll;
    commit();
    assertThat(status.resultNow().counts().lost()).isEqualTo(4);
  }
}
