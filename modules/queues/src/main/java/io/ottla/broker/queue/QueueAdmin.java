package io.ottla.broker.queue;

import io.ottla.broker.admin.AuthorizedAdmin;
import io.ottla.broker.queue.webhook.Destinations;
import io.ottla.broker.queue.webhook.WebhookSignature;
import io.ottla.broker.queue.webhook.WebhookUrl;
import io.ottla.broker.records.RecordGateway;
import io.ottla.broker.records.fetch.PartitionOffsets;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.error.Outcome;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueKind;
import io.ottla.common.metadata.queue.QueueOwner;
import io.ottla.common.metadata.queue.QueueSettings;
import io.ottla.common.metadata.queue.Webhook;
import io.ottla.common.random.RandomSource;
import io.ottla.common.security.AclOperation;
import io.ottla.common.time.MonotonicClock;
import io.ottla.common.wire.admin.AlterQueueRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Operations on the definitions of queues and subscriptions. Methods block. */
public final class QueueAdmin {
  private static final int MAX_CONFLICTS = 10;
  /** How long a list, or the response to a change, waits for the counts of a queue. */
  private static final long STATUS_WAIT_MS = 3_000;
  private static final int CONCURRENT_STATUSES = 16;
  private static final long DNS_TIMEOUT_MS = 5_000;

  private final AuthorizedQueues queues;
  private final AuthorizedAdmin cluster;
  private final RecordGateway records;
  private final Shared shared;

  /**
   * The dependencies that all requests share.
   *
   * @param isGroup returns whether a consumer group has a name, regardless of the caller's permissions
   */
  public record Shared(Destinations destinations, Predicate<String> isGroup, LongSupplier wallClock,
      MonotonicClock clock, RandomSource random, QueueOwners owners) {}

  /**
   * A queue as the caller may see it.
   *
   * @param status null if the queue's coordinator has not responded in time
   * @param hidesDeadLetterTopic whether the queue has a dead-letter topic that the caller may not describe
   * @param needsOwner see {@link QueueOwners#needsOwner}
   * @param blockedReason why the queue is held, or see {@link QueueOwners#blockedReason}
   */
  public record Described(AuthorizedQueues.Found found, QueueCall.@Nullable Status status, boolean hidesDeadLetterTopic,
      boolean needsOwner, @Nullable String blockedReason) {
    /** No topic can have this name, so a client that sends it back fails instead of removing the setting. */
    public static final String HIDDEN = "(hidden)";

    public @Nullable String deadLetterTopic() {
      return hidesDeadLetterTopic ? HIDDEN : found.queue().settings().deadLetterTopic();
    }

    /** Returns why dead letters are pending. The coordinator's reason can name the dead-letter topic. */
    public @Nullable String deadLetterError() {
      String error = status == null ? null : status.deadLetterError();
      return error != null && hidesDeadLetterTopic ? "The queue cannot write to its dead-letter topic." : error;
    }

    public @Nullable String owner() {
      QueueOwner owner = found.queue().owner();
      return owner == null ? null : owner.principal();
    }
  }

  public QueueAdmin(AuthorizedQueues queues, AuthorizedAdmin cluster, RecordGateway records, Shared shared) {
    this.queues = queues;
    this.cluster = cluster;
    this.records = records;
    this.shared = shared;
  }

  /** See {@link AuthorizedQueues#onTopic}. */
  public QueueAdmin onTopic(@Nullable String topic) {
    return new QueueAdmin(queues.onTopic(topic), cluster, records, shared);
  }

  public ShareQueues shareQueues() {
    return new ShareQueues(this, cluster, shared);
  }

  public ShareOffsets shareOffsets() {
    return new ShareOffsets(this, queues, cluster);
  }

  public KeyOrderGuard keyOrderGuard() {
    return new KeyOrderGuard(queues, cluster, records);
  }

  public Described describe(QueueKind kind, String name) {
    AuthorizedQueues.Found found = queues.find(kind, name, AclOperation.DESCRIBE);
    return described(found, queues.status(found, () -> {}));
  }

  private Described described(AuthorizedQueues.Found found, QueueCall.@Nullable Status status) {
    QueueDefinition queue = found.queue();
    String deadLetters = queue.settings().deadLetterTopic();
    return new Described(found, status, deadLetters != null && !cluster.allows(AclOperation.DESCRIBE, deadLetters),
        shared.owners().needsOwner(queue), status != null && status.held() ? QueueCall.Status.HELD_REASON
            : shared.owners().blockedReason(queue, cluster.image()));
  }

  public List<Described> list(QueueKind kind) {
    long deadlineMs = shared.clock().millis() + STATUS_WAIT_MS;
    return queues.list(kind).stream()
        .gather(Gatherers.mapConcurrent(CONCURRENT_STATUSES, found -> withStatus(found, deadlineMs))).toList();
  }

  private Described withStatus(AuthorizedQueues.Found found, long deadlineMs) {
    Runnable inTime = () -> {
      if (shared.clock().millis() > deadlineMs) {
        throw ErrorCode.REQUEST_TIMED_OUT.exception("The coordinator did not respond.");
      }
    };
    try {
      inTime.run();
      return described(found, queues.status(found, inTime));
    } catch (OttlaException e) {
      return described(found, null);
    }
  }

  public record Put(boolean created, Described description, List<String> warnings) {}

  /** Rejects a request by throwing. It is checked atomically with the change. */
  public interface Precondition {
    /** @param current null if the request would create the queue */
    void require(@Nullable QueueDefinition current);
  }

  /**
   * Creates a queue, or replaces its settings. The caller becomes its owner.
   *
   * @param push null for a queue
   */
  public Put put(String name, String topicName, QueueStart start, QueueSettings settings, @Nullable PushSettings push,
      Precondition precondition) {
    return put(name, topicName, start, settings, push, false, true, precondition);
  }

  /**
   * Creates a queue, or replaces its settings and makes it {@linkplain QueueDefinition#holdsRetention hold retention}.
   *
   * @param shareGroup whether a new queue is {@linkplain QueueDefinition#ofShareGroup that of a share group}
   * @param holds whether such a new queue holds retention
   */
  public Put put(String name, String topicName, QueueStart start, QueueSettings settings, @Nullable PushSettings push,
      boolean shareGroup, boolean holds, Precondition precondition) {
    QueueNames.requireValid(cluster, name, shareGroup);
    TopicImage topic = validate(name, topicName, settings, push);
    AtomicBoolean created = new AtomicBoolean();
    QueueDefinition stored = change(AlterQueueRequest.Action.PUT, () -> {
      QueueDefinition current = QueueNames.replaced(cluster.image(), name, topic, shareGroup);
      created.set(current == null);
      precondition.require(current);
      if (current == null && start instanceof QueueStart.AtTime time) {
        time.requirePlausible("start");
      }
      QueueDefinition next =
          current == null ? create(name, topic, start, settings, push) : replace(current, settings, push);
      if (current == null && shareGroup) {
        next = next.forShareGroup().holdingRetention(holds);
      }
      LossChecks.require(cluster.image(), topic, current, next);
      return new AuthorizedQueues.Found(next.ownedBy(shared.owners().ownerFor(cluster.caller(), cluster.image())),
          topicName);
    });
    return new Put(created.get(),
        withStatus(new AuthorizedQueues.Found(stored, topicName), shared.clock().millis() + STATUS_WAIT_MS),
        QueueWarnings.of(stored, cluster.image()));
  }

  private TopicImage validate(String name, String topicName, QueueSettings settings, @Nullable PushSettings push) {
    String deadLetters = settings.deadLetterTopic();
    queues.require(AclOperation.READ, name);
    cluster.requireOnTopic(AclOperation.READ, topicName);
    if (deadLetters != null) {
      cluster.requireOnTopic(AclOperation.WRITE, deadLetters);
    }
    if (push != null) {
      cluster.requireOnCluster(AclOperation.ALTER);
    }
    cluster.requireLatest();
    MetadataImage image = cluster.image();
    TopicImage topic = cluster.topic(topicName);
    QueueNames.requireUserTopic(image, topic);
    if (deadLetters != null
        && (deadLetters.equals(topicName) || image.topic(deadLetters).map(image::isInternal).orElse(true))) {
      throw ErrorCode.INCOMPLETE_REQUEST
          .exception("'dead_letter_topic' must be an existing topic other than 'topic', and must not be internal.");
    }
    if (deadLetters != null && image.topic(deadLetters).filter(TopicImage::validatesRecords).isPresent()) {
      cluster.requireOnTopic(AclOperation.ALTER_CONFIGS, deadLetters); // dead letters bypass the schema
    }
    if (push != null) {
      shared.destinations().resolve(WebhookUrl.parse(push.url()), DNS_TIMEOUT_MS);
    }
    return topic;
  }

  QueueDefinition create(String name, TopicImage topic, QueueStart start, QueueSettings settings,
      @Nullable PushSettings push) {
    if (!cluster.image().queues().containsKey(name) && shared.isGroup().test(name)) {
      throw ErrorCode.QUEUE_NAME_IN_USE.exception("The name " + name + " belongs to a consumer group.");
    }
    Webhook webhook = push == null ? null : push.create(shared.random());
    String label =
        start instanceof QueueStart.AtTime(long time) ? Long.toString(time) : ((QueueStart.Named) start).name();
    // A name selects its oldest queue, which must not depend on the clocks of the brokers.
    long createdMs = cluster.image().queues().named(name).stream().mapToLong(older -> older.createdMs() + 1)
        .reduce(shared.wallClock().getAsLong(), Math::max);
    QueueDefinition queue = new QueueDefinition(name, shared.random().nextUuid(), 1, topic.id(), createdMs, label,
        0, withoutTrailingZeros(offsets(topic, start)), settings, webhook);
    return queue.signingWith(new Ed25519().newKeys(shared.random(), false));
  }

  private QueueDefinition replace(QueueDefinition current, QueueSettings settings,
      @Nullable PushSettings push) {
    Webhook old = current.webhook();
    if ((old == null) != (push == null)) {
      throw ErrorCode.QUEUE_NAME_IN_USE
          .exception("The name " + current.name() + " belongs to a " + current.kind().label() + ".");
    }
    if (old == null || push == null) {
      return current.with(settings, null).holdingRetention(true);
    }
    return withWebhook(current, settings, push.replace(old));
  }

  private static QueueDefinition withWebhook(QueueDefinition current, QueueSettings settings, Webhook next) {
    return current.with(settings, next.succeeding(Objects.requireNonNull(current.webhook())));
  }

  /** Resolves a position to an offset in each partition that it applies to. */
  private List<Long> offsets(TopicImage topic, QueueStart start) {
    int count = start instanceof QueueStart.AtOffsets(List<Long> given) ? given.size() : topic.partitions().size();
    if (count > topic.partitions().size()) {
      throw ErrorCode.INCOMPLETE_REQUEST.exception(
          "'positions' has " + count + " offsets, but the topic has " + topic.partitions().size() + " partitions.");
    }
    List<Integer> partitions = IntStream.range(0, count).boxed().toList();
    Map<Integer, PartitionOffsets> ranges = records.ranges(topic.name(), partitions, HeldMemory.unlimited());
    List<Long> offsets = new ArrayList<>();
    for (int partition : partitions) {
      Supplier<PartitionOffsets> range =
          () -> Objects.requireNonNullElseGet(ranges.get(partition), () -> records.offsets(topic.name(), partition));
      offsets.add(switch (start) {
        case QueueStart.AtTime(long time) -> records.offsetAt(topic.name(), partition, time).offset();
        case QueueStart.AtOffsets(List<Long> given) ->
            Math.clamp(given.get(partition), range.get().beginning(), range.get().highWatermark());
        case QueueStart.Named _ when start.equals(QueueStart.LATEST) -> range.get().end();
        // A partition without a leader starts at 0, and its coordinator skips the offsets that are gone.
        case QueueStart.Named _ -> ranges.containsKey(partition) ? range.get().beginning() : 0;
      });
    }
    return offsets;
  }

  private static List<Long> withoutTrailingZeros(List<Long> offsets) {
    return offsets.reversed().stream().dropWhile(offset -> offset == 0).toList().reversed();
  }

  public void delete(QueueKind kind, String name) {
    change(AlterQueueRequest.Action.DELETE, () -> queues.find(kind, name, AclOperation.DELETE));
  }

  /** Repositions a queue, and returns warnings. */
  public List<String> seek(QueueKind kind, String name, QueueStart to) {
    if (to instanceof QueueStart.AtTime time) {
      time.requirePlausible("to");
    }
    List<String> warnings = new ArrayList<>();
    AuthorizedQueues.Found found = queues.readable(kind, name);
    cluster.requireLatest();
    int partitions = cluster.topic(found.queue().topicId()).partitions().size();
    int listed = to instanceof QueueStart.AtOffsets(List<Long> given) ? given.size() : partitions;
    if (listed < partitions) {
      warnings.add("'positions' has " + listed + " offsets, but the topic has " + partitions + " partitions. "
          + "The other partitions are unchanged.");
    }
    QueueDefinition sought = change(AlterQueueRequest.Action.SEEK, kind, name, queue -> {
      List<Long> offsets = offsets(cluster.topic(queue.topicId()), to);
      if (to.equals(QueueStart.LATEST)) {
        return queue.startingAt(withoutTrailingZeros(offsets));
      }
      applyDeletions(found, number -> number < offsets.size());
      return to instanceof QueueStart.AtOffsets ? queue.repositioning(offsets)
          : queue.replayingFrom(withoutTrailingZeros(offsets));
    });
    // The coordinator stores the seek before it responds, so that a quorum recovery cannot lose it.
    withStatus(new AuthorizedQueues.Found(sought, found.topic()), shared.clock().millis() + STATUS_WAIT_MS);
    return warnings;
  }

  /** Repositions any partitions of a queue, which must exist. */
  void seekPartitions(String name, SortedMap<Integer, Long> wanted) {
    AuthorizedQueues.Found found = queues.readable(QueueKind.QUEUE, name);
    QueueDefinition sought = change(AlterQueueRequest.Action.SEEK, QueueKind.QUEUE, name, queue -> {
      Map<Integer, PartitionOffsets> ranges =
          records.ranges(found.topic(), List.copyOf(wanted.keySet()), HeldMemory.unlimited());
      TreeMap<Integer, Long> offsets = new TreeMap<>(wanted);
      offsets.replaceAll((partition, offset) -> {
        PartitionOffsets range =
            Objects.requireNonNullElseGet(ranges.get(partition), () -> records.offsets(found.topic(), partition));
        return Math.clamp(offset, range.beginning(), range.highWatermark());
      });
      applyDeletions(found, offsets::containsKey);
      return queue.repositioning(offsets);
    });
    withStatus(new AuthorizedQueues.Found(sought, found.topic()), shared.clock().millis() + STATUS_WAIT_MS);
  }

  /**
   * Makes the coordinator count the deleted records as lost, and replace deleted redriven originals with their copies.
   * A seek discards the state that this needs. The seek's offsets must be resolved first, so that they pass no deletion
   * that the coordinator has not seen.
   *
   * @param repositioned selects the partitions that the seek repositions
   */
  private void applyDeletions(AuthorizedQueues.Found found, Predicate<Integer> repositioned) {
    String rejected = "The " + found.queue().kind().label() + " " + found.queue().name() + " was not repositioned";
    QueueCall.Status status;
    try {
      status = queues.status(found, () -> {});
    } catch (OttlaException e) {
      // The outcome of the description may be unknown, but the seek has certainly not happened.
      throw e.code().outcome() == Outcome.REFUSED ? e : ErrorCode.LEADER_NOT_AVAILABLE
          .exception(rejected + ", because the request to its coordinator failed: " + e.getMessage());
    }
    status.unavailable().stream().filter(repositioned).findFirst().ifPresent(number -> {
      throw ErrorCode.LEADER_NOT_AVAILABLE.exception(
          rejected + ", because the leader of " + found.topic() + "-" + number
              + " does not respond. Retry the request.");
    });
  }

  /** Pauses or resumes a queue, and returns warnings. */
  public List<String> setQueuePaused(String name, boolean paused) {
    String topic = queues.readable(QueueKind.QUEUE, name).topic();
    QueueDefinition stored = change(paused ? AlterQueueRequest.Action.PAUSE : AlterQueueRequest.Action.RESUME,
        QueueKind.QUEUE, name, queue -> queue.pausing(paused));
    // The coordinator responds only after it has applied this revision.
    Described applied = withStatus(new AuthorizedQueues.Found(stored, topic), shared.clock().millis() + STATUS_WAIT_MS);
    return applied.status() != null ? List.of()
        : List.of("The change is stored, but the queue's coordinator has not confirmed it yet.");
  }

  /** Pauses or resumes a subscription. */
  public void setPaused(String name, boolean paused) {
    changeWebhook(paused ? AlterQueueRequest.Action.PAUSE : AlterQueueRequest.Action.RESUME, name, webhook -> {
      if (!paused && Webhook.lacksValues(webhook.headers())) {
        throw ErrorCode.ILLEGAL_GROUP_STATE.exception("The subscription " + name + " was restored without the values "
            + "of its headers " + webhook.customHeaders() + ". Set or remove its headers, and then resume it.");
      }
      return webhook.in(paused ? Webhook.State.PAUSED : Webhook.State.ACTIVE);
    });
  }

  /** Replaces a subscription's secret, and returns the new one. The old one also signs for {@code keepOldMs}. */
  public String rotateSecret(String name, long keepOldMs) {
    String secret = WebhookSignature.newSecret(shared.random());
    changeWebhook(AlterQueueRequest.Action.ROTATE_SECRET, name,
        old -> old.rotatedTo(secret, keepOldMs != 0, shared.wallClock().getAsLong() + keepOldMs));
    return secret;
  }

  private void changeWebhook(AlterQueueRequest.Action action, String name, UnaryOperator<Webhook> change) {
    change(action, QueueKind.SUBSCRIPTION, name,
        queue -> withWebhook(queue, queue.settings(), change.apply(Objects.requireNonNull(queue.webhook()))));
  }

  private QueueDefinition change(AlterQueueRequest.Action action, QueueKind kind, String name,
      UnaryOperator<QueueDefinition> change) {
    return change(action, () -> {
      AuthorizedQueues.Found found = queues.readable(kind, name);
      return new AuthorizedQueues.Found(change.apply(found.queue()), found.topic());
    });
  }

  /** Stores a definition, and derives it again if another request has changed the queue in the meantime. */
  private QueueDefinition change(AlterQueueRequest.Action action, Supplier<AuthorizedQueues.Found> next) {
    return retryingConflicts(() -> store(action, next.get()));
  }

  QueueDefinition store(AlterQueueRequest.Action action, AuthorizedQueues.Found found) {
    if (queues.isLimited()) {
      OwnerShare.require(cluster.image().queues(), found.queue());
    }
    cluster.administer(new AlterQueueRequest(action, found.topic(), found.queue()));
    return found.queue();
  }

  QueueDefinition retryingConflicts(Supplier<QueueDefinition> attempt) {
    for (int conflicts = 0;; conflicts++) {
      try {
        return attempt.get();
      } catch (OttlaException e) {
        if (e.code() != ErrorCode.INVALID_UPDATE_VERSION || conflicts == MAX_CONFLICTS) {
          throw e;
        }
        cluster.requireLatest();
      }
    }
  }
}
