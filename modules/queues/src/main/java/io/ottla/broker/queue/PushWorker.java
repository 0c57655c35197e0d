package io.ottla.broker.queue;

import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.queue.core.Message;
import io.ottla.broker.queue.core.PushFailure;
import io.ottla.broker.queue.core.PushRate;
import io.ottla.broker.queue.core.PushRetries;
import io.ottla.broker.queue.core.PushThrottle;
import io.ottla.broker.queue.core.QueueState;
import io.ottla.broker.queue.core.ReadAhead;
import io.ottla.broker.queue.core.Settlement;
import io.ottla.broker.queue.webhook.RetrySchedule;
import io.ottla.broker.queue.webhook.WebhookContent;
import io.ottla.broker.queue.webhook.WebhookSender;
import io.ottla.broker.records.decode.DecodeMode;
import io.ottla.broker.records.decode.DecodedRecord;
import io.ottla.broker.records.decode.Decoding;
import io.ottla.broker.records.fetch.PartitionRecords;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.QuorumRecovery;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.Webhook;
import io.ottla.common.wire.admin.AlterQueueRequest;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The worker of a push subscription. It receives records as any worker does, posts each one on its own thread, and
 * settles it according to the response. The subscriptions of a broker share its limits for attempts equally, so a slow
 * receiver cannot take the capacity of the others. A {@link PushThrottle} slows the subscription while its receiver is
 * overloaded. A rate limit restricts how many records are leased, so no leased record waits for it. Thread-safe.
 */
final class PushWorker {
  private static final Logger LOG = LoggerFactory.getLogger(PushWorker.class);
  private static final int MAX_ATTEMPTS = 256;
  private static final int MAX_ATTEMPTS_PER_BROKER = 1024;
  /** The bodies of all attempts take at most this fraction of the memory budget, plus one record per subscription. */
  private static final int BUDGET_FRACTION = 8;
  private static final int RECEIVE_BYTES = 1024 * 1024;
  private static final long RECEIVE_WAIT_MS = 60_000;

  private static final int GONE = 410;
  /** Returns a record that cannot be decoded at present. Its delivery does not count, because nothing was sent. */
  private static final Settlement DECODE_LATER = new Settlement(Settlement.Action.RETURN, 1_000, "");

  private final QueueStore store;
  private final Receivers receivers;
  private final QueueServices services;
  private final AtomicBoolean receiving = new AtomicBoolean();
  private final AtomicBoolean disabling = new AtomicBoolean();
  private final AtomicBoolean awaitingToken = new AtomicBoolean();
  private final AtomicInteger attempts = new AtomicInteger();
  private final AtomicLong attemptBytes = new AtomicLong();
  /** The revision whose receiver has responded with 410. It makes no further attempts while it is being disabled. */
  private volatile long goneRevision;
  // The following fields are guarded by this object's monitor. A thread that holds it never takes the store's lock.
  private final PushRetries retries = new PushRetries();
  private final PushRate rate = new PushRate();
  private PushThrottle throttle;
  private Webhook throttled;
  private int sending;

  private record Permit(PushThrottle throttle, PushThrottle.Attempt attempt) {}

  PushWorker(QueueStore store, Receivers receivers, QueueServices services, @Nullable PushFailure lastFailure) {
    this.store = store;
    this.receivers = receivers;
    this.services = services;
    this.throttle = new PushThrottle(lastFailure);
    this.throttled = Objects.requireNonNull(store.definition().webhook());
  }

  /** Returns the current throttle. A new URL or a resume replaces it. */
  private synchronized PushThrottle throttle() {
    Webhook webhook = Objects.requireNonNull(store.definition().webhook());
    if (webhook.hasRestartedSince(throttled)) {
      throttle = new PushThrottle(null);
    }
    throttled = webhook;
    return throttle;
  }

  private synchronized int limit() {
    return throttle().limit(services.time().get());
  }

  /** Returns the end of the pause, or null if the subscription is not throttled. */
  synchronized @Nullable Long throttledUntilMs(Now now) {
    return throttle().throttledUntilMs(sending, now);
  }

  /** Returns null if the throttle allows no further attempt, or if the subscription has restarted since it was read. */
  private synchronized @Nullable Permit acquire(Webhook webhook) {
    PushThrottle current = throttle();
    PushThrottle.Attempt attempt =
        throttled.hasRestartedSince(webhook) ? null : current.begin(sending, services.time().get());
    sending += attempt == null ? 0 : 1;
    return attempt == null ? null : new Permit(current, attempt);
  }

  private synchronized void release() {
    sending--;
  }

  private @Nullable Integer rateLimit() {
    return Objects.requireNonNull(store.definition().webhook()).rateLimitPerSecond();
  }

  private synchronized int takeTokens(int wanted) {
    return rate.take(wanted, rateLimit(), services.time().get().monotonicMs());
  }

  /** Returns how many requests the rate limit allows now. If it allows none, a timer pumps at the next token. */
  private synchronized int tokens() {
    long nowMs = services.time().get().monotonicMs();
    Integer limit = rateLimit();
    int tokens = rate.available(limit, nowMs);
    if (tokens == 0 && awaitingToken.compareAndSet(false, true)) {
      services.scheduler().schedule(rate.waitMs(limit, nowMs), () -> {
        awaitingToken.set(false);
        pump();
      });
    }
    return tokens;
  }

  /** Receives more records if the subscription is active and below its limits. */
  void pump() {
    QueueDefinition subscription = store.definition();
    if (subscription.revision() == goneRevision) {
      disable(subscription);
    }
    int sharing = Math.max(1, services.subscriptions().get());
    int free = Math.min(limit(), Math.clamp(MAX_ATTEMPTS_PER_BROKER / sharing, 1, MAX_ATTEMPTS)) - attempts.get();
    long freeBytes = services.budget().limit() / BUDGET_FRACTION / sharing - attemptBytes.get();
    if (free <= 0 || freeBytes <= 0 || !isActive(subscription) || !receiving.compareAndSet(false, true)) {
      return;
    }
    free = Math.min(free, tokens());
    if (free == 0) {
      receiving.set(false);
      return;
    }
    receivers.receive(new QueueCall.Receive(QueueCall.Target.of(subscription),
        ClusterQueueGateway.newId(services.random()), free, (int) Math.min(freeBytes, RECEIVE_BYTES), 0,
        RECEIVE_WAIT_MS,
        services.view().brokerId(), List.of()))
        .whenComplete((received, _) -> start(received == null ? List.of() : received.messages()));
  }

  /** A quorum recovery may have lost a pause, a deletion or a new URL, so the operator must finish it first. */
  private boolean isActive(QueueDefinition subscription) {
    MetadataImage image = services.view().image();
    return !store.isClosed() && subscription.revision() != goneRevision
        && Objects.requireNonNull(subscription.webhook()).state() == Webhook.State.ACTIVE
        && !QuorumRecovery.inProgress(image) && services.owners().mayPost(subscription, image);
  }

  private void start(List<Message> messages) {
    attempts.addAndGet(messages.size());
    messages.forEach(message -> attemptBytes.addAndGet(ReadAhead.heapBytes(message.record())));
    int allowed = takeTokens(messages.size()); // too few only if the limit was lowered during the receive request
    receiving.set(false);
    for (int i = 0; i < messages.size(); i++) {
      Message message = messages.get(i);
      boolean hasToken = i < allowed;
      services.scheduler().execute(() -> attempt(message, hasToken));
    }
    if (!messages.isEmpty()) { // otherwise the next tick receives again
      services.scheduler().execute(this::pump);
    }
  }

  private void attempt(Message message, boolean hasToken) {
    long bytes = ReadAhead.heapBytes(message.record());
    try (HeldMemory held = services.budget().open(MemoryUse.READ)) {
      held.holdAnyway(bytes);
      QueueDefinition subscription = store.definition();
      Webhook webhook = Objects.requireNonNull(subscription.webhook());
      WebhookContent content = content(subscription, webhook, message, held);
      long decodedBytes = held.bytes() - bytes;
      bytes += decodedBytes;
      attemptBytes.addAndGet(decodedBytes);
      Permit permit = hasToken && content != null && isActive(subscription) && message.lease().isCurrentIn(subscription)
          ? acquire(webhook) : null;
      if (content == null) {
        store.change((state, now) -> state.settle(message.lease(), DECODE_LATER, now));
      } else if (permit == null) {
        store.change((state, now) -> state.settle(message.lease(), Settlement.RETURN, now));
      } else {
        try {
          settle(subscription, message, permit,
              services.webhooks().send(subscription, webhook, content, message));
        } finally {
          release();
        }
      }
    } catch (OttlaException e) {
      // The lease expires, and this or the next coordinator repeats the attempt.
      LOG.debug("event=push_not_settled subscription={} reason=\"{}\"", store.definition().name(), e.getMessage());
    } finally {
      attempts.decrementAndGet();
      attemptBytes.addAndGet(-bytes);
    }
    pump();
  }

  /** Decodes a record with the owner's ACLs. Returns null if that is not possible at present. */
  private @Nullable WebhookContent content(QueueDefinition subscription, Webhook webhook, Message message,
      HeldMemory held) {
    String topic = services.topicOf(subscription).name();
    Decoding decoding =
        services.decodings().forReader(services.owners().readerOf(subscription), DecodeMode.of(webhook.decode()));
    if (!decoding.appliesTo(topic)) {
      return new WebhookContent(topic, DecodedRecord.UNCHANGED);
    }
    try {
      List<DecodedRecord> decoded =
          decoding.page(1, held).add(topic, new PartitionRecords(message.partition(), List.of(message.record())));
      return new WebhookContent(topic, decoded == null ? DecodedRecord.UNCHANGED : decoded.getFirst());
    } catch (OttlaException e) {
      store.change((state, now) -> state.setLastFailure(new PushFailure(now.epochMs(), null,
          "Cannot decode a record at present. " + e.getMessage())));
      return null;
    }
  }

  private void settle(QueueDefinition subscription, Message message, Permit permit, WebhookSender.Result result) {
    if (Objects.equals(result.status(), GONE)) {
      goneRevision = subscription.revision();
    }
    store.change((state, now) -> {
      Settlement how = settlement(state, message, permit, result, now);
      if (how.action() != Settlement.Action.ACK) {
        state.setLastFailure(new PushFailure(now.epochMs(), result.status(), result.error()));
      }
      state.settle(message.lease(), how, now);
    });
  }

  private synchronized Settlement settlement(QueueState state, Message message, Permit permit,
      WebhookSender.Result result, Now now) {
    PushThrottle.Retry retry = permit.throttle().end(permit.attempt(), result.status(), result.retryAfterMs(),
        PushRetries.isSuspect(state, message.lease()), state::unblocked, now);
    int status = Objects.requireNonNullElse(result.status(), 0);
    if (status / 100 == 2) {
      retries.accepted(state);
      return Settlement.ACK;
    }
    if (status == GONE || permit.throttle() != throttle()) { // a restart makes all retries due, including this one
      return Settlement.RETURN;
    }
    Settlement scheduled = new Settlement(Settlement.Action.RELEASE, RetrySchedule.delayMs(
        state.definition().settings(), message.deliveryCount(), retry.minDelayMs(), services.random()), result.error());
    return retries.failed(state, message.lease(), retry, scheduled, result.retryAfterMs(), now);
  }

  /** Stores the disabled state in the metadata. The next tick retries a request that fails. */
  private void disable(QueueDefinition subscription) {
    if (store.isClosed() || !disabling.compareAndSet(false, true)) {
      return;
    }
    services.scheduler().execute(() -> {
      try {
        Webhook disabled = Objects.requireNonNull(subscription.webhook()).in(Webhook.State.DISABLED);
        services.admin().administer(new AlterQueueRequest(AlterQueueRequest.Action.DISABLE,
            services.topicOf(subscription).name(), subscription.with(subscription.settings(), disabled)));
        LOG.warn("event=subscription_disabled subscription={} reason=\"the receiver responded with status 410\"",
            subscription.name());
      } catch (OttlaException e) {
        LOG.debug("event=subscription_not_disabled subscription={} reason=\"{}\"", subscription.name(), e.getMessage());
      } finally {
        disabling.set(false);
      }
    });
  }
}
