package io.ottla.broker.queue.core;

import static io.ottla.broker.golden.SampleValues.TIME_MS;
import static io.ottla.broker.golden.SampleValues.TOPIC_ID;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.coordinator.core.RecordReader;
import io.ottla.broker.coordinator.core.StateRecord;
import io.ottla.broker.golden.GoldenFile;
import io.ottla.common.metadata.queue.Generations;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueSettings;
import io.ottla.common.metadata.queue.Webhook;
import io.ottla.common.record.Record;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Released builds wrote the stored records to {@code __queue_state}, and must read what this build writes. */
class QueueRecordGoldenTest {
  private static final Now NOW = new Now(1_000, TIME_MS);
  private static final int NUMBER = 7;
  private static final QueueDefinition QUEUE = new QueueDefinition("jobs", new UUID(3, 4), 5, TOPIC_ID, TIME_MS,
      "earliest", 6, List.of(), new QueueSettings(30_000, 1, List.of(), "dead-jobs", 100), null);

  @Test
  void everyRecordHasItsReleasedForm() throws IOException {
    GoldenFile golden = GoldenFile.open("queue-state.txt");
    QueueState sample = sample();
    QueueState restored = restore(stored(golden, "", sample.takeChanges()));
    assertThat(view(restored)).isEqualTo(view(sample));
    assertThat(restored.tombstones()).isEqualTo(stored(golden, "tombstone ", sample.tombstones()));

    // A change rewrites its whole page, which shows the restored fields that have no accessor.
    for (QueueState state : List.of(sample, restored)) {
      state.partition(NUMBER).forget(33, 34);
      state.partition(NUMBER).reopen(64);
    }
    assertThat(restored.takeChanges()).isEqualTo(stored(golden, "rewritten with a loss ", sample.takeChanges()));
    // Release 0.2 stored neither the seeks nor the number of lost records.
    QueueState withoutTotals = restore(Stream.of("type 2 record 1", "type 2 record 2", "type 1 record 1")
        .map(name -> golden.releasedRecord("rewritten " + name)).toList());
    assertThat(withoutTotals.partition(NUMBER).entriesFrom(0)).extracting(entry -> entry.offset)
        .containsExactly(64L, 65L, 66L, 67L, 68L, 69L);
    assertThat(withoutTotals.dying(100)).isEqualTo(sample.dying(100));
    assertThat(withoutTotals.next(NUMBER)).isEqualTo(sample.next(NUMBER));

    BiConsumer<String, PushFailure> failure = (name, value) -> golden.check(name, value, QueueRecordFormat::failure,
        bytes -> QueueRecordFormat.failure(QueueRecordFormat.value(bytes)));
    failure.accept("failure", new PushFailure(TIME_MS, 503, "unavailable"));
    failure.accept("failure without status", new PushFailure(TIME_MS, null, "timeout"));
    golden.check("redrive cursor", sample.redriveCursor(), QueueRecordFormat::redrive,
        bytes -> QueueRecordFormat.redrive(QueueRecordFormat.value(bytes)));
    QueueState losing = restore(List.of());
    losing.partition(NUMBER).admit(33, 0, NOW);
    losing.takeChanges();
    losing.partition(NUMBER).trim(40);
    assertThat(restore(stored(golden, "lost ", losing.takeChanges())).counts(NUMBER, 40))
        .isEqualTo(new QueueCounts(0, 0, 0, 0, 0, 7));
    assertThat(restore(stored(golden, "discarded ", discarding().takeChanges()))
        .counts(NUMBER, 34)).isEqualTo(new QueueCounts(0, 0, 0, 0, 0, 0, 5, 1, 0));
    QueueState filtering = restore(List.of());
    filtering.takeChanges();
    filtering.partition(NUMBER).countFiltered(33, 5);
    filtering.partition(NUMBER).admit(33, 0, NOW);
    // A failover has kept the page, but not the header.
    assertThat(restore(stored(golden, "filtered ", filtering.takeChanges()).subList(0, 1))
        .counts(NUMBER, 34).filtered()).isEqualTo(5);
    QueueState restarted = restarted(List.of());
    assertThat(restarted(stored(golden, "restarted ", restarted.takeChanges())).takeChanges()).isEmpty();
    stored(golden, "restarted tombstone ", restarted.tombstones());
    QueueState ordered = ordered(List.of());
    ordered.partition(NUMBER).admit(33, -1, 0, null, KeyOrder.hash(new byte[] {'a'}), NOW);
    ordered.partition(NUMBER).admit(34, -1, 0, new LetterPosition(1, 2), KeyOrder.hash(new byte[] {'a'}), NOW);
    ordered.partition(NUMBER).admit(35, -1, 0, null, KeyOrder.hash(null), NOW);
    ordered.partition(NUMBER).admit(36, 0, NOW);
    assertThat(ordered(stored(golden, "ordered ", ordered.takeChanges())).partition(NUMBER).entriesFrom(0))
        .extracting(Entry::key)
        .containsExactly(0xaf63dc4c8601ec8cL, 0xaf63dc4c8601ec8cL, KeyOrder.NO_KEY, KeyOrder.UNKNOWN);
    golden.check("seeks", new StoredSeeks(true, new Generations(List.of(8, 7), 6, 5), List.of(300L, 0L, 4L)),
        seeks -> requireNonNull(seeks.record(QUEUE.queueId()).value()),
        bytes -> StoredSeeks.read(QueueRecordFormat.value(bytes)));
    golden.verify();
  }

  @Test
  void theSampleHasEveryRecordTypeAndEveryEntryState() throws IllegalAccessException {
    Set<Integer> types = new HashSet<>();
    List<Entry> entries = new ArrayList<>();
    for (StateRecord record : sample().takeChanges()) {
      int type = record.key()[0];
      types.add(type);
      if (type == QueueRecordFormat.PAGE) {
        RecordReader page = QueueRecordFormat.value(requireNonNull(record.value()));
        assertThat(page.natural()).isEqualTo(QUEUE.generation());
        entries.addAll(QueueRecordFormat.entries(page, page.number()));
      }
    }
    restarted(List.of()).takeChanges().forEach(record -> types.add((int) record.key()[0]));
    discarding().takeChanges().forEach(record -> types.add((int) record.key()[0]));
    assertThat(entries.stream().map(entry -> entry.state)).contains(Entry.State.values());
    for (Field type : QueueRecordFormat.class.getDeclaredFields()) {
      if (!Modifier.isPrivate(type.getModifiers())) {
        assertThat(types).as("a sample of %s", type.getName()).contains(type.getInt(null));
      }
    }
  }

  private static QueueState discarding() {
    QueueState discarding = restore(List.of());
    discarding.partition(NUMBER).admit(33, 0, NOW);
    discarding.takeChanges();
    discarding.partition(NUMBER).countFiltered(RunningTotal.IN_HEADER, 5);
    RecordAction.CANCEL.apply(discarding, NUMBER, 33, NOW);
    return discarding;
  }

  private static QueueState sample() {
    QueueState state = restore(List.of());
    QueuePartition partition = state.partition(NUMBER);
    partition.admit(33, 0, NOW);
    partition.admit(65, TIME_MS + 5_000, NOW);
    lease(partition, 66);
    state.settle(lease(partition, 67), new Settlement(Settlement.Action.REJECT, 0, "invalid"), NOW);
    state.settle(lease(partition, 68), new Settlement(Settlement.Action.REJECT, 0, "invalid"), NOW);
    state.settle(lease(partition, 69), new Settlement(Settlement.Action.RELEASE, 0, "timeout"), NOW);
    partition.advanceTo(80);
    state.setRedriveCursor(new RedriveCursor(TOPIC_ID, List.of(11L, 12L), 13, 14, 15, true));
    state.setLastFailure(new PushFailure(TIME_MS, 503, "unavailable"));
    return state;
  }

  /** Restores a subscription that was restarted twice. */
  private static QueueState restarted(List<StateRecord> records) {
    Webhook webhook = new Webhook("https://example.com/", 1_000, Webhook.State.ACTIVE, "", null, 0, 2L, null);
    QueueState state = new QueueState(QUEUE.with(QUEUE.settings(), webhook), new QueueMemory(1 << 20),
        new QueueRules());
    state.restore(records, NOW);
    return state;
  }

  private static QueueState ordered(List<StateRecord> records) {
    QueueState state = new QueueState(QUEUE.with(QUEUE.settings().withOrdering(true), null), new QueueMemory(1 << 20),
        new QueueRules());
    state.restore(records, NOW);
    return state;
  }

  private static Lease lease(QueuePartition partition, long offset) {
    Record record = new Record(offset, TIME_MS, null, null, List.of());
    return partition.deliveries().lease(partition.admit(offset, 0, NOW), record, -77, 20_000, NOW).lease();
  }

  private static QueueState restore(List<StateRecord> records) {
    QueueState state = new QueueState(QUEUE, new QueueMemory(1 << 20), new QueueRules());
    state.restore(records, NOW);
    return state;
  }

  private static List<Object> view(QueueState state) {
    return List.of(state.start(NUMBER), state.next(NUMBER), state.counts(NUMBER, 100), state.dying(100),
        state.redriveCursor(), requireNonNull(state.lastFailure()));
  }

  /** Names each record after its type and its position among the records of that type. */
  private static List<StateRecord> stored(GoldenFile golden, String prefix, List<StateRecord> records) {
    Map<Integer, Integer> counts = new TreeMap<>();
    List<StateRecord> stored = new ArrayList<>();
    for (StateRecord record : records) {
      int type = record.key()[0];
      stored.add(golden.encoded(prefix + "type " + type + " record " + counts.merge(type, 1, Integer::sum), record));
      assertThat(QueueRecordFormat.queueId(stored.getLast().key())).isEqualTo(QUEUE.queueId());
    }
    return stored;
  }
}
