package io.ottla.broker.queue;

import static org.mockito.Mockito.mock;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.ottla.broker.admission.UserLimits;
import io.ottla.broker.coordinator.CoordinatorRouter;
import io.ottla.broker.heap.HeapAccount;
import io.ottla.broker.kafka.api.KafkaApi;
import io.ottla.broker.kafka.api.KafkaCall;
import io.ottla.broker.kafka.api.KafkaSession;
import io.ottla.broker.kafka.api.queue.ShareFetchApis;
import io.ottla.broker.partition.CoveringBatches;
import io.ottla.broker.queue.core.QueueCounts;
import io.ottla.broker.queue.core.QueueRules;
import io.ottla.broker.records.direct.ProducerConnection;
import io.ottla.broker.security.Access;
import io.ottla.broker.security.Authentication;
import io.ottla.broker.security.ClientTransport;
import io.ottla.broker.security.RequestContext;
import io.ottla.broker.security.RequestUsage;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.InternalTopic;
import io.ottla.common.metadata.queue.QueueSettings;
import io.ottla.common.random.RandomSource;
import io.ottla.common.record.BatchBuilder;
import io.ottla.common.record.BatchFormat;
import io.ottla.common.record.Record;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.Caller;
import io.ottla.common.security.PatternType;
import io.ottla.common.security.Permission;
import io.ottla.common.security.ResourceType;
import io.ottla.common.security.SecurityImage;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeResponseData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * The share APIs of a {@link SimQueueBroker}, on one thread. A request to the coordinator runs its tasks, commits and
 * advances the time until it has a response.
 */
public final class ShareFixture {
  public static final int LEASE_MS = 10_000;
  public static final byte GAP = 0;
  public static final byte ACCEPT = 1;
  public static final byte RELEASE = 2;
  public static final byte REJECT = 3;
  public static final byte RENEW = 4;
  static final String GROUP = "jobs";
  private static final RequestUsage USAGE = mock(RequestUsage.class);

  public final SimQueueBroker broker;
  /** Sends a request to the coordinator, and returns its completed response. */
  public Function<QueueCall<?>, CompletableFuture<?>> network = this::execute;
  /** Runs when the coordinator's time advances during a request. */
  Runnable whileWaiting = () -> {};
  /** Runs when the leader reads its log. */
  Runnable whileReading = () -> {};
  /** The leader's high watermark in every partition. */
  long readableEnd = Long.MAX_VALUE;
  /** The batches that the leader returns for every read, unless the buffer is empty. */
  ByteBuffer storedBatches = ByteBuffer.allocate(0);
  /** The callers of the last request to the coordinator. */
  List<Caller> forwardedFor = List.of();
  final HeapAccount account = HeapAccount.fixed(1 << 20);
  private final ShareFacade facade;
  private final List<KafkaApi> apis;
  private SecurityImage security = SecurityImage.EMPTY;

  public ShareFixture(QueueRules rules, QueueSettings settings) {
    broker = new SimQueueBroker(rules);
    broker.create(GROUP, settings);
    allow(ResourceType.GROUP, ResourceType.TOPIC);
    Function<List<Caller>, QueueCalls> calls = callers -> new QueueCalls() {
      @Override
      @SuppressWarnings("unchecked") // the network keeps the type of the response
      public <A> CompletableFuture<A> call(QueueCall<A> call, long timeoutMs, HeldMemory memory) {
        forwardedFor = callers;
        return (CompletableFuture<A>) network.apply(call);
      }
    };
    Random random = new Random(1);
    RandomSource holders = new RandomSource() {
      @Override
      public int nextInt(int bound) {
        return random.nextInt(bound);
      }

      @Override
      public long nextLong() {
        return random.nextLong();
      }
    };
    facade = new ShareFacade(
        new ShareServices(broker,
            callers -> new CoordinatorRouter<>(InternalTopic.QUEUES, broker, calls.apply(callers),
                _ -> calls.apply(callers), () -> broker.timeMs),
            (partition, ranges, maxBytes, _, _) -> read(partition, ranges, maxBytes), () -> false, () -> broker.timeMs,
            holders, Runnable::run),
        account, new Access(OwnerFixtures.SECURED, () -> security, new SimpleMeterRegistry()));
    apis = new ShareFetchApis(facade).apis();
    advance(0);
  }

  /** Replaces the ACLs with ones that allow every user to read all resources of these types. */
  void allow(ResourceType... types) {
    security = new SecurityImage(security.changedAt() + 1, TreePMap.empty(), TreePMap.empty(),
        TreePSet.from(Arrays.stream(types).map(
            type -> new Acl(type, Acl.ANY, PatternType.LITERAL, "User:*", Acl.ANY, AclOperation.READ, Permission.ALLOW))
            .toList()),
        TreePMap.empty());
  }

  /** Returns the {@link #storedBatches}, or else one batch for each record. */
  private CoveringBatches read(TopicIdPartition partition, List<CoveringBatches.Range> ranges, int maxBytes) {
    whileReading.run();
    if (storedBatches.hasRemaining()) {
      return new CoveringBatches(storedBatches.duplicate(), readableEnd);
    }
    ByteBuffer all = ByteBuffer.allocate(64 * 1024);
    String topic = broker.image().topic(partition.topicId()).orElseThrow().name();
    for (Record record : broker.topics.records(topic, partition.partition())) {
      if (record.offset() < readableEnd
          && ranges.stream().anyMatch(range -> range.first() <= record.offset() && record.offset() <= range.last())) {
        BatchBuilder builder = new BatchBuilder(0);
        builder.add(record.timestamp(), record.key(), record.value(), record.headers());
        ByteBuffer batch = builder.build();
        if (all.position() > 0 && all.position() + batch.remaining() > maxBytes) {
          return new CoveringBatches(all.flip(), record.offset());
        }
        BatchFormat.stamp(batch, 0, record.offset(), 0);
        all.put(batch);
      }
    }
    return new CoveringBatches(all.flip(), readableEnd);
  }

  public CompletableFuture<?> execute(QueueCall<?> call) {
    CompletableFuture<?> response = broker.call(call);
    commit();
    while (!response.isDone()) {
      whileWaiting.run();
      advance(100);
    }
    return response;
  }

  private void commit() {
    broker.log.onWait = broker.log::commitAll;
    do {
      broker.log.commitAll();
      broker.runTasks();
    } while (broker.log.uncommitted() > 0);
    broker.log.onWait = () -> {};
  }

  public void advance(long ms) {
    broker.timeMs += ms;
    broker.round();
    commit();
  }

  public void failOver(int lost) {
    broker.failOver(lost, 0, true);
    advance(0);
  }

  void produce(int partition, int count) {
    for (int i = 0; i < count; i++) {
      broker.topics.append(partition);
    }
  }

  QueueCounts counts() {
    return broker.counts().stream().reduce(QueueCounts.ZERO, QueueCounts::plus);
  }

  static Uuid uuid(UUID id) {
    return new Uuid(id.getMostSignificantBits(), id.getLeastSignificantBits());
  }

  /** One acknowledged or acquired offset of the queue's topic, with its type or its delivery count. */
  public record Item(int partition, long offset, int value) {}

  public static List<Item> acquired(ShareFetchResponseData response) {
    List<Item> items = new ArrayList<>();
    response.responses().forEach(topic -> topic.partitions().forEach(one -> one.acquiredRecords().forEach(range -> {
      for (long offset = range.firstOffset(); offset <= range.lastOffset(); offset++) {
        items.add(new Item(one.partitionIndex(), offset, range.deliveryCount()));
      }
    })));
    return items;
  }

  public Consumer connect() {
    return new Consumer();
  }

  /** A connection with one member. Every request and response is serialized and parsed. */
  public final class Consumer implements KafkaSession, ClientTransport {
    String user = "alice";
    Set<String> groups = Set.of();
    int epoch;
    boolean gone;
    LongPredicate quota = _ -> true;
    private final Map<Class<?>, Object> state = new HashMap<>();

    /** Returns the next fetch from these partitions, which does not wait. */
    public ShareFetchRequestData request(int maxRecords, List<Integer> partitions, List<Item> acknowledged) {
      ShareFetchRequestData.FetchTopic topic =
          new ShareFetchRequestData.FetchTopic().setTopicId(uuid(SimQueueBroker.WORK));
      partitions.forEach(number -> topic.partitions().add(new ShareFetchRequestData.FetchPartition()
          .setPartitionIndex(number).setAcknowledgementBatches(acknowledged.stream()
              .filter(one -> one.partition() == number).map(one -> new ShareFetchRequestData.AcknowledgementBatch()
                  .setFirstOffset(one.offset()).setLastOffset(one.offset())
                  .setAcknowledgeTypes(List.of((byte) one.value())))
              .toList())));
      ShareFetchRequestData request = new ShareFetchRequestData().setGroupId(GROUP).setMemberId("member")
          .setShareSessionEpoch(epoch++).setMaxRecords(maxRecords);
      request.topics().add(topic);
      return request;
    }

    public ShareFetchResponseData send(ShareFetchRequestData request) {
      return (ShareFetchResponseData) exchange(request);
    }

    List<Item> fetch(int maxRecords, Item... acknowledged) {
      return acquired(send(request(maxRecords, List.of(0, 1), List.of(acknowledged))));
    }

    /** Acknowledges offsets of partition 0, with one type for all or one for each. */
    Errors acknowledge(long first, long last, Byte... types) {
      return acknowledge(epoch++, 0, List.of(new ShareAcknowledgeRequestData.AcknowledgementBatch()
          .setFirstOffset(first).setLastOffset(last).setAcknowledgeTypes(List.of(types))));
    }

    /** Acknowledges offsets of one partition, in ascending order. */
    public Errors acknowledge(List<Item> items) {
      return acknowledge(epoch++, items.getFirst().partition(),
          items.stream().map(one -> new ShareAcknowledgeRequestData.AcknowledgementBatch().setFirstOffset(one.offset())
              .setLastOffset(one.offset()).setAcknowledgeTypes(List.of((byte) one.value()))).toList());
    }

    public Errors closeSession() {
      epoch = 0;
      return acknowledge(-1, 0, List.of());
    }

    private Errors acknowledge(int at, int partition, List<ShareAcknowledgeRequestData.AcknowledgementBatch> batches) {
      ShareAcknowledgeRequestData.AcknowledgeTopic topic =
          new ShareAcknowledgeRequestData.AcknowledgeTopic().setTopicId(uuid(SimQueueBroker.WORK));
      topic.partitions().add(new ShareAcknowledgeRequestData.AcknowledgePartition().setPartitionIndex(partition)
          .setAcknowledgementBatches(batches));
      ShareAcknowledgeRequestData request = new ShareAcknowledgeRequestData().setGroupId(GROUP).setMemberId("member")
          .setShareSessionEpoch(at)
          .setIsRenewAck(batches.stream().anyMatch(one -> one.acknowledgeTypes().contains(RENEW)));
      request.topics().add(topic);
      ShareAcknowledgeResponseData response = (ShareAcknowledgeResponseData) exchange(request);
      return Errors.forCode(response.errorCode() != 0 ? response.errorCode()
          : response.responses().iterator().next().partitions().getFirst().errorCode());
    }

    private ApiMessage exchange(ApiMessage data) {
      ApiKeys key = ApiKeys.forId(data.apiKey());
      short version = 2;
      AbstractRequest request =
          AbstractRequest.parseRequest(key, version, MessageUtil.toByteBufferAccessor(data, version)).request;
      Caller caller = new Caller("User:" + user, groups, "127.0.0.1");
      RequestContext context = new RequestContext(new Authentication(caller, true, () -> true), "KAFKA", this, USAGE);
      AbstractResponse response;
      try {
        response = apis.stream().filter(api -> api.key() == key).findFirst().orElseThrow().handler()
            .apply(new KafkaCall(context, version, "test", HeldMemory.unlimited(), this), request).join();
      } catch (ApiException e) {
        response = request.getErrorResponse(e);
      }
      return AbstractResponse.parseResponse(key, MessageUtil.toByteBufferAccessor(response.data(), version), version)
          .data();
    }

    public void disconnect() {
      gone = true;
      state(ShareSessions.class, facade::newSessions).close();
    }

    @Override
    public <T> T state(Class<T> type, Supplier<T> factory) {
      return type.cast(state.computeIfAbsent(type, _ -> factory.get()));
    }

    @Override
    public CompletableFuture<Void> disconnected() {
      return new CompletableFuture<>();
    }

    @Override
    public long connectionNumber() {
      return 1;
    }

    @Override
    public boolean chargeFetch(long bytes) {
      return quota.test(bytes);
    }

    @Override
    public ProducerConnection producerConnection() {
      throw new UnsupportedOperationException();
    }

    @Override
    public UserLimits.Connection connection() {
      return () -> !gone;
    }

    @Override
    public boolean isClientGone() {
      return gone;
    }

    @Override
    public long requestBytes() {
      return 0;
    }

    @Override
    public long responseBytes() {
      return 0;
    }
  }
}
