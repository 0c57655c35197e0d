package io.ottla.broker.transaction.core;

import static io.ottla.broker.golden.SampleValues.PARTICIPANTS;
import static io.ottla.broker.golden.SampleValues.PRODUCER;
import static io.ottla.broker.golden.SampleValues.TIME_MS;

import io.ottla.broker.coordinator.core.Participants;
import io.ottla.broker.coordinator.core.Producer;
import io.ottla.broker.golden.GoldenFile;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Released builds wrote the stored records to {@code __transaction_state}, and must read what this build writes. */
class TransactionRecordGoldenTest {
  private static final String ID = "transfer-1";

  @Test
  void everyRecordHasItsReleasedForm() throws IOException {
    GoldenFile golden = GoldenFile.open("transaction-state.txt");
    for (TransactionState state : TransactionState.values()) {
      check(golden, state.label(), new Transaction(ID, "User:alice", PRODUCER, new Producer(11, (short) 12), 60_000,
          state, 9, state.isPrepared() ? new Producer(13, (short) 14) : null,
          state.isOpen() ? PARTICIPANTS : Participants.NONE, TIME_MS, TIME_MS + 1, new AtomicWrite(true, -21, 22, 23),
          "result"));
    }
    check(golden, "without optional fields", Transaction.empty(ID, "User:alice", PRODUCER, null, 60_000, 9, TIME_MS));
    golden.encoded("tombstone", TransactionRecordFormat.write(ID, null));
    golden.verify();
  }

  private static void check(GoldenFile golden, String name, Transaction sample) {
    golden.checkRecord(name, sample, one -> TransactionRecordFormat.write(ID, one), TransactionRecordFormat::read);
  }
}
