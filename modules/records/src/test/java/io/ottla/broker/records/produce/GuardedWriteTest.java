package io.ottla.broker.records.produce;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.error.ErrorCode;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class GuardedWriteTest {
  @Test
  void aFailedLookupReplacesNeitherAnOffsetNorAnUnknownOutcome() {
    ProducerRecord record = new ProducerRecord(0, null, null, new byte[1], List.of());
    RecordResults results = new RecordResults(4);
    GuardedWrite write = new GuardedWrite(0, ProducerRecords.of(Collections.nCopies(4, record)), results);
    IntStream.range(0, 4).forEach(write::add);
    results.written(0, 0, 7, -1);
    results.failed(1, new RecordResult.Failed(0, ErrorCode.INDETERMINATE, "lost"));
    results.failed(2, new RecordResult.Failed(0, ErrorCode.RECORD_TOO_LARGE, "large"));
    write.failAll(ErrorCode.BUSY, "busy");
    RecordResult busy = new RecordResult.Failed(0, ErrorCode.BUSY, "busy");
    assertThat(results).containsExactly(new RecordResult.Written(0, 7, -1),
        new RecordResult.Failed(0, ErrorCode.INDETERMINATE, "lost"), busy, busy);
  }
}
