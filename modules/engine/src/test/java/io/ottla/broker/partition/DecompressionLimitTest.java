package io.ottla.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.record.Expansion;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DecompressionLimitTest {
  @Test
  void aTaskWithoutAPermitIsRejectedAndAFailedTaskReturnsItsPermit() {
    DecompressionLimit limit = new DecompressionLimit(1, 0);

    assertThatThrownBy(() -> limit.run(() -> limit.run(() -> "inner"))).isInstanceOfSatisfying(OttlaException.class,
        e -> assertThat(e.code()).isEqualTo(ErrorCode.BUSY));
    assertThat(limit.run(() -> "next")).isEqualTo("next");
  }

  @ParameterizedTest
  @ValueSource(longs = {320, 512, 640, 1024, 2048, 8192})
  void manyProcessorsDoNotFillTheLastQuarterOfTheHeap(long heapMib) {
    long heap = heapMib << 20;

    long permits = 2L * DecompressionLimit.permits(heap, DecompressionLimit.REJECTING_HEAP, 256)
        + DecompressionLimit.permits(heap, DecompressionLimit.WAITING_HEAP, 256);

    assertThat(permits * Expansion.USUAL_BYTES).isLessThanOrEqualTo(heap / (heapMib < 1024 ? 5 : 8));
  }
}
