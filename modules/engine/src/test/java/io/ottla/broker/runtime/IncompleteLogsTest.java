package io.ottla.broker.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.catalog.MetadataLog;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.wire.broker.ReportLogsRequest.Log;
import io.ottla.common.wire.broker.RestartClass;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests which logs broker 1 would report as incomplete if the controllers were lost now. */
@Timeout(30)
class IncompleteLogsTest {
  @TempDir
  private Path root;
  private final MetadataLog metadata = MetadataLog.withBrokers(2);
  private final UUID first = metadata.create("first", 1, 2, 1);
  private final UUID second = metadata.create("second", 1, 2, 1);
  private TestHost host;

  @BeforeEach
  void start() throws Exception {
    host = new TestHost(root, 1);
    publish();
  }

  @AfterEach
  void stop() {
    host.close();
    assertThat(host.failures).isEmpty();
  }

  private void restart(RestartClass expected) throws Exception {
    host.close();
    host = new TestHost(root, 1);
    assertThat(host.restartClass).isEqualTo(expected);
    publish();
  }

  private void publish() {
    MetadataApplier applier = host.manager.metadata();
    applier.onDelta(MetadataDelta.between(applier.image(), metadata.image()));
    applier.retryDeferred();
  }

  private List<String> incomplete() {
    return host.manager.metadata().recovered().report().logs().stream().filter(Log::incomplete).map(Log::topic)
        .toList();
  }

  @Test
  void aLossyRestartMarksEachLogUntilItsReplicaIsInSyncAgain() throws Exception {
    metadata.change(first, 0, List.of(2), 2);
    metadata.change(second, 0, List.of(2), 2);
    restart(RestartClass.CRASH_DURABLE);
    assertThat(incomplete()).as("a replica that only lags has lost nothing").isEmpty();

    Files.delete(root.resolve("broker-registration"));
    restart(RestartClass.LOSSY);
    restart(RestartClass.CRASH_DURABLE);
    assertThat(incomplete()).containsExactly("first", "second");

    metadata.change(first, 0, List.of(2, 1), 2);
    publish();
    metadata.change(first, 0, List.of(2), 2);
    restart(RestartClass.CRASH_DURABLE);
    assertThat(incomplete()).containsExactly("second");
  }

  @Test
  void aLogThatReplacesALostLogIsMarked() throws Exception {
    host.store.delete(List.of(new TopicIdPartition(second, 0)));
    host.dirs.getFirst().manifest().replaceManifest(List.of(new TopicIdPartition(first, 0)));
    metadata.change(second, 0, List.of(2), 2); // as after the loss of another log directory
    restart(RestartClass.CRASH_DURABLE);
    restart(RestartClass.CRASH_DURABLE);
    assertThat(incomplete()).containsExactly("second");
  }

  @Test
  void aCorruptFileMarksEveryLogThatIsNotInSync() throws Exception {
    Files.writeString(root.resolve("incomplete-logs"), "garbage");
    metadata.change(first, 0, List.of(2), 2);
    restart(RestartClass.CRASH_DURABLE);
    assertThat(incomplete()).containsExactly("first");
  }
}
