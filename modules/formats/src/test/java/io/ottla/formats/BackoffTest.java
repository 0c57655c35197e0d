package io.ottla.formats;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BackoffTest {
  private final Backoff backoff = new Backoff(5, 50);

  @Test
  void thePauseDoublesUpToTheMaximum() {
    assertThat(LongStream.iterate(0, backoff::nextMs).limit(7)).containsExactly(0L, 5L, 10L, 20L, 40L, 50L, 50L);
    assertThat(IntStream.range(0, 6).mapToLong(backoff::pauseMs)).containsExactly(5L, 10L, 20L, 40L, 50L, 50L);
  }

  @ParameterizedTest
  @ValueSource(ints = {61, 63, 64, Integer.MAX_VALUE})
  void aLongOutageDoesNotOverflowThePause(int retry) {
    assertThat(backoff.pauseMs(retry)).isEqualTo(50);
  }
}
