package io.ottla.broker.transaction.sim;

import io.ottla.broker.coordinator.core.Producer;
import io.ottla.broker.group.core.OffsetCommit;
import io.ottla.broker.transaction.sim.ReferenceLog.Entry;
import io.ottla.broker.transaction.sim.ReferenceLog.Status;
import io.ottla.broker.transaction.sim.SimTransaction.Input;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Records what the clients send and receive, and checks it against the {@link ReferenceLog}s. */
final class History {
  private final World world;
  private final List<ReferenceLog> logs = new ArrayList<>();
  private final List<SimTransaction> transactions = new ArrayList<>();
  /** The batch of each record, by the record's value. */
  private final List<SimBatch> batches = new ArrayList<>();
  /** The offset at which each value was first read. */
  private final SortedMap<Integer, Long> readAt = new TreeMap<>();
  /** The transactions whose offsets a consumer has received as the group's committed offset. */
  private final Set<SimTransaction> offsetsRead = new LinkedHashSet<>();

  /**
   * A consumer's response after all filters.
   *
   * @param next the offset at which the consumer continues
   * @param values the records by offset
   */
  record Page(long from, long next, SortedMap<Long, Integer> values, long highWatermark) {}

  History(World world, int partitions) {
    this.world = world;
    IntStream.range(0, partitions).forEach(number -> logs.add(new ReferenceLog(world, "data-" + number)));
  }

  ReferenceLog log(int partition) {
    return logs.get(partition);
  }

  SimTransaction begin(Producer producer, boolean plain) {
    transactions.add(new SimTransaction(transactions.size(), producer, plain));
    return transactions.getLast();
  }

  SimTransaction transaction(String number) {
    return transactions.get(Integer.parseInt(number));
  }

  /** Adds a batch to a transaction, and advances the producer's sequence number for the partition. */
  SimBatch newBatch(SimTransaction transaction, int partition, int[] sequences) {
    List<Integer> values = IntStream.range(batches.size(), batches.size() + world.about(1)).boxed().toList();
    SimBatch batch = new SimBatch(transaction, partition, sequences[partition], values);
    sequences[partition] += values.size();
    values.forEach(_ -> batches.add(batch));
    transaction.batches.add(batch);
    return batch;
  }

  Producer producerOf(Entry record) {
    return batches.get(record.value).transaction.producer;
  }

  long acknowledged() {
    return transactions.stream().filter(transaction -> transaction.acknowledged).count();
  }

  // ---- checks of single responses

  /** @param offset the reported base offset, or -1 if the leader no longer knows it */
  void onAcknowledged(SimBatch batch, long offset) {
    batch.acknowledged = true;
    Entry entry = offset < 0 ? null : log(batch.partition).at(offset);
    if (offset >= 0 && (entry == null || entry.value != batch.values.getFirst())) {
      world.report(Anomaly.WRONG_OFFSET, batch + " is not committed at the acknowledged offset " + offset);
    }
  }

  void onOffsetRead(SimTransaction committer) {
    offsetsRead.add(committer);
  }

  void onRead(int partition, Page page, boolean compacted) {
    ReferenceLog log = log(partition);
    page.values().forEach((offset, value) -> {
      Long earlier = readAt.putIfAbsent(value, offset);
      Entry entry = log.at(offset);
      if ((earlier != null && !earlier.equals(offset) && !mayRepeat(value, earlier, offset))
          || (entry != null && entry.value != value)) {
        report(Anomaly.RECORD_AT_TWO_OFFSETS, value, "was read at offsets " + earlier + " and " + offset);
      } else if (entry == null || entry.status == Status.OPEN) {
        report(Anomaly.INTERMEDIATE_READ, value, "was read at offset " + offset + " before it was committed");
      }
    });
    for (long offset = page.from(); offset < page.next(); offset++) {
      Entry entry = log.at(offset);
      if (entry != null && !page.values().containsKey(offset) && (entry.status == Status.OPEN
          || (entry.status == Status.COMMITTED && !(compacted && log.isReplaced(entry))))) {
        report(Anomaly.SKIPPED_RECORD, entry.value, "at offset " + offset + " is missing from " + page);
      }
    }
  }

  void onNoProgress(int partition, Page page) {
    ReferenceLog log = log(partition);
    if (page.from() < log.stableOffset(page.highWatermark())) {
      world.report(Anomaly.STUCK_READER,
          log + " is stable up to " + log.stableOffset(page.highWatermark()) + ", but returned " + page);
    }
  }

  private void report(Anomaly anomaly, int value, String detail) {
    world.report(anomaly, "record " + value + " of " + batches.get(value) + " " + detail);
  }

  /** Checks that the records whose markers are below the ends, and the group's offsets, are whole transactions. */
  void checkBackup(List<Long> ends, List<OffsetCommit> offsets) {
    Set<Integer> copied = new HashSet<>();
    for (int partition = 0; partition < ends.size(); partition++) {
      long end = ends.get(partition);
      log(partition).entries().stream().filter(entry -> entry.status == Status.COMMITTED && entry.decidedAt < end)
          .forEach(entry -> copied.add(entry.value));
    }
    Map<Integer, Long> processed = new HashMap<>();
    for (SimTransaction transaction : transactions) {
      List<Integer> values = transaction.batches.stream().flatMap(batch -> batch.values.stream()).toList();
      if (values.stream().anyMatch(copied::contains)) {
        if (!copied.containsAll(values)) {
          world.report(Anomaly.TORN_BACKUP, "the ends " + ends + " split " + transaction);
        }
        if (transaction.input != null) {
          processed.merge(transaction.input.partition(), transaction.input.to(), Math::max);
        }
      }
    }
    Map<Integer, Long> stored = new HashMap<>();
    offsets.forEach(one -> stored.put(one.partition().partition(), one.position().offset()));
    if (!stored.equals(processed)) {
      world.report(Anomaly.TORN_BACKUP, "the records belong to the offsets " + processed + ", but not to " + stored);
    }
  }

  // ---- checks of the whole history

  /**
   * Checks the history while no transaction is in progress.
   *
   * @param offsets the group's committed offset in each input partition
   */
  void check(List<Long> offsets) {
    Map<Integer, Entry> visible = new HashMap<>();
    logs.forEach(log -> log.entries().stream().filter(entry -> entry.status != Status.MARKER)
        .forEach(entry -> checkRecord(entry, visible)));
    List<SimTransaction> committed = transactions.stream().filter(one -> checkTransaction(one, visible)).toList();
    Set<String> keys = new HashSet<>();
    for (SimTransaction transaction : committed) {
      if (transaction.key != null && !keys.add(transaction.key)) {
        world.report(Anomaly.DUPLICATE, transaction + " is the second committed attempt of " + transaction.key);
      }
    }
    offsetsRead.stream().filter(one -> !committed.contains(one)).forEach(
        one -> world.report(Anomaly.OFFSET_NOT_ATOMIC,
            "the offsets of " + one + " are committed, but not its records"));
    for (int partition = 0; partition < offsets.size(); partition++) {
      checkInput(partition, offsets.get(partition), committed);
    }
  }

  private void checkRecord(Entry entry, Map<Integer, Entry> visible) {
    Long read = readAt.get(entry.value);
    if (!batches.get(entry.value).accepted) {
      report(Anomaly.REJECTED_WRITE_APPLIED, entry.value, "was rejected, but is at offset " + entry.offset);
    }
    if (entry.status == Status.OPEN) {
      report(Anomaly.HANGING_TRANSACTION, entry.value, "at offset " + entry.offset + " has no marker");
    } else if (entry.status == Status.ABORTED) {
      if (read != null && read == entry.offset) {
        report(Anomaly.ABORTED_READ, entry.value, "was read at offset " + read + ", but is aborted");
      }
    } else if (visible.containsKey(entry.value)) {
      Entry before = Objects.requireNonNull(visible.put(entry.value, entry));
      if (!mayRepeat(entry.value, before.offset, entry.offset)) {
        report(Anomaly.DUPLICATE, entry.value, "is committed again at offset " + entry.offset);
      }
    } else {
      visible.put(entry.value, entry);
      if (read != null && read != entry.offset && !mayRepeat(entry.value, read, entry.offset)) {
        report(Anomaly.RECORD_AT_TWO_OFFSETS, entry.value, "was read at " + read + ", but is at " + entry.offset);
      }
    }
  }

  /** Returns whether a leader could not know the first of two copies of a record when it received the retry. */
  private boolean mayRepeat(int value, long offset, long otherOffset) {
    return Math.min(offset, otherOffset) < batches.get(value).forgottenBelow;
  }

  /** Checks that a transaction is atomic and agrees with its responses, and returns whether it is committed. */
  private boolean checkTransaction(SimTransaction transaction, Map<Integer, Entry> visible) {
    List<Integer> values = transaction.batches.stream().flatMap(batch -> batch.values.stream()).toList();
    List<Integer> missing = values.stream().filter(value -> !visible.containsKey(value)).toList();
    if (transaction.acknowledged && !missing.isEmpty()) {
      world.report(Anomaly.LOST_WRITE, transaction + " is acknowledged, but records " + missing + " are not committed");
    }
    if (missing.size() == values.size()) {
      return false;
    }
    if (!missing.isEmpty()) {
      world.report(Anomaly.TORN_TRANSACTION, transaction + " is committed without records " + missing);
    }
    if (!transaction.plain && !transaction.commitSent) {
      world.report(Anomaly.ABORTED_READ, transaction + " is committed, but its client has not committed it");
    } else if (!transaction.plain && (!transaction.commitAccepted || transaction.commitInvalid)) {
      world.report(Anomaly.REJECTED_COMMIT_APPLIED, transaction + " is committed, but its commit was rejected");
    }
    return true;
  }

  /** Checks that the committed transactions have processed each input record below the group's offset exactly once. */
  private void checkInput(int partition, long groupOffset, List<SimTransaction> committed) {
    long next = 0;
    for (Input input : committed.stream().flatMap(one -> Stream.ofNullable(one.input))
        .filter(one -> one.partition() == partition).sorted(Comparator.comparingLong(Input::from)).toList()) {
      if (input.from() != next) {
        world.report(input.from() < next ? Anomaly.DUPLICATE : Anomaly.OFFSET_NOT_ATOMIC,
            input + " is processed after the offsets below " + next);
      }
      next = input.to();
    }
    if (groupOffset != next) {
      world.report(Anomaly.OFFSET_NOT_ATOMIC,
          "input " + partition + " is processed up to " + next + ", but the group's offset is " + groupOffset);
    }
  }
}
