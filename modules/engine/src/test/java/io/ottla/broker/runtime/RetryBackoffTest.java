package io.ottla.broker.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.catalog.FixedView;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests how long a request waits between its attempts. */
final class RetryBackoffTest {
  private static final long PLENTY_MS = 30_000;

  private final List<Long> waits = new ArrayList<>();
  private boolean stopped;
  private final RetryBackoff backoff = new RetryBackoff(new FixedView(1, 1, MetadataImage.EMPTY) {
    @Override
    public void pauseUntilChanged(MetadataImage seen, Duration pause) {
      waits.add(pause.toMillis());
    }

    @Override
    public boolean stopped() {
      return stopped;
    }
  });

  /** Otherwise, a slightly late new leader would cost as much time again as detecting the old leader's failure. */
  @Test
  void waitsGrowAndAreShortAgainAfterNewMetadata() {
    for (int i = 0; i < 6; i++) {
      backoff.await(MetadataImage.EMPTY, PLENTY_MS);
    }
    MetadataImage next = MetadataDelta.apply(MetadataImage.EMPTY, 1, 1, List.of());
    backoff.await(next, PLENTY_MS);
    backoff.await(next, PLENTY_MS);
    assertThat(waits).containsExactly(5L, 10L, 20L, 40L, 50L, 50L, 5L, 10L);
  }

  @Test
  void aStoppedBrokerRetriesForOneSecondOfBackOff() {
    stopped = true;
    int retries = 0;
    while (retries < 100 && backoff.await(MetadataImage.EMPTY, PLENTY_MS)) {
      retries++;
    }
    assertThat(retries).as("waits of 5, 10, 20, 40 and then 50 ms").isEqualTo(22);
    assertThat(waits.stream().mapToLong(Long::longValue).sum()).isEqualTo(1_025);
  }

  @Test
  void noWaitExceedsTheRequestsDeadline() {
    assertThat(backoff.await(MetadataImage.EMPTY, 3)).isTrue();
    assertThat(backoff.await(MetadataImage.EMPTY, 0)).isFalse();
    assertThat(waits).containsExactly(3L);
  }
}
