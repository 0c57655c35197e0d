package io.ottla.broker.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.catalog.MetadataLog;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord.ConfigRecord;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A running broker receives the snapshot of controllers that have bootstrapped again under the same cluster id. */
class NewClusterTest {
  @Test
  void aSnapshotWithoutTheBrokersRegistrationDeletesNoReplica(@TempDir Path root) throws Exception {
    MetadataLog old = MetadataLog.withBrokers(1);
    old.create("t", 1, 1);
    MetadataLog fresh = MetadataLog.withBrokers(0);
    while (fresh.image().index() <= old.image().index()) {
      fresh.add(new ConfigRecord(ConfigResource.CLUSTER, "log.retention.ms", "1000"));
    }
    TestHost host = new TestHost(root, 1);
    try {
      host.manager.metadata().onDelta(MetadataDelta.between(MetadataImage.EMPTY, old.image()));

      assertThatThrownBy(() -> host.manager.metadata().onDelta(MetadataDelta.between(old.image(), fresh.image())))
          .hasMessageContaining("no longer has this broker's registration");
      assertThat(host.manager.hosted()).hasSize(1);
    } finally {
      host.close();
    }
  }

  @Test
  void aRestartedBrokerReportsEachTopicOfItsReplicasOnce(@TempDir Path root) throws Exception {
    MetadataLog metadata = MetadataLog.withBrokers(1);
    UUID topic = metadata.create("t", 2, 1);
    TestHost first = new TestHost(root, 1);
    first.manager.metadata().onDelta(MetadataDelta.between(MetadataImage.EMPTY, metadata.image()));
    first.close();
    TestHost second = new TestHost(root, 1);
    second.close();

    assertThat(first.registeredTopics).isEmpty();
    assertThat(second.registeredTopics).containsExactly(topic);
  }
}
