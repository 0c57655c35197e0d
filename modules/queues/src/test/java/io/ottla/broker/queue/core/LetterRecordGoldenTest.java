package io.ottla.broker.queue.core;

import static io.ottla.broker.golden.SampleValues.TIME_MS;
import static io.ottla.broker.golden.SampleValues.TOPIC_ID;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.coordinator.core.Now;
import io.ottla.broker.coordinator.core.Opaque;
import io.ottla.broker.coordinator.core.StateRecord;
import io.ottla.broker.golden.GoldenFile;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueSettings;
import io.ottla.common.record.Record;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The stored form of the {@link LetterLedger}, of redriven copies, and of entries that have a dead letter. */
class LetterRecordGoldenTest {
  private static final Now NOW = new Now(1_000, TIME_MS);
  private static final UUID SIGNER = new UUID(1, 2);

  @Test
  void everyRecordHasItsReleasedForm() throws IOException {
    QueueState sample = restore(List.of());
    sample.takeChanges(); // the stored seeks, whose sample is in QueueRecordGoldenTest
    QueuePartition partition = sample.partition(7);
    partition.advanceTo(40);
    partition.reopen(33, new LetterPosition(2, 51), KeyOrder.UNKNOWN);
    sample.settle(
        partition.deliveries()
            .lease(partition.available().first(), new Record(33, TIME_MS, null, null, List.of()), -77, 9, NOW)
            .lease(),
        new Settlement(Settlement.Action.REJECT, 0, "invalid"), NOW);
    sample.reopenCopy(new LetterPosition(2, 52), KeyOrder.UNKNOWN);
    sample.letters().nextBatch(3);
    sample.letters().addWritten(11);
    sample.letters()
        .set(new LetterLedger.Examined("dead", TOPIC_ID, List.of(new ReplayWindow(SIGNER, 12, -13)), 14, 15));
    sample.letters().set(new LetterLedger.Restored(16, TOPIC_ID, List.of(17L),
        List.of(new LetterSigner(SIGNER, "key", List.of(18L), List.of(19L)))));
    Set<Lease> inDoubt = Set.copyOf(sample.letters().batchLeases());
    sample.letters().leaveBatch(inDoubt, inDoubt);

    GoldenFile golden = GoldenFile.open("queue-letters.txt");
    List<StateRecord> stored = new ArrayList<>();
    sample.takeChanges().forEach(record -> stored.add(golden.encoded("record " + stored.size(), record)));
    golden.verify();
    Map<Opaque, StateRecord> latest = new HashMap<>();
    stored.forEach(record -> latest.put(new Opaque(record.key()), record));
    QueueState restored = restore(List.copyOf(latest.values()));
    assertThat(view(restored)).isEqualTo(view(sample));
    assertThat(restored.tombstones()).extracting(StateRecord::key)
        .containsAll(stored.stream().map(StateRecord::key).toList());
  }

  private static QueueState restore(List<StateRecord> records) {
    QueueState state = new QueueState(
        new QueueDefinition("jobs", new UUID(3, 4), 5, TOPIC_ID, TIME_MS, "earliest", 6, List.of(),
            new QueueSettings(30_000, 1, List.of(), "dead", 100), null),
        new QueueMemory(1 << 20), new QueueRules());
    state.restore(records, NOW);
    return state;
  }

  private static List<Object> view(QueueState state) {
    LetterLedger letters = state.letters();
    return List.of(letters.nextBatch(9), letters.written(), letters.examined(), letters.restoredIn(TOPIC_ID),
        letters.late().all(), state.lowestLetter(TOPIC_ID, 2, false), state.heapBytes());
  }
}
