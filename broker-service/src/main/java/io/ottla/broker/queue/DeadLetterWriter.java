package io.ottla.broker.queue;

import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.queue.core.DeadRecord;
import io.ottla.broker.queue.core.Lease;
import io.ottla.broker.records.produce.Acks;
import io.ottla.broker.records.produce.ProduceCommand;
import io.ottla.broker.records.produce.ProduceGuard;
import io.ottla.broker.records.produce.ProducerRecord;
import io.ottla.broker.records.produce.RecordResult;
import io.ottla.broker.records.produce.Validation;
import io.ottla.broker.runtime.Futures;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.memory.MemoryUse;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.record.Record;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Copies a queue's dead records to its dead-letter topic, and then settles them. Each copy has an idempotency key that
 * is derived from the record's last delivery, so a new coordinator does not write it a second time. Thread-safe.
 */
final class DeadLetterWriter {
  private static final Logger LOG = LoggerFactory.getLogger(DeadLetterWriter.class);
  private static final int CONCURRENT_COPIES = 32;
  private static final int PRODUCE_TIMEOUT_MS = 10_000;
  private static final long RETRY_MS = 1_000;
  private static final long LOG_INTERVAL_MS = 60_000;

  private final QueueStore store;
  private final QueueServices services;
  private final SingleTask passes;
  private final AtomicReference<CompletableFuture<Boolean>> nextPass = new AtomicReference<>(new CompletableFuture<>());
  private volatile long retryAtMs = Long.MIN_VALUE;
  private volatile @Nullable String error;
  private long nextLogMs = Long.MIN_VALUE;

  DeadLetterWriter(QueueStore store, QueueServices services) {
    this.store = store;
    this.services = services;
    this.passes = new SingleTask(services.scheduler(), this::pass);
  }

  /** Starts to copy the dead records, and returns a future that completes when they are copied or a copy has failed. */
  CompletableFuture<Boolean> wake() {
    if (isBackingOff()) {
      return CompletableFuture.completedFuture(false);
    }
    CompletableFuture<Boolean> done = nextPass.get();
    passes.request();
    return done;
  }

  /** Returns why the last attempt to copy has failed, or null if it has succeeded. */
  @Nullable
  String error() {
    return error;
  }

  private boolean isBackingOff() {
    return services.time().get().monotonicMs() < retryAtMs;
  }

  private void pass(Runnable finished) {
    CompletableFuture<Boolean> done = nextPass.getAndSet(new CompletableFuture<>());
    continuePass(CompletableFuture.completedFuture(!isBackingOff()), () -> {
      done.complete(true);
      finished.run();
    });
  }

  /** @param more the completed outcome of the previous step: whether there may be more to copy */
  private void continuePass(CompletableFuture<Boolean> more, Runnable finished) {
    try {
      if (Futures.result(more)) {
        CompletableFuture<Boolean> step = copySome();
        step.whenComplete((_, _) -> services.scheduler().execute(() -> continuePass(step, finished)));
        return;
      }
    } catch (OttlaException e) {
      long nowMs = services.time().get().monotonicMs();
      retryAtMs = nowMs + RETRY_MS;
      error = e.code() == ErrorCode.UNKNOWN_TOPIC
          ? "The dead-letter topic does not exist. Create it, or change 'dead_letter_topic'." : e.getMessage();
      if (nowMs >= nextLogMs && !store.isClosed()) {
        nextLogMs = nowMs + LOG_INTERVAL_MS;
        LOG.warn("event=dead_letter_not_written queue={} topic={} reason=\"{}\"", store.definition().name(),
            store.definition().settings().deadLetterTopic(), e.getMessage());
      }
    }
    finished.run();
  }

  /** Returns a future for whether there was anything to copy. */
  private CompletableFuture<Boolean> copySome() {
    CoordinatorResult<List<DeadRecord>> dying = store.run((state, _) -> state.dying(CONCURRENT_COPIES));
    // A death that is not committed could be undone by a failover, after which a worker could acknowledge the record.
    return QueueStore.uncommitted(dying).isEmpty() ? CompletableFuture.completedFuture(false)
        : store.whenCommitted(dying).thenCompose(this::copyAndSettle);
  }

  private CompletableFuture<Boolean> copyAndSettle(List<DeadRecord> dying) {
    Map<Lease, CompletableFuture<Boolean>> copies = new LinkedHashMap<>();
    dying.forEach(
        dead -> copies.put(dead.lease(), CompletableFuture.supplyAsync(() -> copy(dead), services.scheduler())));
    return CompletableFuture.allOf(copies.values().toArray(CompletableFuture[]::new)).handleAsync((_, _) -> {
      store.change((state, _) -> copies.forEach((lease, copy) -> {
        if (!copy.isCompletedExceptionally()) {
          state.settleDead(lease, copy.resultNow());
        }
      }));
      copies.values().forEach(Futures::result);
      error = null;
      return true;
    }, services.scheduler());
  }

  /** Returns false if the record is lost, because its original is gone. */
  private boolean copy(DeadRecord dead) {
    QueueDefinition queue = store.definition();
    String target = queue.settings().deadLetterTopic();
    if (target == null) {
      return true;
    }
    services.owners().requireMayCopy(queue, services.view().image());
    TopicImage topic = services.topicOf(queue);
    try (HeldMemory held = services.budget().open(MemoryUse.PRODUCE)) {
      Record original = services.read(topic, dead.lease().partition(), dead.lease().offset(), held);
      if (original == null) {
        return false;
      }
      RecordResult result = produce(queue, topic, target, dead, original, held);
      if (result instanceof RecordResult.Failed failed && failed.code() == ErrorCode.RECORD_TOO_LARGE) {
        // The headers still identify the original, so it can be read and redriven.
        Record reference = new Record(original.offset(), original.timestamp(), null, new byte[0], List.of());
        result = produce(queue, topic, target, new DeadRecord(dead.lease(), dead.deliveryCount(), dead.rejected(),
            (dead.reason() + " (The record is too large for this topic and was omitted.)").strip()), reference, held);
      }
      if (result instanceof RecordResult.Failed failed) {
        throw failed.code().exception(failed.message());
      }
      return true;
    }
  }

  private RecordResult produce(QueueDefinition queue, TopicImage topic, String target, DeadRecord dead, Record content,
      HeldMemory held) {
    MetadataImage image = services.view().image();
    boolean compacted = image.topic(target).filter(found -> image.settings(found).compacts()).isPresent();
    ProducerRecord letter =
        DeadLetter.of(queue, topic.name(), dead, content, compacted, services.time().get().epochMs());
    Lease lease = dead.lease();
    // A client's key cannot contain a space, so it never collides with this one.
    String key = queue.queueId() + " " + lease.partition() + " " + lease.offset() + " " + lease.holder();
    return services.records().produce(new ProduceCommand(target, List.of(letter), Acks.ALL, PRODUCE_TIMEOUT_MS,
        Validation.WITHOUT_SCHEMA, new ProduceGuard(new ProduceGuard.IdempotencyKey(key, 0), null)), held).getFirst();
  }
}
