package io.ottla.broker.queue;

import io.ottla.broker.queue.core.Acknowledgement;
import io.ottla.broker.queue.core.ReadAhead;
import io.ottla.broker.queue.core.ShareAction;
import io.ottla.broker.queue.core.ShareSession;
import io.ottla.broker.queue.core.ShareSettlements;
import io.ottla.broker.runtime.Futures;
import io.ottla.broker.security.Access;
import io.ottla.broker.security.RequestContext;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.error.Outcome;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.settings.ShareGroupConfigs;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.ResourceType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Executes one request of an open share session. With one topic, a single call to the coordinator settles records,
 * waits and leases. With several topics, a first call for each queue settles and leases without waiting. If no queue
 * has records, all queues then wait concurrently, and the first records end the other waits.
 */
final class ShareExchange {
  /** Keeps a consumer out of a busy loop while this broker can neither deliver records nor wait for them. */
  private static final long PAUSE_MS = 100;
  /** The coordinator's cache must be able to hold the minimum. */
  private static final int MAX_MIN_BYTES = 1024 * 1024;
  private static final int CALL_BYTES = 8 * 1024;
  private static final int PARTITION_BYTES = 320;

  private final ShareServices services;
  private final OpenShareSession session;
  private final Access access;
  private final RequestContext context;
  private final ShareRequest request;
  private final HeldMemory memory;
  private final MetadataImage image;
  private final SequencedMap<UUID, Topic> topics = new LinkedHashMap<>();
  private final Map<TopicIdPartition, OttlaException> fetchErrors = new HashMap<>();
  private final Map<TopicIdPartition, OttlaException> acknowledgementErrors = new HashMap<>();
  private final Map<TopicIdPartition, ShareResult.Leader> leaders = new HashMap<>();

  /**
   * The request's part for one topic.
   *
   * @param error the reason why the consumer cannot use the topic, or null
   * @param partitions the partitions to fetch, which this broker leads
   */
  private record Topic(String name, @Nullable QueueDefinition queue, @Nullable OttlaException error,
      SequencedMap<TopicIdPartition, ShareSettlements> settlements, List<Integer> partitions) {}

  /** The limits of the calls that lease records. */
  private record Limits(int maxRecords, int batchLimit, int maxBytes, int minBytes, long waitMs) {
    static final Limits NONE = new Limits(0, 0, 0, 0, 0);

    Limits waiting(int bytes, long ms) {
      return new Limits(maxRecords, batchLimit, maxBytes, bytes, ms);
    }

    Limits dividedBy(int topics) {
      return new Limits(Math.ceilDiv(maxRecords, topics), batchLimit / topics, Math.ceilDiv(maxBytes, topics), minBytes,
          waitMs);
    }
  }

  ShareExchange(ShareServices services, OpenShareSession session, Access access, RequestContext context,
      ShareRequest request, HeldMemory memory) {
    this.services = services;
    this.session = session;
    this.access = access;
    this.context = context;
    this.request = request;
    this.memory = memory;
    this.image = services.view().image();
  }

  ShareResult run(LongPredicate quota) {
    long startMs = services.clock().millis();
    session.state.expire(startMs);
    ShareRequest.Fetch fetch = request.epoch() == ShareSession.CLOSE ? null : request.fetch();
    List<TopicIdPartition> partitions = fetch == null ? List.of() : session.state.partitions();
    partitions.forEach(this::addFetch);
    request.acknowledgements().forEach(this::addAcknowledgements);
    long bytes = (long) CALL_BYTES * topics.size() + (long) PARTITION_BYTES * partitions.size();
    // Without memory or quota, the request still settles its records.
    Limits limits = fetch != null && memory.tryAdd(bytes) && quota.test(0) ? limits(fetch) : Limits.NONE;
    List<ShareCall.Outcome> outcomes = exchange(limits, startMs + limits.waitMs());
    if (limits.maxRecords() > 0) {
      session.busyTopics = (int) Math.max(1, outcomes.stream().filter(one -> one.shared().hasRecords()).count());
    }
    // Other sessions may have taken the free memory during the wait.
    ShareDeliveries deliveries = new ShareDeliveries(services, session, limits.maxRecords(),
        Math.min(limits.batchLimit(), session.room()), limits.maxBytes(), memory);
    outcomes.forEach(deliveries::add);
    SequencedMap<TopicIdPartition, ShareResult.Delivery> delivered = deliveries.finish(quota);
    if (fetch != null && delivered.isEmpty() && request.acknowledgements().isEmpty() && !partitions.isEmpty()) {
      Futures.sleep(Math.max(0, startMs + Math.min(fetch.maxWaitMs(), PAUSE_MS) - services.clock().millis()));
    }
    return new ShareResult.Executed(leaseMs(), delivered, fetchErrors, acknowledgementErrors, leaders);
  }

  private Limits limits(ShareRequest.Fetch fetch) {
    int room = Math.min(session.room(), ReadAhead.MAX_RECORDS);
    int maxRecords = Math.clamp(fetch.maxRecords(), 0, room);
    long maxWaitMs = services.pollsEnded().getAsBoolean() ? 0 : hasMoved() ? PAUSE_MS : Long.MAX_VALUE;
    return maxRecords == 0 || fetch.maxBytes() <= 0 ? Limits.NONE
        : new Limits(maxRecords, fetch.wholeBatches() ? room : maxRecords, Math.max(1, memory.page(fetch.maxBytes())),
            Math.min(fetch.minBytes(), MAX_MIN_BYTES), Math.min(fetch.maxWaitMs(), maxWaitMs));
  }

  /** Returns whether the consumer must learn of a new leader, which a long poll would delay. */
  private boolean hasMoved() {
    return fetchErrors.values().stream().anyMatch(error -> error.code() == ErrorCode.NOT_LEADER);
  }

  private int leaseMs() {
    return topics.values().stream().map(Topic::queue).mapMultiToInt((queue, out) -> {
      if (queue != null) {
        out.accept(queue.settings().leaseMs());
      }
    }).min().orElseGet(() -> Integer.parseInt(configs().value(ShareGroupConfigs.LOCK_DURATION)));
  }

  private ShareGroupConfigs configs() {
    return ShareGroupConfigs.of(image.configs(ConfigResource.group(request.group())));
  }

  // ---- checks

  private Topic topic(UUID id) {
    return topics.computeIfAbsent(id, _ -> {
      TopicImage topic = image.topic(id).orElse(null);
      OttlaException error = topic == null ? ErrorCode.UNKNOWN_TOPIC_ID.exception("The topic does not exist.")
          : denial(ResourceType.TOPIC, topic.name());
      return new Topic(topic == null ? "" : topic.name(), error == null ? session.queue(image, id) : null, error,
          new LinkedHashMap<>(), new ArrayList<>());
    });
  }

  private @Nullable OttlaException denial(ResourceType type, String name) {
    try {
      access.require(context, AclOperation.READ, type, name);
      return null;
    } catch (OttlaException e) {
      return e;
    }
  }

  /** Returns the error for a partition that this broker does not lead, or null. */
  private @Nullable OttlaException leadership(TopicIdPartition partition) {
    PartitionState state = image.partition(partition.topicId(), partition.partition()).orElse(null);
    if (state == null) {
      return ErrorCode.UNKNOWN_PARTITION.exception("The topic has no partition " + partition.partition() + ".");
    }
    if (state.leader() == services.view().brokerId()) {
      return null;
    }
    image.broker(state.leader())
        .ifPresent(leader -> leaders.put(partition, new ShareResult.Leader(leader, state.leaderEpoch())));
    return ErrorCode.NOT_LEADER.exception("This broker does not lead the partition.");
  }

  private void addFetch(TopicIdPartition partition) {
    Topic topic = topic(partition.topicId());
    OttlaException error = topic.error() != null ? topic.error() : leadership(partition);
    if (error == null) {
      topic.partitions().add(partition.partition());
    } else {
      fetchErrors.put(partition, error);
    }
  }

  /** A former leader still settles the records that it has delivered, because only its session has their leases. */
  private void addAcknowledgements(TopicIdPartition partition, List<Acknowledgement> acknowledgements) {
    Topic topic = topic(partition.topicId());
    ShareSettlements settlements = session.state.resolve(partition, acknowledgements);
    if (topic.error() != null) {
      acknowledgementErrors.put(partition, topic.error());
    } else if (acknowledgements.stream().anyMatch(one -> one.action() == ShareAction.RENEW)
        && !configs().renewEnabled()) {
      acknowledgementErrors.put(partition,
          ErrorCode.LEASE_LOST.exception("The group's setting share.renew.acknowledge.enable is false."));
    } else if (settlements != null && topic.queue() != null) {
      topic.settlements().put(partition, settlements);
    } else {
      boolean uncertain = session.state.isUncertain(partition, acknowledgements);
      OttlaException error = uncertain ? null : leadership(partition);
      acknowledgementErrors.put(partition, error != null ? error : notHeld(uncertain));
    }
  }

  private static OttlaException notHeld(boolean uncertain) {
    return uncertain
        ? ErrorCode.INTERNAL.exception("The outcome is unknown: a lease may have ended, but an earlier attempt may "
            + "have applied the acknowledgements.")
        : ErrorCode.LEASE_LOST.exception("The consumer does not hold all of these records, so none was acknowledged. "
            + "If a lock has expired, raise share.record.lock.duration.ms or renew the lock.");
  }

  /** Returns whether the consumer still waits for a topic's records, and may read them. Thread-safe. */
  private boolean isWanted(Topic topic, UUID id) {
    MetadataImage current = services.view().image();
    return !context.transport().isClientGone() && !services.pollsEnded().getAsBoolean()
        && denial(ResourceType.GROUP, request.group()) == null && denial(ResourceType.TOPIC, topic.name()) == null
        && topic.partitions().stream().allMatch(number -> current.partition(id, number)
            .filter(state -> state.leader() == services.view().brokerId()).isPresent());
  }

  // ---- calls to the coordinator

  private List<ShareCall.Outcome> exchange(Limits limits, long deadlineMs) {
    boolean single = topics.values().stream()
        .filter(topic -> topic.queue() != null && !(topic.partitions().isEmpty() && topic.settlements().isEmpty()))
        .count() <= 1;
    // Dividing the limit among the busy topics avoids leases that the response cannot use.
    Limits first = single ? limits : limits.dividedBy(session.busyTopics).waiting(limits.minBytes(), 0);
    List<ShareCall.Outcome> outcomes = runAll(calls(first));
    outcomes.forEach(this::settled);
    long leftMs = deadlineMs - services.clock().millis();
    if (!single && leftMs > 0 && isEmpty(outcomes)) {
      outcomes = runUntilRecords(calls(limits.waiting(limits.minBytes(), leftMs)));
    }
    if (limits.minBytes() > 1 && isEmpty(outcomes) && !context.transport().isClientGone()) {
      outcomes = runAll(calls(first.waiting(0, 0)));
    }
    return outcomes;
  }

  private static boolean isEmpty(List<ShareCall.Outcome> outcomes) {
    return outcomes.stream().noneMatch(one -> one.shared().hasRecords());
  }

  private List<ShareCall> calls(Limits limits) {
    List<ShareCall> calls = new ArrayList<>();
    topics.forEach((id, topic) -> {
      QueueDefinition queue = topic.queue();
      boolean fetches = limits.maxRecords() > 0 && !topic.partitions().isEmpty();
      if (queue != null && (fetches || !topic.settlements().isEmpty())) {
        calls.add(session.call(queue, List.copyOf(topic.settlements().values()),
            fetches
                ? new ShareCall.Want(topic.partitions(), limits.maxRecords(), limits.batchLimit(), limits.maxBytes(),
                    limits.minBytes(),
                    limits.waitMs(), () -> isWanted(topic, id))
                : null));
      }
    });
    return calls;
  }

  private List<ShareCall.Outcome> runAll(List<ShareCall> calls) {
    return calls.size() == 1 ? List.of(calls.getFirst().run(memory))
        : calls.stream().map(call -> call.start(memory)).toList().stream().map(CompletableFuture::join).toList();
  }

  private List<ShareCall.Outcome> runUntilRecords(List<ShareCall> calls) {
    List<CompletableFuture<ShareCall.Outcome>> running = calls.stream().map(call -> call.start(memory)).toList();
    CompletableFuture<Boolean> ended = new CompletableFuture<>();
    var _ = CompletableFuture.allOf(running.stream().map(one -> one.thenAccept(outcome -> {
      if (outcome.shared().hasRecords()) {
        ended.complete(true);
      }
    })).toArray(CompletableFuture[]::new)).whenComplete((_, _) -> ended.complete(false));
    ended.join();
    List<ShareCall.Outcome> outcomes = new ArrayList<>();
    for (int i = 0; i < calls.size(); i++) {
      ShareCall call = calls.get(i);
      if (running.get(i).isDone()) {
        outcomes.add(running.get(i).join());
      } else {
        call.stop();
        var _ = running.get(i).thenAccept(late -> {
          if (late.shared().hasRecords()) {
            call.stop(); // the call had ended before it noticed the first stop
          }
        });
      }
    }
    return outcomes;
  }

  /** Records the results of a call's settlements in the session and in the response. */
  private void settled(ShareCall.Outcome outcome) {
    SequencedMap<TopicIdPartition, ShareSettlements> sent = topic(outcome.queue().topicId()).settlements();
    OttlaException failure = outcome.failure();
    int index = 0;
    for (Map.Entry<TopicIdPartition, ShareSettlements> one : sent.entrySet()) {
      TopicIdPartition partition = one.getKey();
      List<Acknowledgement> acknowledgements = request.acknowledgements().getOrDefault(partition, List.of());
      boolean uncertain = outcome.repeated() || one.getValue().repeated()
          || (failure != null && failure.code().outcome() != Outcome.REFUSED);
      boolean applied = failure == null && outcome.shared().applied().get(index++);
      // The coordinator confirms a retry if the record is settled. After an expiry, another consumer or the delivery
      // limit may have settled the record instead of the earlier attempt.
      if (applied && !(uncertain && session.state.mayHaveExpired(partition, acknowledgements, outcome.endMs()))) {
        session.state.settled(partition, acknowledgements, outcome.expiry());
        continue;
      }
      if (uncertain) {
        session.state.markUncertain(partition, acknowledgements);
      }
      acknowledgementErrors.put(partition,
          failure == null ? notHeld(uncertain) : reported(failure, uncertain));
    }
    sent.clear();
  }

  /** An error about the coordinator's own partition must not look like an error about the consumer's partition. */
  private static OttlaException reported(OttlaException failure, boolean uncertain) {
    return switch (failure.code()) {
      case QUEUE_NOT_FOUND -> notHeld(uncertain);
      case NOT_AUTHORIZED -> uncertain ? notHeld(true) : failure;
      case INTERNAL, ILLEGAL_GROUP_STATE -> failure;
      default -> ErrorCode.INDETERMINATE.exception(failure.getMessage());
    };
  }
}
