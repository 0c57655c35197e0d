package io.ottla.broker.queue.core;

import io.ottla.broker.coordinator.core.RecordReader;
import io.ottla.broker.coordinator.core.RecordWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The part of a queue's state that tells its own dead letters from forged and replayed ones. Its size is bounded for
 * any number of dead letters. Not thread-safe.
 *
 * <pre>
 *  type        key    value, version 1
 *  ----------  -----  ------------------------------------------------------------------------------------------
 *  5 batch     queue  number, partitions, written, list of leases (generation, partition, offset, holder)
 *  6 examined  queue  topic, topic id, list of windows (signer, batch, seen), accounted, last removed
 *  7 restored  queue  request id, topic id, list of end offsets, list of signers (id, key, end offsets, shifts)
 * 12 late      queue  list of {@link LateLetters} (signer, serial number, lease, partitions)
 * </pre>
 */
public final class LetterLedger {
  static final int BATCH = 5;
  static final int EXAMINED = 6;
  static final int RESTORED = 7;
  static final int LATE = 12;
  private static final UUID NO_TOPIC = new UUID(0, 0);
  /** The estimated heap size of a decoded record for each of its stored bytes. */
  private static final int HEAP_FACTOR = 4;

  private final QueueState queue;
  private final LateLetters late;
  /** The size of the stored value of each type. */
  private final Map<Integer, Integer> stored = new HashMap<>();
  private Batch batch = new Batch(0, 1, 0, List.of());
  private Examined examined = new Examined("", NO_TOPIC, List.of(), 0, 0);
  private @Nullable Restored restored;

  /**
   * The dead records that are being copied.
   *
   * @param partitions the partition count of the dead-letter topic, so that each attempt chooses the same partition
   * @param written the running total of signed dead letters
   */
  private record Batch(long number, int partitions, long written, List<Lease> leases) {}

  /**
   * A dead record with the serial number of its letter, and the partition count with which the letter is routed.
   *
   * @param late whether the letter is one of the {@link LateLetters}
   */
  public record Numbered(DeadRecord dead, long serial, int partitions, boolean late) {}

  /**
   * What redrives have found in the dead-letter topic.
   *
   * @param topic the topic to which the windows apply, also after it was deleted and created again
   * @param topicId the topic of the redriven copies
   * @param accounted the running total of the queue's signed letters that were found, or reported as removed
   * @param lastRemoved the number that the last redrive has reported as removed, for a retry of that request
   */
  public record Examined(String topic, UUID topicId, List<ReplayWindow> windows, long accounted, int lastRemoved) {
    public List<ReplayWindow> windowsOf(String name) {
      return topic.equals(name) ? windows : List.of();
    }
  }

  /**
   * The dead letters from before the queue was restored.
   *
   * @param requestId identifies the retries of the request that has completed the restore
   * @param endOffsets by partition of the dead-letter topic, the end of the restored records
   */
  public record Restored(long requestId, UUID topicId, List<Long> endOffsets, List<LetterSigner> signers) {
    public static Restored nothing(long requestId) {
      return new Restored(requestId, NO_TOPIC, List.of(), List.of());
    }

    public boolean contains(LetterPosition letter) {
      return letter.partition() < endOffsets.size() && letter.offset() < endOffsets.get(letter.partition());
    }
  }

  LetterLedger(QueueState queue) {
    this.queue = queue;
    this.late = new LateLetters(queue, this);
  }

  /**
   * Returns the dead records to copy next: the rest of the current batch, or else a new batch. The caller may copy them
   * only after the current state is committed.
   *
   * @param partitions the partition count of the dead-letter topic
   */
  public List<Numbered> nextBatch(int partitions) {
    List<Numbered> rest = rest();
    List<DeadRecord> next = rest.isEmpty() ? queue.dying(ReplayWindow.BATCH_SIZE) : List.of();
    if (next.isEmpty()) {
      return rest;
    }
    set(new Batch(batch.number() + 1, partitions, batch.written(), next.stream().map(DeadRecord::lease).toList()));
    return rest();
  }

  /** Returns the leases of the current batch, including those that are already settled. */
  public List<Lease> batchLeases() {
    return batch.leases();
  }

  private List<Numbered> rest() {
    List<Numbered> rest = new ArrayList<>();
    for (int i = 0; i < batch.leases().size(); i++) {
      DeadRecord dead = queue.dying(batch.leases().get(i));
      if (dead != null) {
        rest.add(Objects.requireNonNullElse(late.numbered(dead),
            new Numbered(dead, batch.number() * ReplayWindow.BATCH_SIZE + i, batch.partitions(), false)));
      }
    }
    return rest;
  }

  /**
   * Removes unreadable records from the current batch, so that the next batch can start. Returns false, and removes
   * none, if there would be too many late letters.
   *
   * @param inDoubt the leases whose letters may have been sent
   */
  public boolean leaveBatch(Set<Lease> unreadable, Set<Lease> inDoubt) {
    List<Numbered> leaving = rest().stream().filter(one -> unreadable.contains(one.dead().lease())).toList();
    if (!late.add(leaving.stream().filter(one -> inDoubt.contains(one.dead().lease())).toList())) {
      return false;
    }
    if (!leaving.isEmpty()) { // the other records keep their positions, which determine their serial numbers
      set(new Batch(batch.number(), batch.partitions(), batch.written(),
          batch.leases().stream().map(lease -> unreadable.contains(lease) ? Lease.NONE : lease).toList()));
    }
    return true;
  }

  public LateLetters late() {
    return late;
  }

  /** Returns whether the queue has started the batch of a serial number. */
  public boolean hasIssued(long serial) {
    return serial >= ReplayWindow.BATCH_SIZE && serial / ReplayWindow.BATCH_SIZE <= batch.number();
  }

  /** Counts signed letters whose writes are acknowledged. */
  public void addWritten(int letters) {
    if (letters > 0) {
      set(new Batch(batch.number(), batch.partitions(), batch.written() + letters, batch.leases()));
    }
  }

  public long written() {
    return batch.written();
  }

  private void set(Batch next) {
    batch = next;
    RecordWriter out = QueueRecordFormat.value().number(next.number()).number(next.partitions()).number(next.written());
    store(BATCH, out.list(next.leases(), lease -> lease.write(out)));
  }

  public Examined examined() {
    return examined;
  }

  public void set(Examined next) {
    examined = next;
    RecordWriter out = QueueRecordFormat.value().text(next.topic()).id(next.topicId());
    out.list(next.windows(), window -> out.id(window.signer()).number(window.batch()).number(window.seen()));
    store(EXAMINED, out.number(next.accounted()).number(next.lastRemoved()));
  }

  /** Returns whether a redrive has accepted a signed letter. */
  public boolean hasWindows() {
    return examined.windows().stream().anyMatch(window -> !window.equals(ReplayWindow.EMPTY));
  }

  public void forgetWindows() {
    set(new Examined(examined.topic(), examined.topicId(), List.of(), examined.accounted(), examined.lastRemoved()));
  }

  /**
   * Makes a topic the source of redriven copies, and returns false if copies in another topic are not settled. The
   * change must be appended before any entry refers to the topic.
   */
  public boolean takeCopiesFrom(UUID topicId) {
    if (!examined.topicId().equals(topicId)) {
      if (queue.copies().stream().anyMatch(QueuePartition::hasEntries)) {
        return false;
      }
      List.copyOf(queue.active().values()).forEach(QueuePartition::forgetLetters);
      set(new Examined(examined.topic(), topicId, examined.windows(), examined.accounted(), examined.lastRemoved()));
    }
    return true;
  }

  /** Returns null unless a restore of the queue is complete. */
  public @Nullable Restored restored() {
    return restored;
  }

  /** Returns the restored dead letters in a topic. */
  public Restored restoredIn(UUID topicId) {
    return restored != null && restored.topicId().equals(topicId) ? restored : Restored.nothing(0);
  }

  void set(Restored next) {
    restored = next;
    RecordWriter out = QueueRecordFormat.value().number(next.requestId()).id(next.topicId());
    store(RESTORED, out.list(next.endOffsets(), out::number).list(next.signers(), signer -> out.id(signer.queueId())
        .text(signer.publicKey()).list(signer.endOffsets(), out::number).list(signer.shifts(), out::number)));
  }

  void store(int type, RecordWriter value) {
    byte[] bytes = value.bytes();
    queue.append(type, bytes);
    account(type, bytes.length);
  }

  private void account(int type, int bytes) {
    queue.charge((long) HEAP_FACTOR * (bytes - stored.getOrDefault(type, 0)));
    stored.put(type, bytes);
  }

  /** Returns the types that have a stored record. */
  List<Integer> storedTypes() {
    return stored.keySet().stream().sorted().toList();
  }

  /** @param bytes the size of the stored value */
  void restore(int type, RecordReader in, int bytes) {
    switch (type) {
      case BATCH -> batch = new Batch(in.number(), in.natural(), in.number(), in.list(() -> Lease.read(in)));
      case LATE -> late.restore(in);
      case EXAMINED -> examined = new Examined(in.text(), in.id(),
          in.list(() -> new ReplayWindow(in.id(), in.number(), in.integer())), in.number(), in.natural());
      case RESTORED -> restored = new Restored(in.number(), in.id(), in.list(in::number),
          in.list(() -> new LetterSigner(in.id(), in.text(), in.list(in::number), in.list(in::number))));
      default -> throw new RecordReader.MalformedStateException("unknown record type " + type);
    }
    account(type, bytes);
  }
}
