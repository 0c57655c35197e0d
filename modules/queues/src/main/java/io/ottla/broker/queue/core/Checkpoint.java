package io.ottla.broker.queue.core;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.ottla.broker.coordinator.core.Now;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * One page of a queue's progress, for a backup or a restore. It is a fuzzy checkpoint: the queue keeps running between
 * the pages. The first page has the next offsets and the redrive cursor, so a record that is admitted or redriven later
 * is covered by those. Brokers exchange it as JSON, so its names must not change.
 *
 * <p>The pages of an ordered queue go through each partition backwards. Otherwise, a record could be listed while a
 * later record of its key is settled before its page is read, and a restore would deliver only the earlier one again.
 *
 * @param nextOffsets by partition, the offset from which all records are unsettled; null except in the first page of a
 *     backup and in the last page of a restore
 * @param unsettled in the order of partition and offset
 * @param letters null unless the page has next offsets
 */
public record Checkpoint(@Nullable List<Long> nextOffsets, List<Unsettled> unsettled, @Nullable Letters letters) {
  public static final int MAX_UNSETTLED = 5_000;
  public static final int MAX_SIGNERS = 8;

  /**
   * @param partition a partition of the topic, or of the {@link Copies}
   * @param dueAtMs the end of the record's delay, or 0
   * @param letter the dead letter of a redriven original, which takes its place if the original is removed
   */
  public record Unsettled(int partition, long offset, long dueAtMs, @Nullable LetterPosition letter) {
    public Unsettled(int partition, long offset, long dueAtMs) {
      this(partition, offset, dueAtMs, null);
    }

    /** Returns whether a record of the dead-letter topic can be delivered for this record. */
    public boolean usesLetter() {
      return letter != null || Copies.areIn(partition);
    }
  }

  /**
   * The progress in the dead-letter topic. Each list of offsets or windows is indexed by partition.
   *
   * @param redriveOffsets the first offset that no redrive has examined
   * @param endOffsets in a restore, the end of the restored records
   * @param late the letters that a redrive accepts once, regardless of the windows
   */
  public record Letters(List<Long> redriveOffsets, List<ReplayWindow> windows, List<LetterSigner> signers,
      List<Long> endOffsets, @JsonInclude(JsonInclude.Include.NON_EMPTY) List<LateLetter> late) {
    public Letters {
      late = Objects.requireNonNullElse(late, List.of());
    }
  }

  /**
   * The position at which a page starts.
   *
   * @param backwards whether the page continues with lower offsets; the first page determines it for all pages
   */
  public record Cursor(int generation, int partition, long offset,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean backwards) {}

  /**
   * @param next null for the last page
   * @param omittedCopies the number of redriven copies in a former dead-letter topic
   */
  public record Page(Checkpoint checkpoint, @Nullable Cursor next, long omittedCopies) {}

  /** Identifies a dead-letter topic. */
  public record LetterTopic(String name, UUID id) {}

  /**
   * Returns a page of a queue's progress.
   *
   * @param partitions the partition count of the queue's topic
   * @param from null for the first page
   */
  public static Page read(QueueState state, int partitions, @Nullable LetterTopic topic, @Nullable Cursor from) {
    boolean withCopies = topic != null && topic.id().equals(state.letters().examined().topicId());
    boolean backwards = from == null ? state.order().isEnabled() : from.backwards();
    List<Unsettled> found = new ArrayList<>();
    for (QueuePartition partition : state.active().tailMap(from == null ? 0 : from.partition(), true).values()) {
      if (withCopies || !Copies.areIn(partition.number())) {
        remaining(partition, from, backwards).stream()
            .limit(MAX_UNSETTLED + 1L - found.size()).forEach(entry -> found.add(new Unsettled(partition.number(),
                entry.offset, entry.state == Entry.State.DELAYED ? entry.untilMs : 0,
                withCopies ? entry.letter : null)));
      }
    }
    Unsettled surplus = found.size() > MAX_UNSETTLED ? found.removeLast() : null;
    Cursor next = surplus == null ? null
        : new Cursor(state.definition().generation(), surplus.partition(), surplus.offset(), backwards);
    found.sort(Comparator.comparingInt(Unsettled::partition).thenComparingLong(Unsettled::offset));
    if (from != null) {
      return new Page(new Checkpoint(null, found, null), next, 0);
    }
    return new Page(
        new Checkpoint(IntStream.range(0, partitions).mapToObj(state::next).toList(), found,
            topic == null ? null : letters(state, topic)),
        next, withCopies ? 0 : state.copies().stream().mapToLong(copies -> copies.entriesFrom(0).size()).sum());
  }

  private static Collection<Entry> remaining(QueuePartition partition, @Nullable Cursor from, boolean backwards) {
    if (from == null || from.partition() != partition.number()) {
      return backwards ? partition.entriesDownFrom(Long.MAX_VALUE) : partition.entriesFrom(0);
    }
    return backwards ? partition.entriesDownFrom(from.offset()) : partition.entriesFrom(from.offset());
  }

  private static Letters letters(QueueState state, LetterTopic topic) {
    RedriveCursor cursor = state.redriveCursor();
    return new Letters(cursor.topicId().equals(topic.id()) ? cursor.offsets() : List.of(),
        state.letters().examined().windowsOf(topic.name()), state.letters().restoredIn(topic.id()).signers(),
        List.of(), state.letters().late().all());
  }

  /**
   * Adds the unsettled records to a queue that is being restored. Returns the number of leading records that the
   * queue's memory has allowed. The pages can arrive in any order, and a retry has no further effect, because no worker
   * settles a record during a restore.
   */
  public int addUnsettledTo(QueueState state, Now now) {
    for (int i = 0; i < unsettled.size(); i++) {
      Unsettled record = unsettled.get(i);
      QueuePartition partition = state.existing(record.partition());
      if (partition == null || partition.entry(record.offset()) == null) {
        if (!state.mayGrow()) {
          return i;
        }
        // The source has accepted the delay, and a shorter one would deliver the record early.
        long dueAtMs = Math.min(record.dueAtMs(), now.scheduleMs() + DeliverAt.HORIZON_MS);
        state.partition(record.partition()).addUnsettled(record.offset(), dueAtMs, record.letter(), now);
      }
    }
    return unsettled.size();
  }

  /** Completes a restore with this last page. The record that lets the queue deliver is appended last. */
  public void complete(QueueState state, @Nullable LetterTopic topic, long requestId) {
    for (int number = 0; nextOffsets != null && number < nextOffsets.size(); number++) {
      if (nextOffsets.get(number) > state.next(number)) {
        state.partition(number).advanceTo(nextOffsets.get(number));
      }
    }
    if (letters == null || topic == null) {
      state.letters().set(LetterLedger.Restored.nothing(requestId));
    } else {
      state.letters().set(new LetterLedger.Examined(topic.name(), topic.id(), letters.windows(), 0, 0));
      state.letters().late().restore(letters.late());
      state.setRedriveCursor(new RedriveCursor(topic.id(), letters.redriveOffsets(), 0, 0, 0, false));
      state.letters().set(new LetterLedger.Restored(requestId, topic.id(), letters.endOffsets(), letters.signers()));
    }
    state.markDeliverable();
  }
}
