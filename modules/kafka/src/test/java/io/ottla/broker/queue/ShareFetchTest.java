package io.ottla.broker.queue;

import static io.ottla.broker.queue.ShareFixture.ACCEPT;
import static io.ottla.broker.queue.ShareFixture.GAP;
import static io.ottla.broker.queue.ShareFixture.LEASE_MS;
import static io.ottla.broker.queue.ShareFixture.REJECT;
import static io.ottla.broker.queue.ShareFixture.RELEASE;
import static io.ottla.broker.queue.ShareFixture.RENEW;
import static io.ottla.broker.queue.ShareFixture.acquired;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.queue.ShareFixture.Consumer;
import io.ottla.broker.queue.ShareFixture.Item;
import io.ottla.broker.queue.core.Copies;
import io.ottla.broker.queue.core.Lease;
import io.ottla.broker.queue.core.Message;
import io.ottla.broker.queue.core.QueueRules;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueSettings;
import io.ottla.common.record.Record;
import io.ottla.common.security.ResourceType;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ShareFetchResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests ShareFetch and ShareAcknowledge on the production coordinator. */
@Tag("queues")
class ShareFetchTest {
  private static final QueueSettings SETTINGS = new QueueSettings(LEASE_MS, 4, List.of(0L), SimTopics.DEAD, 100);
  private static final List<Integer> BOTH = List.of(0, 1);

  private final ShareFixture fixture = new ShareFixture(new QueueRules(), SETTINGS);
  private final SimQueueBroker broker = fixture.broker;
  private final Consumer consumer = fixture.connect();
  private final Consumer other = fixture.connect();

  private static Item item(long offset, int value) {
    return new Item(0, offset, value);
  }

  private static ShareFetchResponseData.PartitionData first(ShareFetchResponseData response) {
    return response.responses().iterator().next().partitions().getFirst();
  }

  private QueueDefinition queue() {
    return Objects.requireNonNull(broker.image().queues().get(ShareFixture.GROUP));
  }

  private void hold(int count) {
    fixture.produce(0, count);
    assertThat(consumer.fetch(count)).hasSize(count);
  }

  private void moveLeader() {
    broker.change(
        new MetadataRecord.RegisterBroker(2, new UUID(0, 2), List.of(new UUID(1, 2)), List.of(), null, new TreeMap<>()),
        MetadataRecord.BrokerChange.unfence(2, broker.image().index() + 1),
        new MetadataRecord.PartitionChange(SimQueueBroker.WORK, 0, List.of(2), List.of(2), null, null, null, null, 2,
            null, List.of(new UUID(1, 2))));
  }

  @Test
  void oneCallSettlesAndAcquires() {
    fixture.produce(0, 6);
    assertThat(consumer.fetch(4)).containsExactly(item(0, 1), item(1, 1), item(2, 1), item(3, 1));
    int[] calls = {0};
    fixture.network = call -> {
      calls[0]++;
      return fixture.execute(call);
    };
    assertThat(consumer.fetch(4, item(0, ACCEPT), item(1, RELEASE), item(2, REJECT)))
        .containsExactly(item(1, 2), item(4, 1), item(5, 1));
    assertThat(calls[0]).isOne();
    assertThat(fixture.counts().leased()).isEqualTo(4);
    assertThat(broker.topics.records(SimTopics.DEAD, 0)).hasSize(1);
  }

  @Test
  void aSessionNeedsItsEpochItsConnectionAndItsPrincipal() {
    assertThat(consumer.acknowledge(0, 0, ACCEPT)).isEqualTo(Errors.INVALID_SHARE_SESSION_EPOCH);
    consumer.epoch = 0;
    hold(1);
    other.epoch = 1;
    assertThat(other.acknowledge(0, 0, ACCEPT)).isEqualTo(Errors.SHARE_SESSION_NOT_FOUND);
    consumer.user = "bob";
    assertThat(consumer.acknowledge(0, 0, ACCEPT)).isEqualTo(Errors.SHARE_SESSION_NOT_FOUND);
    consumer.user = "alice";
    assertThat(consumer.acknowledge(0, 0, ACCEPT)).isEqualTo(Errors.INVALID_SHARE_SESSION_EPOCH);
    consumer.epoch = 1;
    assertThat(consumer.acknowledge(0, 0, ACCEPT)).isEqualTo(Errors.NONE);
  }

  @Test
  void theCoordinatorGetsTheGroupsOfTheLatestAuthentication() {
    hold(1);
    consumer.groups = Set.of("Group:shop");
    assertThat(consumer.acknowledge(0, 0, ACCEPT)).isEqualTo(Errors.NONE);
    assertThat(fixture.forwardedFor.getFirst().groups()).containsExactly("Group:shop");
  }

  @Test
  void invalidAcknowledgementsChangeNothing() {
    hold(2);
    assertThat(consumer.acknowledge(0, 2, ACCEPT)).isEqualTo(Errors.INVALID_RECORD_STATE);
    assertThat(consumer.acknowledge(0, Long.MAX_VALUE, ACCEPT)).isEqualTo(Errors.INVALID_RECORD_STATE);
    assertThat(consumer.acknowledge(0, 69_999,
        IntStream.range(0, 70_000).mapToObj(i -> i % 2 == 0 ? ACCEPT : RELEASE).toArray(Byte[]::new)))
        .isEqualTo(Errors.INVALID_REQUEST);
    assertThat(consumer.acknowledge(1, 0, ACCEPT)).isEqualTo(Errors.INVALID_REQUEST);
    assertThat(consumer.acknowledge(0, 1, ACCEPT, ACCEPT, ACCEPT)).isEqualTo(Errors.INVALID_REQUEST);
    assertThat(consumer.acknowledge(0, 1, (byte) 5)).isEqualTo(Errors.INVALID_REQUEST);
    assertThat(consumer.acknowledge(List.of(item(1, ACCEPT), item(1, ACCEPT)))).isEqualTo(Errors.INVALID_REQUEST);
    assertThat(other.send(other.request(1, BOTH, List.of(item(0, ACCEPT)))).errorCode())
        .isEqualTo(Errors.INVALID_REQUEST.code());
    assertThat(fixture.counts().leased()).isEqualTo(2);
  }

  @Test
  void aRenewalOutlastsTheOtherLeases() {
    hold(2);
    fixture.advance(LEASE_MS - 1_000);
    assertThat(consumer.acknowledge(0, 0, RENEW)).isEqualTo(Errors.NONE);
    fixture.advance(2_000);
    assertThat(consumer.acknowledge(0, 1, ACCEPT)).isEqualTo(Errors.INVALID_RECORD_STATE);
    assertThat(other.fetch(2)).containsExactly(item(1, 2));
    assertThat(consumer.acknowledge(0, 0, ACCEPT)).isEqualTo(Errors.NONE);
  }

  @Test
  void aSeekEndsTheLeases() {
    hold(1);
    broker.put(queue().replayingFrom(List.of(0L, 0L)));
    assertThat(consumer.acknowledge(0, 0, ACCEPT)).isEqualTo(Errors.INVALID_RECORD_STATE);
  }

  @Test
  void aGapSettlesOnlyARecordThatIsGone() {
    hold(2);
    broker.topics.remove(0, 1);
    assertThat(consumer.acknowledge(0, 1, GAP)).isEqualTo(Errors.NONE);
    fixture.advance(1_000);
    assertThat(other.fetch(2)).containsExactly(item(0, 1));
    assertThat(fixture.counts().lost()).isOne();
  }

  @Test
  void theEndOfASessionReleasesItsRecordsAndItsMemory() {
    hold(2);
    assertThat(fixture.account.used()).isPositive();
    assertThat(consumer.closeSession()).isEqualTo(Errors.NONE);
    assertThat(other.fetch(2)).containsExactly(item(0, 2), item(1, 2));
    other.disconnect();
    assertThat(fixture.counts().available()).isEqualTo(2);
    assertThat(fixture.account.used()).isZero();
  }

  @Test
  void anOrderedQueueReleasesRecordsOnlyIfTheConsumerHasStopped() {
    broker.put(queue().with(SETTINGS.withOrdering(true), null));
    hold(1);
    consumer.closeSession();
    assertThat(other.fetch(1)).hasSize(1);
    other.disconnect();
    assertThat(consumer.fetch(1)).isEmpty();
  }

  @Test
  void theLastDeliveryOfARecordHasItsOwnResponse() {
    hold(2);
    consumer.fetch(2, item(0, RELEASE), item(1, RELEASE));
    assertThat(consumer.fetch(2, item(0, RELEASE), item(1, RELEASE))).hasSize(2);
    assertThat(consumer.fetch(2, item(0, RELEASE), item(1, RELEASE))).containsExactly(item(0, 4));
  }

  @Test
  void anAcknowledgementSurvivesALostResponse() {
    hold(2);
    fixture.network = call -> {
      fixture.network = fixture::execute;
      fixture.execute(call);
      fixture.failOver(0);
      return CompletableFuture.failedFuture(ErrorCode.INDETERMINATE.exception("lost"));
    };
    assertThat(consumer.acknowledge(0, 1, ACCEPT, RELEASE)).isEqualTo(Errors.NONE);
    assertThat(other.fetch(2)).containsExactly(item(1, 2));
  }

  @Test
  void aRetryAfterTheLeaseIsNotConfirmedByAnotherConsumersAcknowledgement() {
    hold(1);
    fixture.network = _ -> {
      fixture.network = fixture::execute;
      fixture.advance(LEASE_MS + 1);
      assertThat(other.fetch(1)).containsExactly(item(0, 2));
      assertThat(other.acknowledge(0, 0, ACCEPT)).isEqualTo(Errors.NONE);
      return CompletableFuture.failedFuture(ErrorCode.INDETERMINATE.exception("lost"));
    };
    assertThat(consumer.acknowledge(0, 0, REJECT)).isEqualTo(Errors.UNKNOWN_SERVER_ERROR);
    assertThat(consumer.acknowledge(0, 0, REJECT)).isEqualTo(Errors.UNKNOWN_SERVER_ERROR);
    assertThat(broker.topics.records(SimTopics.DEAD, 0)).isEmpty();
  }

  @Test
  void anUnknownOutcomeIsNotARejectionAndCanBeRetried() {
    broker.put(queue().with(new QueueSettings(60_000, 4, List.of(0L), SimTopics.DEAD, 100), null));
    hold(1);
    fixture.network = call -> {
      fixture.execute(call);
      fixture.advance(8_000);
      return CompletableFuture.failedFuture(ErrorCode.INDETERMINATE.exception("lost"));
    };
    ShareFetchResponseData.PartitionData failed =
        first(consumer.send(consumer.request(1, BOTH, List.of(item(0, ACCEPT)))));
    assertThat(failed.errorCode()).isZero();
    assertThat(failed.acknowledgeErrorCode()).isEqualTo(Errors.REQUEST_TIMED_OUT.code());
    fixture.network = fixture::execute;
    assertThat(consumer.acknowledge(0, 0, ACCEPT)).isEqualTo(Errors.NONE);
  }

  @Test
  void aFormerLeaderSettlesItsRecordsButFetchesNone() {
    hold(2);
    fixture.produce(0, 1);
    moveLeader();
    ShareFetchResponseData.PartitionData moved =
        first(consumer.send(consumer.request(1, BOTH, List.of(item(0, ACCEPT)))));
    assertThat(moved.errorCode()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER.code());
    assertThat(moved.acknowledgeErrorCode()).isZero();
    assertThat(fixture.counts().leased()).isOne();
    consumer.send(consumer.request(1, List.of(), List.of())
        .setForgottenTopicsData(List.of(new ShareFetchRequestData.ForgottenTopic()
            .setTopicId(ShareFixture.uuid(SimQueueBroker.WORK)).setPartitions(List.of(0)))));
    assertThat(fixture.counts().leased()).isZero();
  }

  @Test
  void aFetchOfZeroBytesAcquiresNothing() {
    fixture.produce(0, 1);
    assertThat(acquired(consumer.send(consumer.request(3, BOTH, List.of()).setMaxBytes(0)))).isEmpty();
    assertThat(other.fetch(3)).containsExactly(item(0, 1));
  }

  @Test
  void leasesThatCannotBeSentDoNotCount() {
    fixture.produce(0, 3);
    fixture.readableEnd = 1;
    assertThat(consumer.fetch(3)).containsExactly(item(0, 1));
    fixture.readableEnd = 3;
    consumer.quota = bytes -> bytes == 0;
    assertThat(consumer.fetch(3)).isEmpty();
    assertThat(acquired(other.send(other.request(3, BOTH, List.of()).setMaxBytes(50)))).containsExactly(item(1, 1));
    assertThat(other.fetch(3)).containsExactly(item(2, 1));
  }

  @Test
  void aLongPollGetsOnlyTheMemoryThatIsFreeAtItsEnd() {
    fixture.whileWaiting = () -> {
      fixture.account.add(fixture.account.limit() - fixture.account.used());
      fixture.produce(0, 50);
    };
    assertThat(acquired(consumer.send(consumer.request(50, BOTH, List.of()).setMaxWaitMs(500)))).hasSize(16);
    assertThat(fixture.counts().leased()).isEqualTo(16);
  }

  @Test
  void aSessionEndsAfterItsResponseIfSplitRangesExceedTheBudget() {
    hold(50);
    long others = fixture.account.limit() - fixture.account.used();
    fixture.account.add(others);
    assertThat(consumer.acknowledge(0, 49,
        IntStream.range(0, 50).mapToObj(i -> i % 2 == 0 ? RENEW : ACCEPT).toArray(Byte[]::new))).isEqualTo(Errors.NONE);
    assertThat(fixture.account.used()).isEqualTo(others);
    assertThat(fixture.counts().available()).isEqualTo(25);
    assertThat(consumer.acknowledge(0, 0, ACCEPT)).isEqualTo(Errors.SHARE_SESSION_NOT_FOUND);
  }

  @Test
  void anOrderedQueueSendsNoLeaseThatHasExpiredDuringASlowRead() {
    broker.put(queue().with(SETTINGS.withOrdering(true), null));
    fixture.produce(0, 1);
    fixture.whileReading = () -> {
      fixture.whileReading = () -> {};
      fixture.advance(LEASE_MS + 1);
      assertThat(other.fetch(1)).containsExactly(item(0, 2));
    };
    assertThat(consumer.fetch(1)).isEmpty();
    assertThat(other.acknowledge(0, 0, ACCEPT)).isEqualTo(Errors.NONE);
  }

  @Test
  void anOrderedQueueTakesBackALeaseThatASlowCommitHasShortened() {
    broker.put(queue().with(SETTINGS.withOrdering(true), null));
    fixture.produce(0, 1);
    fixture.network = call -> {
      fixture.network = fixture::execute;
      CompletableFuture<?> response = broker.call(call);
      broker.runTasks();
      assertThat(response).isNotDone();
      broker.timeMs += LEASE_MS * 3 / 4;
      fixture.advance(0);
      return response;
    };
    assertThat(consumer.fetch(1)).isEmpty();
    assertThat(other.fetch(1)).containsExactly(item(0, 1));
  }

  @Test
  void anOrderedQueueKeepsTheLeasesOfAReplacedSessionAndOfAFormerLeader() {
    broker.put(queue().with(SETTINGS.withOrdering(true), null));
    hold(1);
    consumer.epoch = 0;
    assertThat(consumer.fetch(1)).isEmpty();
    assertThat(consumer.acknowledge(0, 0, ACCEPT)).isEqualTo(Errors.INVALID_RECORD_STATE);
    fixture.advance(LEASE_MS + 1);
    assertThat(consumer.fetch(1)).containsExactly(item(0, 2));
    moveLeader();
    consumer.send(consumer.request(1, List.of(), List.of())
        .setForgottenTopicsData(List.of(new ShareFetchRequestData.ForgottenTopic()
            .setTopicId(ShareFixture.uuid(SimQueueBroker.WORK)).setPartitions(List.of(0)))));
    assertThat(fixture.counts().leased()).isOne();
  }

  @Test
  void theLeasesOfALostResponseGoBackButThoseOfItsRetryStay() {
    broker.put(queue().with(SETTINGS.withOrdering(true), null));
    hold(1);
    fixture.produce(0, 1);
    fixture.network = call -> {
      fixture.network = fixture::execute;
      fixture.execute(call);
      return CompletableFuture.failedFuture(ErrorCode.INDETERMINATE.exception("lost"));
    };
    assertThat(consumer.fetch(1, item(0, ACCEPT))).containsExactly(item(1, 1));
    assertThat(other.fetch(1)).isEmpty();
    assertThat(consumer.acknowledge(1, 1, ACCEPT)).isEqualTo(Errors.NONE);
  }

  @Test
  void aConsumerOverItsQuotaCanAcknowledge() {
    hold(1);
    fixture.produce(0, 1);
    consumer.quota = _ -> false;
    assertThat(consumer.fetch(1, item(0, ACCEPT))).isEmpty();
    assertThat(fixture.counts().leased()).isZero();
  }

  @Test
  void aLongPollDeliversNothingAfterADisconnectOrARevocation() {
    for (Runnable change : List.<Runnable>of(() -> consumer.gone = true, () -> fixture.allow(ResourceType.GROUP))) {
      Consumer polling = consumer.gone ? other : consumer;
      fixture.whileWaiting = () -> {
        change.run();
        fixture.produce(0, 1);
      };
      assertThat(acquired(polling.send(polling.request(5, BOTH, List.of()).setMaxWaitMs(500)))).isEmpty();
      assertThat(fixture.counts().leased()).isZero();
      broker.put(queue().startingAt(List.of(1L, 0L)));
    }
  }

  @Test
  void bothAclsAreCheckedInEachRequest() {
    hold(1);
    fixture.allow(ResourceType.GROUP);
    ShareFetchResponseData.PartitionData denied =
        first(consumer.send(consumer.request(1, BOTH, List.of(item(0, ACCEPT)))));
    assertThat(List.of(denied.errorCode(), denied.acknowledgeErrorCode()))
        .containsOnly(Errors.TOPIC_AUTHORIZATION_FAILED.code());
    fixture.allow(ResourceType.TOPIC);
    assertThatThrownBy(() -> consumer.acknowledge(0, 0, ACCEPT)).isInstanceOfSatisfying(OttlaException.class,
        e -> assertThat(e.code()).isEqualTo(ErrorCode.NOT_AUTHORIZED));
    fixture.allow(ResourceType.GROUP, ResourceType.TOPIC);
    assertThat(consumer.acknowledge(0, 0, ACCEPT)).isEqualTo(Errors.NONE);
  }

  @Test
  void aFetchFromAnEmptyPartitionHoldsUpNoOtherFetchAndEndsOnTime() {
    CompletableFuture<QueueCall.Shared> idle = broker.call(new QueueCall.Share(QueueCall.Target.of(queue()), LEASE_MS,
        List.of(), new QueueCall.Acquire(7, List.of(1), 1, 1, 1_000, 0, 500, 1, List.of())));
    long startMs = broker.timeMs;
    hold(3);
    assertThat(broker.timeMs).isEqualTo(startMs);
    assertThat(idle).isNotDone();
    fixture.advance(500);
    assertThat(idle.resultNow().hasRecords()).isFalse();
  }

  @Test
  void aFetchWaitsForItsMinimumAndThenTakesWhatExists() {
    fixture.produce(0, 1);
    long startMs = broker.timeMs;
    assertThat(acquired(consumer.send(consumer.request(5, BOTH, List.of()).setMinBytes(1_000).setMaxWaitMs(300))))
        .hasSize(1);
    assertThat(broker.timeMs - startMs).isEqualTo(300);
  }

  @Test
  void severalTopicsShareTheLimitAndTakeTurns() {
    TopicImage second = broker.image().topic(SimTopics.DEAD).orElseThrow();
    broker.put(new QueueDefinition(ShareFixture.GROUP, new UUID(9, 99), 1, second.id(), 0, "earliest", 0, List.of(),
        new QueueSettings(LEASE_MS / 2, 4, List.of(0L), null, 100), null).forShareGroup());
    for (int i = 0; i < 6; i++) {
      fixture.produce(0, 1);
      broker.topics.append(SimTopics.DEAD, 0, new Record(0, 0, null, null, List.of()));
    }
    ShareFetchRequestData request = consumer.request(4, BOTH, List.of()).setShareAcquireMode((byte) 1);
    ShareFetchRequestData.FetchTopic topic =
        new ShareFetchRequestData.FetchTopic().setTopicId(ShareFixture.uuid(second.id()));
    topic.partitions().add(new ShareFetchRequestData.FetchPartition());
    request.topics().add(topic);
    ShareFetchResponseData response = consumer.send(request);
    assertThat(acquired(response)).hasSize(4);
    assertThat(response.acquisitionLockTimeoutMs()).isEqualTo(LEASE_MS / 2);
    assertThat(fixture.counts().leased()).isEqualTo(4);
    response = consumer.send(consumer.request(4, BOTH, List.of()).setShareAcquireMode((byte) 1));
    assertThat(response.responses()).hasSize(2);
    assertThat(acquired(response)).extracting(Item::value).containsExactly(1, 1, 1, 1);
  }

  @Test
  void aRedrivenCopyHasThePositionOfItsOriginal() {
    broker.topics.append(SimTopics.WORK, 1, new Record(0, 77, null, new byte[] {5}, List.of()));
    consumer.fetch(1);
    assertThat(consumer.acknowledge(List.of(new Item(1, 0, REJECT)))).isEqualTo(Errors.NONE);
    broker.topics.trim(SimTopics.WORK, 1, 1);
    fixture.execute(new QueueCall.Redrive(QueueCall.Target.of(queue()), 1, 10));
    assertThat(acquired(other.send(other.request(1, List.of(0), List.of())))).isEmpty();
    ShareFetchResponseData response = consumer.send(consumer.request(1, BOTH, List.of()));
    assertThat(acquired(response)).containsExactly(new Item(1, 0, 1));
    assertThat(ShareFetchResponse.recordsOrFail(first(response)).records()).singleElement().satisfies(copy -> {
      assertThat(List.of(copy.offset(), copy.timestamp())).containsExactly(0L, 77L);
      assertThat(copy.value()).isEqualTo(ByteBuffer.wrap(new byte[] {5}));
    });
    assertThat(consumer.acknowledge(List.of(new Item(1, 0, ACCEPT)))).isEqualTo(Errors.NONE);
    assertThat(fixture.counts().leased()).isZero();
  }

  @Test
  void aRestoredCopyGetsAPositionThatExistsOnTheWire() {
    Message copy =
        new Message(new Lease(0, Copies.partitionOf(5), 41, 1), 5, new Record(-42, 0, null, null, List.of()), 1, 0);
    Message placed = ShareAcquisition.place(copy, 2);
    assertThat(placed.partition()).isOne();
    assertThat(placed.record().offset()).isEqualTo((1L << 62) + 41);
  }

  @Test
  void sessionsGetHalfOfTheHeapShareAndOneUserGetsHalfOfThat() {
    List<Integer> many = IntStream.range(0, 2_000).boxed().toList();
    assertThat(consumer.send(consumer.request(1, many, List.of())).errorCode()).isZero();
    assertThat(other.send(other.request(1, many, List.of())).errorCode())
        .isEqualTo(Errors.SHARE_SESSION_LIMIT_REACHED.code());
    other.user = "bob";
    other.epoch = 0;
    assertThat(other.send(other.request(1, many, List.of())).errorCode()).isZero();
    Consumer third = fixture.connect();
    third.user = "carol";
    assertThat(third.send(third.request(1, many, List.of())).errorCode())
        .isEqualTo(Errors.SHARE_SESSION_LIMIT_REACHED.code());
  }
}
