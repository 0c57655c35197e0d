package io.ottla.broker.queue;

import io.ottla.broker.coordinator.core.CoordinatorResult;
import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.queue.core.Copies;
import io.ottla.broker.queue.core.DeadRecord;
import io.ottla.broker.queue.core.LateLetters;
import io.ottla.broker.queue.core.Lease;
import io.ottla.broker.queue.core.LetterLedger.Numbered;
import io.ottla.broker.queue.core.LetterPosition;
import io.ottla.broker.queue.core.QueueState;
import io.ottla.broker.queue.core.ReplayWindow;
import io.ottla.broker.records.produce.Acks;
import io.ottla.broker.records.produce.Handling;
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
import io.ottla.common.metadata.queue.DeadLetterSecret;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.record.Record;
import io.ottla.common.security.access.Audit;
import io.ottla.common.wire.admin.AlterQueueRequest;
import io.ottla.formats.Murmur2;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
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
  /** The serial number of a letter whose queue has no secret. */
  private static final long UNSIGNED = -1;
  private static final String OMITTED = "(The record is too large for this topic and was omitted.)";
  private static final long SECRET_RETRY_MS = 60_000;
  private static final int PRODUCE_TIMEOUT_MS = 10_000;
  private static final long RETRY_MS = 1_000;
  private static final long LOG_INTERVAL_MS = 60_000;

  private final QueueStore store;
  private final QueueServices services;
  private final SingleTask passes;
  private final AtomicReference<CompletableFuture<Boolean>> nextPass = new AtomicReference<>(new CompletableFuture<>());
  /** The leases of the current batch whose letters may have been sent. */
  private final Set<Lease> inDoubt = ConcurrentHashMap.newKeySet();
  private volatile long retryAtMs = Long.MIN_VALUE;
  private volatile @Nullable String error;
  private long nextLogMs = Long.MIN_VALUE;
  private long addSecretAtMs = Long.MIN_VALUE;

  private enum Outcome {
    WRITTEN,
    /** The queue no longer has a dead-letter topic. */
    NO_TOPIC,
    LOST
  }

  /** Indicates that the bucket has not delivered a dead record, and that the record has no letter yet. */
  private static final class Unreadable extends OttlaException {
    private static final long serialVersionUID = 1L;

    Unreadable(OttlaException cause) {
      super(cause.code(), String.valueOf(cause.getMessage()));
    }
  }

  /** A dead record's content, with the position that workers have seen. */
  private record Source(DeadLetter.Origin origin, Record record) {}

  /**
   * The parsed keys that the letters of one batch share.
   *
   * @param signer null if the queue has no secret
   * @param copies null unless a record of the batch was redriven from a topic that still exists
   */
  private record Keys(SignatureScheme.@Nullable Signer signer, @Nullable CopySource copies) {}

  /** @param stored the leases of the stored batch, whose letters an earlier coordinator may have written */
  DeadLetterWriter(QueueStore store, QueueServices services, List<Lease> stored) {
    inDoubt.addAll(stored);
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
        LOG.warn("event=dead_letter_not_written queue={} topic={} reason=\"{}\"",
            QueueNames.logged(store.definition()), store.definition().settings().deadLetterTopic(),
            Audit.whole(String.valueOf(e.getMessage())));
      }
    }
    finished.run();
  }

  /** Returns a future for whether there was anything to copy. */
  private CompletableFuture<Boolean> copySome() {
    addSecret();
    String target = store.definition().settings().deadLetterTopic();
    int partitions =
        target == null ? 0 : services.view().image().topic(target).map(topic -> topic.partitions().size()).orElse(0);
    CoordinatorResult<List<Numbered>> dying = store.run((state, _) -> state.definition().deadLetterSecret() == null
        ? state.dying(ReplayWindow.BATCH_SIZE).stream().map(dead -> new Numbered(dead, UNSIGNED, 0, false)).toList()
        : state.letters().nextBatch(partitions));
    List<Numbered> batch = QueueStore.uncommitted(dying);
    inDoubt.retainAll(batch.stream().map(one -> one.dead().lease()).toList());
    if (batch.isEmpty()) {
      return CompletableFuture.completedFuture(false);
    }
    DeadLetterSecret secret = QueueStore.uncommitted(store.run((state, _) -> state.definition())).deadLetterSecret();
    Keys keys = new Keys(secret == null ? null : services.signatures().signer(secret.secret()),
        batch.stream().anyMatch(one -> one.dead().letter() != null) ? CopySource.of(store, services) : null);
    // A death that is not committed could be undone by a failover, after which a worker could acknowledge the record.
    return store.whenCommitted(dying).thenCompose(committed -> copyAndSettle(committed, keys));
  }

  /**
   * Gives a secret to a queue that was stored without one, or whose secret a quorum recovery has lost. While that
   * fails, the queue's dead letters stay unsigned.
   */
  private void addSecret() {
    QueueDefinition queue = store.definition();
    long nowMs = services.time().get().monotonicMs();
    if (queue.deadLetterSecret() != null || nowMs < addSecretAtMs) {
      return;
    }
    // Windows without a secret are left from a key that a quorum recovery has lost. They would reject its letters.
    if (QueueStore.uncommitted(store.run((state, _) -> state.letters().hasWindows()))) {
      store.await(store.change((state, _) -> state.letters().forgetWindows()));
    }
    QueueDefinition next =
        queue.with(queue.settings(), queue.webhook())
            .signingWith(services.signatures().newKeys(services.random(), true));
    try {
      services.admin()
          .administer(new AlterQueueRequest(AlterQueueRequest.Action.ADD_SECRET, services.topicOf(queue).name(), next));
    } catch (OttlaException e) {
      addSecretAtMs = services.time().get().monotonicMs() + SECRET_RETRY_MS;
      LOG.warn("event=dead_letters_unsigned queue={} reason=\"{}\"", QueueNames.logged(queue),
          Audit.whole(String.valueOf(e.getMessage())));
      return;
    }
    store.change((state, _) -> state.update(next));
  }

  private CompletableFuture<Boolean> copyAndSettle(List<Numbered> dying, Keys keys) {
    Map<Numbered, CompletableFuture<Outcome>> copies = new LinkedHashMap<>();
    dying.forEach(one -> copies.put(one, CompletableFuture.supplyAsync(() -> copy(one, keys), services.scheduler())));
    return CompletableFuture.allOf(copies.values().toArray(CompletableFuture[]::new)).handleAsync((_, _) -> {
      Map<Lease, CompletableFuture<Outcome>> failed = new LinkedHashMap<>();
      boolean suspended = QueueStore.uncommitted(store.run((state, now) -> settle(state, copies, failed, now)));
      failed.values().forEach(Futures::result);
      if (!suspended) {
        throw ErrorCode.REMOTE_STORAGE_UNAVAILABLE.exception("A dead record is unreadable, and the queue has reached "
            + "its limit of " + LateLetters.MAX_LETTERS + " late dead letters. Restore access to the bucket, or "
            + "redrive the queue.");
      }
      error = null;
      return true;
    }, services.scheduler());
  }

  /**
   * Settles the copied records, and suspends the unreadable ones. Returns false if those must stay in the batch.
   *
   * @param failed receives the copies that must be retried
   */
  private boolean settle(QueueState state, Map<Numbered, CompletableFuture<Outcome>> copies,
      Map<Lease, CompletableFuture<Outcome>> failed, Now now) {
    Map<Lease, String> unreadable = new LinkedHashMap<>();
    int signed = 0;
    for (Map.Entry<Numbered, CompletableFuture<Outcome>> copy : copies.entrySet()) {
      Lease lease = copy.getKey().dead().lease();
      if (!copy.getValue().isCompletedExceptionally()) {
        Outcome outcome = copy.getValue().resultNow();
        if (outcome == Outcome.WRITTEN && copy.getKey().late()) {
          state.letters().late().settle(lease);
        } else {
          state.settleDead(lease, outcome != Outcome.LOST);
          signed += outcome == Outcome.WRITTEN && copy.getKey().serial() != UNSIGNED ? 1 : 0;
        }
      } else if (copy.getValue().exceptionNow() instanceof Unreadable e) {
        unreadable.put(lease, String.valueOf(e.getMessage()));
      } else {
        failed.put(lease, copy.getValue());
      }
    }
    state.letters().addWritten(signed);
    if (!state.letters().leaveBatch(unreadable.keySet(), inDoubt)) {
      return false;
    }
    unreadable.forEach((lease, reason) -> state.unreadable().suspendDead(lease, failed.keySet(), reason, now));
    return true;
  }

  private Outcome copy(Numbered numbered, Keys keys) {
    QueueDefinition queue = store.definition();
    String target = queue.settings().deadLetterTopic();
    if (target == null) {
      return Outcome.NO_TOPIC;
    }
    services.owners().requireMayCopy(queue, services.view().image());
    TopicImage topic = services.topicOf(queue);
    Lease lease = numbered.dead().lease();
    try (HeldMemory held = services.budget().open(MemoryUse.PRODUCE)) {
      Source source = read(queue, topic, numbered.dead(), keys.copies(), held);
      if (source == null) {
        return numbered.late() && isWritten(target, lease) ? Outcome.WRITTEN : Outcome.LOST;
      }
      RecordResult result = produce(numbered, target, letter(queue, keys, target, numbered, source, false), held);
      if (isTooLarge(result)) {
        // The headers still identify the original, so it can be read and redriven.
        String reason = (numbered.dead().reason() + " " + OMITTED).strip();
        result =
            produce(numbered, target, letter(queue, keys, target, withReason(numbered, reason), source, true), held);
      }
      if (isTooLarge(result)) {
        // One worker's long reason must not block all later batches.
        result =
            produce(numbered, target, letter(queue, keys, target, withReason(numbered, OMITTED), source, true), held);
      }
      if (result instanceof RecordResult.Failed failed) {
        throw failed.code().exception(failed.message());
      }
      return Outcome.WRITTEN;
    } catch (OttlaException e) {
      if (!e.code().isRemoteFailure()) {
        throw e;
      }
      if (inDoubt.contains(lease) && isWritten(target, lease)) {
        return Outcome.WRITTEN;
      }
      throw new Unreadable(e);
    }
  }

  private boolean isWritten(String target, Lease lease) {
    return services.records().isWritten(target, DeadLetter.idempotencyKey(store.definition(), lease));
  }

  private static boolean isTooLarge(RecordResult result) {
    return result instanceof RecordResult.Failed failed && failed.code() == ErrorCode.RECORD_TOO_LARGE;
  }

  private static Numbered withReason(Numbered numbered, String reason) {
    DeadRecord dead = numbered.dead();
    return new Numbered(new DeadRecord(dead.lease(), dead.deliveryCount(), dead.rejected(), reason, dead.letter()),
        numbered.serial(), numbered.partitions(), numbered.late());
  }

  /** Reads a dead record from the topic, or else from the letter that it was redriven from. Null if both are gone. */
  private @Nullable Source read(QueueDefinition queue, TopicImage topic, DeadRecord dead, @Nullable CopySource copies,
      HeldMemory held) {
    Lease lease = dead.lease();
    Record original =
        Copies.areIn(lease.partition()) ? null : services.read(topic, lease.partition(), lease.offset(), held);
    if (original != null) {
      return new Source(new DeadLetter.Origin(lease.partition(), lease.offset()), original);
    }
    LetterPosition position = dead.letter();
    if (position == null || copies == null) {
      return null;
    }
    Record letter = services.read(copies.topic(), position.partition(), position.offset(), held);
    if (letter == null || !copies.verifier().isCopy(position.partition(), letter)) {
      return null;
    }
    DeadLetter.Origin origin =
        Copies.areIn(lease.partition()) ? DeadLetter.position(queue, position.partition(), letter)
            : new DeadLetter.Origin(lease.partition(), lease.offset());
    return new Source(origin, DeadLetter.original(letter, origin.offset()));
  }

  /** @param omits whether to leave out the record's key, value and headers */
  private ProducerRecord letter(QueueDefinition queue, Keys keys, String target, Numbered numbered, Source source,
      boolean omits) {
    MetadataImage image = services.view().image();
    TopicImage letters = image.topic(target).orElse(null);
    boolean compacted = letters != null && image.settings(letters).compacts();
    Record record = source.record();
    if (omits) {
      record = new Record(record.offset(), record.timestamp(), null, new byte[0], List.of());
    }
    ProducerRecord letter =
        DeadLetter.of(queue, services.topicOf(queue).name(), numbered.dead(), source.origin(), record,
            compacted, services.time().get().epochMs());
    if (numbered.serial() == UNSIGNED) {
      return letter;
    }
    // The signature covers the partition, because each partition has its own replay window.
    int existing = letters == null ? 1 : letters.partitions().size();
    int partitions = numbered.partitions() == 0 ? existing : Math.min(numbered.partitions(), existing);
    byte[] key = letter.key();
    int partition = key == null ? Math.floorMod(numbered.serial() / ReplayWindow.BATCH_SIZE, partitions)
        : Murmur2.partition(key, partitions);
    LetterSignature.Content content = omits ? LetterSignature.Content.OMITTED
        : compacted && record.key() == null ? LetterSignature.Content.KEY_ADDED : LetterSignature.Content.COMPLETE;
    return new LetterSignature(queue.queueId(), numbered.serial(), record.timestamp(), content).sign(
        Objects.requireNonNull(keys.signer()), target,
        new ProducerRecord(partition, letter.timestamp(), key, letter.value(), letter.headers()));
  }

  private RecordResult produce(Numbered numbered, String target, ProducerRecord letter, HeldMemory held) {
    Lease lease = numbered.dead().lease();
    inDoubt.add(lease);
    ProduceGuard guard = new ProduceGuard(DeadLetter.idempotencyKey(store.definition(), lease), null);
    return services.records().produce(new ProduceCommand(target, List.of(letter), Acks.ALL, PRODUCE_TIMEOUT_MS,
        Validation.WITHOUT_SCHEMA).withHandling(Handling.LENIENT).guardedBy(guard), held).getFirst();
  }
}
