package io.ottla.broker.boot;

import io.ottla.broker.checkpoint.CheckpointAdmin;
import io.ottla.broker.checkpoint.CheckpointSecrets;
import io.ottla.broker.checkpoint.CheckpointStore;
import io.ottla.broker.checkpoint.CheckpointWriter;
import io.ottla.broker.checkpoint.Checkpointer;
import io.ottla.broker.checkpoint.ClusterStateSource;
import io.ottla.broker.checkpoint.StateSource;
import io.ottla.broker.coordinator.CoordinatorClient;
import io.ottla.broker.coordinator.CoordinatorRouter;
import io.ottla.broker.group.GroupCallCodec;
import io.ottla.broker.group.GroupCoordinators;
import io.ottla.broker.http.api.checkpoint.RestFormats;
import io.ottla.broker.queue.QueueBackups;
import io.ottla.broker.queue.QueueCallCodec;
import io.ottla.broker.queue.QueueCoordinators;
import io.ottla.broker.queue.QueueOwners;
import io.ottla.broker.records.ClusterRecordGateway;
import io.ottla.broker.remote.bucket.Bucket;
import io.ottla.broker.remote.status.RemoteStatus;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.http.InternalServer;
import io.ottla.common.http.NodeCredentials;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.metadata.InternalTopic;
import io.ottla.common.stream.StreamLoop;
import io.ottla.common.time.MonotonicClock;
import java.util.function.Function;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Configuration;
import tools.jackson.databind.ObjectMapper;

/** Spring configuration of the checkpoints in the bucket. */
@Configuration(proxyBeanMethods = false)
@Conditional(RemoteStorageWiring.HasBucket.class)
class RemoteCheckpointWiring {
  /** The offsets in a checkpoint may take this fraction of the heap. */
  private static final int HEAP_FRACTION = 32;

  @Bean
  CheckpointAdmin.Storage checkpointStorage(NodeConfig config, Bucket bucket, InternalServer server) {
    return new CheckpointAdmin.Storage(String.valueOf(config.remoteStorage().url()), new CheckpointStore(bucket),
        new CheckpointSecrets(NodeCredentials.read(config.remoteStorage().secretFile())),
        server.credentials()::brokerSecrets);
  }

  @Bean
  StateSource checkpointSource(BrokerView view, GroupCoordinators groups, QueueCoordinators queues, QueueOwners owners,
      ClusterRecordGateway records, StreamLoop peers, MemoryBudget budget, MonotonicClock clock, ObjectMapper json) {
    Function<Endpoint, CoordinatorClient> clients =
        at -> new CoordinatorClient(peers.to(at), view.clusterId(), null, budget);
    return new ClusterStateSource(
        new CoordinatorRouter<>(InternalTopic.OFFSETS, view, groups, clients.andThen(GroupCallCodec::remote), clock),
        new QueueBackups(
            new CoordinatorRouter<>(InternalTopic.QUEUES, view, queues, clients.andThen(QueueCallCodec::remote), clock),
            owners),
        records, new RestFormats(json));
  }

  @Bean(initMethod = "start")
  Checkpointer checkpointer(NodeConfig config, CheckpointAdmin.Storage storage, StateSource source, BrokerNode node,
      MonotonicClock clock, RemoteStatus status, MemoryBudget budget) {
    CheckpointWriter writer = new CheckpointWriter(storage.store(), node.view(), source, storage.secrets(),
        node.heap().plan().heapBytes() / HEAP_FRACTION, budget);
    return new Checkpointer(writer, node.view(), clock, config.remoteStorage().checkpointIntervalMs(), status);
  }
}
