package io.ottla.common.metadata.queue;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A queue, or a push subscription if it has a webhook. The components are stored in the metadata log.
 *
 * @param queueId a random id, which distinguishes queues that have had the same name
 * @param revision increases by one with each change, starting at 1
 * @param start the start position as the client specified it: {@code earliest}, {@code latest}, {@link #RESTORE} or
 *     a time
 * @param generation increases with each seek, which discards the state of the records that it repositions
 * @param startOffsets by partition, the first offset of its generation; partitions beyond the list start at 0
 * @param owner null if the settings were last set without authentication, or before queues had owners
 * @param deadLetterSecret null for a queue that was stored without one, until its next dead letter
 * @param generations null if all partitions and the redriven copies have the latest generation
 * @param paused true or null; see {@link #pausedNow}. Never set for a subscription.
 * @param shareGroup true or null; see {@link #ofShareGroup}. Never changed.
 * @param noHold true or null; see {@link #holdsRetention}
 */
public record QueueDefinition(String name, UUID queueId, long revision, UUID topicId, long createdMs, String start,
    int generation, List<Long> startOffsets, QueueSettings settings, @Nullable Webhook webhook,
    @Nullable QueueOwner owner, @Nullable DeadLetterSecret deadLetterSecret, @Nullable Generations generations,
    @Nullable Boolean paused, @Nullable Boolean shareGroup, @Nullable Boolean noHold) {
  /** The maximum number of queues in a cluster, not counting subscriptions. */
  public static final int MAX_QUEUES = 10_000;
  /** The limit for the start offsets of all queues together, which every node holds in memory. */
  public static final int MAX_START_OFFSETS = 500_000;
  /** The limit for the {@link QueueOwner#characters} of all queues together. */
  public static final int MAX_OWNER_CHARACTERS = 4_000_000;
  /** The limit for the filters of all queues together. */
  public static final int MAX_FILTER_CHARACTERS = 2_000_000;
  /** The start position of a queue that delivers nothing until a restore has set its progress. */
  public static final String RESTORE = "restore";

  public QueueDefinition {
    startOffsets = List.copyOf(startOffsets);
    paused = Boolean.TRUE.equals(paused) ? paused : null; // the default is not stored
    shareGroup = Boolean.TRUE.equals(shareGroup) ? shareGroup : null;
    noHold = Boolean.TRUE.equals(noHold) ? noHold : null;
  }

  /** Creates a definition that is not paused. */
  public QueueDefinition(String name, UUID queueId, long revision, UUID topicId, long createdMs, String start,
      int generation, List<Long> startOffsets, QueueSettings settings, @Nullable Webhook webhook,
      @Nullable QueueOwner owner, @Nullable DeadLetterSecret deadLetterSecret, @Nullable Generations generations) {
    this(name, queueId, revision, topicId, createdMs, start, generation, startOffsets, settings, webhook, owner,
        deadLetterSecret, generations, null, null, null);
  }

  /** Creates a definition without an owner and a secret. */
  public QueueDefinition(String name, UUID queueId, long revision, UUID topicId, long createdMs, String start,
      int generation, List<Long> startOffsets, QueueSettings settings, @Nullable Webhook webhook) {
    this(name, queueId, revision, topicId, createdMs, start, generation, startOffsets, settings, webhook, null, null,
        null);
  }

  public long startOffset(int partition) {
    return partition < startOffsets.size() ? startOffsets.get(partition) : 0;
  }

  public int generationOf(int partition) {
    return generations == null ? generation : generations.of(partition);
  }

  public int generationOfCopies() {
    return generations == null ? generation : generations.copies();
  }

  public int ownerCharacters() {
    return owner == null ? 0 : owner.characters();
  }

  public int filterCharacters() {
    return settings.filter() == null ? 0 : settings.filter().length();
  }

  public QueueKind kind() {
    return webhook == null ? QueueKind.QUEUE : QueueKind.SUBSCRIPTION;
  }

  /** Returns the next revision, with these settings. */
  public QueueDefinition with(QueueSettings newSettings, @Nullable Webhook newWebhook) {
    return new QueueDefinition(name, queueId, revision + 1, topicId, createdMs, start, generation, startOffsets,
        newSettings, newWebhook, owner, deadLetterSecret, generations, paused, shareGroup, noHold);
  }

  /** Returns whether a queue leases nothing. A subscription has a {@link Webhook#state} instead. */
  public boolean pausedNow() {
    return paused != null;
  }

  /** Returns false for a paused queue, and for a paused or disabled subscription. */
  public boolean leasesRecords() {
    return !pausedNow() && (webhook == null || webhook.state() == Webhook.State.ACTIVE);
  }

  /** Returns the next revision, paused or resumed. */
  public QueueDefinition pausing(boolean pause) {
    return new QueueDefinition(name, queueId, revision + 1, topicId, createdMs, start, generation, startOffsets,
        settings, webhook, owner, deadLetterSecret, generations, pause, shareGroup, noHold);
  }

  /** Returns the next revision, which discards the state of all records and starts at these offsets. */
  public QueueDefinition startingAt(List<Long> offsets) {
    return nextGeneration(offsets, null);
  }

  /** Like {@link #startingAt}, but keeps the redriven copies. */
  public QueueDefinition replayingFrom(List<Long> offsets) {
    return nextGeneration(offsets, new Generations(List.of(), generation + 1, generationOfCopies()));
  }

  /** Like {@link #replayingFrom}, but also keeps the state of the partitions beyond the list. */
  public QueueDefinition repositioning(List<Long> offsets) {
    SortedMap<Integer, Long> byPartition = new TreeMap<>();
    offsets.forEach(offset -> byPartition.put(byPartition.size(), offset));
    return repositioning(byPartition);
  }

  /** Like {@link #replayingFrom}, but also keeps the state of the partitions that are not in the map. */
  public QueueDefinition repositioning(SortedMap<Integer, Long> offsets) {
    if (offsets.isEmpty()) {
      return with(settings, webhook);
    }
    Generations old = allGenerations();
    List<Integer> listed = new ArrayList<>();
    List<Long> starts = new ArrayList<>();
    for (int partition = 0; partition <= offsets.lastKey(); partition++) {
      listed.add(offsets.containsKey(partition) ? generation + 1 : old.of(partition));
      starts.add(offsets.getOrDefault(partition, startOffset(partition)));
    }
    return nextGeneration(replacePrefix(startOffsets, starts),
        new Generations(replacePrefix(old.listed(), listed), old.others(), old.copies()));
  }

  /**
   * Returns the next revision, which keeps the state of all records, and whose next seek gets a generation above
   * {@code used}.
   */
  public QueueDefinition skippingGenerationsTo(int used) {
    return new QueueDefinition(name, queueId, revision + 1, topicId, createdMs, start, used, startOffsets, settings,
        webhook, owner, deadLetterSecret, allGenerations(), paused, shareGroup, noHold);
  }

  /** Returns whether the queue has had no seek since {@link #skippingGenerationsTo}, which a quorum recovery calls. */
  public boolean hasSkippedGenerations() {
    return generation > allGenerations().latest();
  }

  /** Returns the same revision, in which each part has the later of its own seek and the given one. */
  public QueueDefinition withLaterSeeks(Generations other, List<Long> otherOffsets) {
    Generations own = allGenerations();
    boolean changed = other.others() > own.others() || other.copies() > own.copies();
    List<Integer> listed = new ArrayList<>();
    List<Long> offsets = new ArrayList<>();
    int count = Math.max(Math.max(own.listed().size(), other.listed().size()),
        Math.max(startOffsets.size(), otherOffsets.size()));
    for (int partition = 0; partition < count; partition++) {
      boolean later = other.of(partition) > own.of(partition);
      changed |= later;
      listed.add((later ? other : own).of(partition));
      offsets.add(!later ? startOffset(partition) : partition < otherOffsets.size() ? otherOffsets.get(partition) : 0);
    }
    return !changed ? this
        : new QueueDefinition(name, queueId, revision, topicId, createdMs, start, Math.max(generation, other.latest()),
            offsets, settings, webhook, owner, deadLetterSecret,
            new Generations(listed, Math.max(own.others(), other.others()), Math.max(own.copies(), other.copies())),
            paused, shareGroup, noHold);
  }

  public Generations allGenerations() {
    return generations == null ? new Generations(List.of(), generation, generation) : generations;
  }

  private static <T> List<T> replacePrefix(List<T> list, List<T> prefix) {
    return Stream.concat(prefix.stream(), list.stream().skip(prefix.size())).toList();
  }

  private QueueDefinition nextGeneration(List<Long> offsets, @Nullable Generations next) {
    return new QueueDefinition(name, queueId, revision + 1, topicId, createdMs, start, generation + 1, offsets,
        settings, webhook, owner, deadLetterSecret, next, paused, shareGroup, noHold);
  }

  /** Returns whether the queue was created for a share group, whose id can be any text and can have further queues. */
  public boolean ofShareGroup() {
    return shareGroup != null;
  }

  /** Returns the same revision of a new queue, as a queue {@linkplain #ofShareGroup of a share group}. */
  public QueueDefinition forShareGroup() {
    return new QueueDefinition(name, queueId, revision, topicId, createdMs, start, generation, startOffsets, settings,
        webhook, owner, deadLetterSecret, generations, paused, true, noHold);
  }

  /** Returns whether retention and compaction wait for the records that the queue has not settled. */
  public boolean holdsRetention() {
    return noHold == null;
  }

  /** Returns the same revision, with or without its hold. */
  public QueueDefinition holdingRetention(boolean holds) {
    return new QueueDefinition(name, queueId, revision, topicId, createdMs, start, generation, startOffsets, settings,
        webhook, owner, deadLetterSecret, generations, paused, shareGroup, !holds);
  }

  /** Returns the same revision, with this owner. */
  public QueueDefinition ownedBy(@Nullable QueueOwner newOwner) {
    return new QueueDefinition(name, queueId, revision, topicId, createdMs, start, generation, startOffsets, settings,
        webhook, newOwner, deadLetterSecret, generations, paused, shareGroup, noHold);
  }

  /** Returns the same revision, with this secret. */
  public QueueDefinition signingWith(DeadLetterSecret secret) {
    return new QueueDefinition(name, queueId, revision, topicId, createdMs, start, generation, startOffsets, settings,
        webhook, owner, secret, generations, paused, shareGroup, noHold);
  }
}
