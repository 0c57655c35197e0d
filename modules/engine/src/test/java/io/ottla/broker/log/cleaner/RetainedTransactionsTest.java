package io.ottla.broker.log.cleaner;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RetainedTransactionsTest {
  @Test
  void noProducerWithRecordsIsMissedAfterAnOverflow() {
    RetainedTransactions transactions = new RetainedTransactions(0x5DEECE66D1234567L);
    LongStream.range(0, 30_000).forEach(transactions::addRecords);
    assertThat(LongStream.range(0, 30_000).filter(transactions::end).count()).isEqualTo(30_000);
    assertThat(LongStream.range(30_000, 60_000).filter(transactions::end).count()).as("false positives")
        .isLessThan(300);
  }
}
