package io.ottla.broker.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.partition.AppendOutcome;
import io.ottla.common.metadata.MetadataLevel;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Release 0.4.0 would close a connection that carries a push. */
class PushLevelTest extends PushingBrokers {
  @Test
  void pushesStartWhenTheLevelIsRaised() {
    log.setLevel(MetadataLevel.RELEASE_0_4);
    UUID topic = topic(1, 0, 1, 2, 3);
    CompletableFuture<AppendOutcome> fetched = append(topic, 0);
    runTasks();
    assertThat(pushes).isEmpty();
    run(2 * STEP_MS);
    assertThat(fetched).isDone();

    log.setLevel(MetadataLevel.RELEASE_0_5);
    publish();
    run(3 * STEP_MS);
    CompletableFuture<AppendOutcome> pushed = append(topic, 0);
    finish();
    assertThat(pushed).isDone();
  }
}
