package io.ottla.broker.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import org.junit.jupiter.api.Test;

class DecompressionLimitTest {
  @Test
  void aTaskWithoutAPermitIsRejectedAndAFailedTaskReturnsItsPermit() {
    DecompressionLimit limit = new DecompressionLimit(1, 0);

    assertThatThrownBy(() -> limit.run(() -> limit.run(() -> "inner"))).isInstanceOfSatisfying(OttlaException.class,
        e -> assertThat(e.code()).isEqualTo(ErrorCode.BUSY));
    assertThat(limit.run(() -> "next")).isEqualTo("next");
  }
}
