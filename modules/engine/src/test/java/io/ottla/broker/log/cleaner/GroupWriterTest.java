package io.ottla.broker.log.cleaner;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.common.error.OttlaException;
import org.junit.jupiter.api.Test;

class GroupWriterTest {
  @Test
  void aCompactedSegmentNeverExceedsTheLargestPosition() {
    assertThatCode(() -> GroupWriter.requireRoom(Integer.MAX_VALUE - 100, 100)).doesNotThrowAnyException();
    assertThatThrownBy(() -> GroupWriter.requireRoom(Integer.MAX_VALUE - 100, 101)).isInstanceOf(OttlaException.class);
  }
}
