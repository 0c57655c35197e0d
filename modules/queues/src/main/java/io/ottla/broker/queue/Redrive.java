package io.ottla.broker.queue;

import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.queue.core.KeyOrder;
import io.ottla.broker.queue.core.LateLetter;
import io.ottla.broker.queue.core.LetterLedger;
import io.ottla.broker.queue.core.LetterPosition;
import io.ottla.broker.queue.core.QueueState;
import io.ottla.broker.queue.core.RedriveCursor;
import io.ottla.broker.queue.core.ReplayWindow;
import io.ottla.broker.records.fetch.PartitionOffsets;
import io.ottla.broker.records.fetch.ReadCommand;
import io.ottla.broker.records.fetch.ReadResult;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.QuorumRecovery;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.queue.DeadLetterSecret;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.record.Record;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One redrive request. It reads the dead-letter topic from the queue's cursor, and then reopens the records and moves
 * the cursor in one operation. The caller must not run two redrives of a queue concurrently.
 *
 * <pre>
 *  a dead letter that names the queue                 result
 *  -------------------------------------------------  -------------------------------------------------
 *  with a valid signature                             the original, or else the copy
 *  with a valid signature that was seen before        ignored
 *  unsigned, from before the queue had a secret       the original, or else missing
 *  signed with a secret that a quorum recovery lost   the same, because it cannot be verified
 *  older than the queue and than a quorum recovery    missing: the recovery may have lost its queue
 *  older than the queue, and not restored with it     ignored: it belongs to a deleted queue of that name
 *  any other                                          missing
 * </pre>
 */
final class Redrive {
  /**
   * A request that has not reached the end of the dead-letter topic in this time reports that there is more. Verifying
   * the signatures of 10,000 letters can take longer than the 10 s of one attempt.
   */
  private static final long MAX_SCAN_MS = 5_000;
  private static final int READ_BYTES = 1024 * 1024;

  private final QueueStore store;
  private final QueueServices services;
  private final QueueCall.Redrive call;
  private final QueueDefinition queue;
  private final TopicImage topic;
  private final TopicImage letters;
  private final long deadlineMs;
  /** How to reopen each record. A record that has died several times is reopened once. */
  private final Map<Identity, Consumer<QueueState>> found = new LinkedHashMap<>();
  private final Map<Integer, PartitionOffsets> ranges = new HashMap<>();
  private final List<ReplayWindow> windows = new ArrayList<>();
  private final Set<LateLetter> accepted = new LinkedHashSet<>();
  private int missing;
  /** The number of letters that this queue has signed, as opposed to its predecessors before a restore. */
  private int ownLetters;
  /** The number of letters that this queue has apparently signed with a lost secret. */
  private int unverifiedLetters;
  private boolean more;
  private boolean behindOpenTransaction;

  /** @param queueId the queue to whose topic the origin refers */
  private record Identity(UUID queueId, DeadLetter.Origin origin) {}

  private record Start(RedriveCursor cursor, LetterLedger.Examined examined, LetterLedger.Restored restored,
      long written, List<LateLetter> obsolete) {}

  Redrive(QueueStore store, QueueServices services, QueueCall.Redrive call) {
    this.store = store;
    this.services = services;
    this.call = call;
    this.queue = store.definition();
    this.topic = services.topicOf(queue);
    this.letters = deadLetterTopic(queue, services);
    this.deadlineMs = services.time().get().monotonicMs() + MAX_SCAN_MS;
  }

  /** The errors do not name the topic, because the client may lack the permission to describe it. */
  private static TopicImage deadLetterTopic(QueueDefinition queue, QueueServices services) {
    String name = queue.settings().deadLetterTopic();
    if (name == null) {
      throw ErrorCode.ILLEGAL_GROUP_STATE.exception("The " + queue.kind().label() + " " + queue.name()
          + " has no dead-letter topic, so there is nothing to redrive.");
    }
    return services.view().image().topic(name).orElseThrow(
        () -> ErrorCode.ILLEGAL_GROUP_STATE.exception("The dead-letter topic of " + queue.name() + " does not exist."));
  }

  QueueCall.Redriven run() {
    Start start = store.await(store.run((state, _) -> new Start(state.redriveCursor(), state.letters().examined(),
        state.letters().restoredIn(letters.id()), state.letters().written(), state.letters().late().obsolete())));
    RedriveCursor before = start.cursor();
    if (before.requestId() == call.requestId()) {
      return new QueueCall.Redriven(before.redriven(), before.missing(), before.more(), start.examined().lastRemoved());
    }
    // A queue that has lost its secret continues its ledger.
    boolean keepsLedger = queue.deadLetterSecret() != null || start.written() > 0;
    prepare(keepsLedger);
    LetterVerifier verifier =
        new LetterVerifier(services.signatures(), queue, topic.name(), letters.name(), start.restored());
    windows.addAll(start.examined().windowsOf(letters.name()));
    while (windows.size() < letters.partitions().size()) {
      windows.add(ReplayWindow.EMPTY);
    }
    List<Long> from = before.topicId().equals(letters.id()) ? before.offsets() : List.of();
    List<Long> offsets = new ArrayList<>();
    for (int partition = 0; partition < letters.partitions().size(); partition++) {
      offsets.add(scan(verifier, partition, partition < from.size() ? from.get(partition) : 0));
    }
    long verified = start.examined().accounted() + ownLetters;
    long accounted = Math.max(verified, Math.min(verified + unverifiedLetters, start.written()));
    boolean complete = !more && !behindOpenTransaction;
    int removed = complete ? Math.clamp(start.written() - accounted, 0, Integer.MAX_VALUE) : 0;
    store.await(store.change((state, _) -> {
      // A failover can lose a suffix of these changes, so each one must imply only those before it.
      state.letters().late().remove(accepted); // before the records are reopened, but it is appended after them
      state.letters().late().remove(complete ? start.obsolete() : List.of());
      found.values().forEach(reopen -> reopen.accept(state));
      if (keepsLedger) {
        state.letters().set(
            new LetterLedger.Examined(letters.name(), letters.id(), List.copyOf(windows), accounted + removed,
                removed));
      }
      state.setRedriveCursor(new RedriveCursor(letters.id(), offsets, call.requestId(), found.size(), missing, more));
    }));
    return new QueueCall.Redriven(found.size(), missing, more, removed);
  }

  private void prepare(boolean keepsLedger) {
    if (QueueStore.uncommitted(store.run((state, _) -> state.isRestoring()))) {
      throw ErrorCode.ILLEGAL_GROUP_STATE.exception("The restore of " + queue.name() + " is not complete.");
    }
    if (QueueStore.uncommitted(store.run((state, _) -> state.isHeld()))) {
      throw ErrorCode.ILLEGAL_GROUP_STATE.exception(QueueCall.Status.HELD_REASON);
    }
    if (QueueStore.uncommitted(store.run((state, _) -> state.isFull()))) {
      throw ErrorCode.BUSY.exception("The queue " + queue.name()
          + " has too many waiting records to redrive more. Retry when its workers have processed some.");
    }
    if (keepsLedger
        && !QueueStore.uncommitted(store.run((state, _) -> state.letters().takeCopiesFrom(letters.id())))) {
      throw ErrorCode.ILLEGAL_GROUP_STATE.exception("The " + queue.kind().label() + " " + queue.name()
          + " has redriven copies from its previous dead-letter topic. Retry when they are settled.");
    }
  }

  /** Examines one partition of the dead-letter topic, and returns the first offset that is not examined. */
  private long scan(LetterVerifier verifier, int partition, long from) {
    if (more) {
      return from;
    }
    PartitionOffsets range = services.records().offsets(letters.name(), partition);
    behindOpenTransaction |= range.end() < range.highWatermark();
    long offset = Math.clamp(from, range.beginning(), range.end());
    while (offset < range.end()) {
      try (HeldMemory held = services.openRead()) {
        ReadResult page = services.records().read(new ReadCommand(letters.name(), partition, new OffsetSpec.At(offset),
            READ_BYTES, 1, Integer.MAX_VALUE, 0, letters.id()), held);
        for (Record record : page.records()) {
          DeadLetter.Origin origin =
              DeadLetter.names(record, queue.name(), topic.name()) ? DeadLetter.origin(record) : null;
          more = (origin != null && found.size() + missing >= call.maxRecords())
              || services.time().get().monotonicMs() > deadlineMs;
          if (more) {
            return record.offset();
          }
          if (origin != null) {
            examine(verifier, new LetterPosition(partition, record.offset()), record, origin);
          }
        }
        if (page.nextOffset() <= offset) {
          break;
        }
        offset = page.nextOffset();
      }
    }
    return offset;
  }

  private void examine(LetterVerifier verifier, LetterPosition position, Record letter, DeadLetter.Origin origin) {
    LetterSignature signature = verifier.verify(position.partition(), letter);
    ReplayWindow window = windows.get(position.partition());
    if (signature != null && hasUnissuedSerial(signature)) {
      missing++;
    } else if (signature != null) {
      LateLetter id = new LateLetter(signature.queueId(), signature.serial());
      boolean inOrder = !services.rules().isReplay(window, signature.queueId(), signature.serial());
      if (inOrder) {
        windows.set(position.partition(), window.accept(signature.queueId(), signature.serial()));
      }
      if (inOrder || isLate(id)) {
        accepted.add(id);
        add(new Identity(signature.queueId(), origin), reopenSigned(verifier, signature, position, letter, origin));
      }
    } else if (verifier.restored().contains(position)) {
      missing++;
    } else if (letter.timestamp() >= queue.createdMs()) {
      DeadLetterSecret secret = queue.deadLetterSecret();
      boolean predatesSecret = secret == null || (secret.addedLater() && window.equals(ReplayWindow.EMPTY));
      LetterSignature claimed = predatesSecret ? LetterSignature.of(letter) : null;
      unverifiedLetters += claimed != null && claimed.queueId().equals(queue.queueId()) ? 1 : 0;
      add(new Identity(queue.queueId(), origin),
          predatesSecret && exists(origin) ? state -> state.partition(origin.partition()).reopen(origin.offset())
              : null);
    } else if (letter.timestamp() < TimeUnit.SECONDS.toMillis(QuorumRecovery.epoch(services.view().image()))) {
      missing++;
    }
  }

  /** Queries the current state, because a letter can become late and arrive during the redrive. */
  private boolean isLate(LateLetter letter) {
    return !accepted.contains(letter)
        && QueueStore.uncommitted(store.run((state, _) -> state.letters().late().contains(letter)));
  }

  /**
   * Returns whether a letter has a serial number that the queue has not reached, as after a loss of its state. In the
   * replay window, that number would turn later dead letters into replays.
   */
  private boolean hasUnissuedSerial(LetterSignature signature) {
    return signature.queueId().equals(queue.queueId())
        && !QueueStore.uncommitted(store.run((state, _) -> state.letters().hasIssued(signature.serial())));
  }

  /** @param reopen null if the record cannot be delivered */
  private void add(Identity identity, @Nullable Consumer<QueueState> reopen) {
    if (reopen == null) {
      missing++;
    } else {
      found.put(identity, reopen);
    }
  }

  private @Nullable Consumer<QueueState> reopenSigned(LetterVerifier verifier, LetterSignature signature,
      LetterPosition position, Record letter, DeadLetter.Origin origin) {
    LetterPosition copy = signature.content() == LetterSignature.Content.OMITTED ? null : position;
    long key = copy == null ? KeyOrder.UNKNOWN : KeyOrder.hash(DeadLetter.original(letter, origin.offset()).key());
    if (signature.queueId().equals(queue.queueId())) {
      ownLetters++;
      if (exists(origin)) {
        return state -> state.partition(origin.partition()).reopen(origin.offset(), copy, key);
      }
      return copy == null ? null : state -> state.reopenCopy(position, key);
    }
    if (copy == null) {
      return null;
    }
    // A restore has changed the offsets. A record is the original only if it equals the copy and is not unsettled.
    DeadLetter.Origin moved = new DeadLetter.Origin(origin.partition(),
        origin.offset() - Objects.requireNonNull(verifier.signer(signature.queueId())).shift(origin.partition()));
    boolean equal = isInRange(moved) && DeadLetter.original(letter, moved.offset()).equals(read(moved));
    return state -> {
      if (equal && state.partition(moved.partition()).isSettled(moved.offset())) {
        state.partition(moved.partition()).reopen(moved.offset(), position, key);
      } else {
        state.reopenCopy(position, key);
      }
    };
  }

  private boolean exists(DeadLetter.Origin origin) {
    return isInRange(origin) && (!services.view().image().settings(topic).compacts() || read(origin) != null);
  }

  private boolean isInRange(DeadLetter.Origin origin) {
    if (origin.offset() < 0 || topic.partition(origin.partition()).isEmpty()) {
      return false;
    }
    PartitionOffsets range =
        ranges.computeIfAbsent(origin.partition(), partition -> services.records().offsets(topic.name(), partition));
    return origin.offset() >= range.beginning() && origin.offset() < range.end();
  }

  private @Nullable Record read(DeadLetter.Origin origin) {
    try (HeldMemory held = services.openRead()) {
      return services.read(topic, origin.partition(), origin.offset(), held);
    }
  }
}
