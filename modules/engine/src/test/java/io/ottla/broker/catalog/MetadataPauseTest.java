package io.ottla.broker.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.lifecycle.BrokerSession;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.runtime.LiveBrokerView;
import io.ottla.common.metadata.MetadataImage;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The pause of a retry loop, on the view and the metadata cache of a real broker. */
@Timeout(60)
class MetadataPauseTest {
  private final MetadataCatalog catalog = new MetadataCatalog();
  private final BrokerView view =
      new LiveBrokerView(new BrokerSession(1, 600_000, () -> 0, () -> 0, catalog), catalog, () -> 0, () -> 0, _ -> -1);
  private final FutureTask<Boolean> pause = new FutureTask<>(() -> {
    view.pauseUntilChanged(MetadataImage.EMPTY, Duration.ofDays(1));
    return true;
  });
  private final Thread loop = Thread.ofPlatform().daemon().unstarted(pause);

  @AfterEach
  void endThePause() {
    loop.interrupt();
  }

  @Test
  void newMetadataEndsThePause() throws Exception {
    assertThat(startAndSettle()).isEqualTo(Thread.State.TIMED_WAITING);
    assertThat(view.stopped()).isFalse();
    catalog.publish(MetadataLog.withBrokers(1).image());
    assertThat(pause.get()).isTrue();
  }

  @Test
  void aStoppedBrokerStillPauses() throws Exception {
    catalog.close();
    assertThat(view.awaitIndex(1, Duration.ofDays(1))).as("a wait for an index ends immediately").isFalse();
    assertThat(startAndSettle()).isEqualTo(Thread.State.TIMED_WAITING);
  }

  /** Returns the state of the thread once it has paused or ended. */
  private Thread.State startAndSettle() {
    loop.start();
    Thread.State state;
    do {
      Thread.yield();
      state = loop.getState();
    } while (state != Thread.State.TIMED_WAITING && state != Thread.State.TERMINATED);
    return state;
  }
}
