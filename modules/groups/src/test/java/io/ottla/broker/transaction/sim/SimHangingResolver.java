package io.ottla.broker.transaction.sim;

import io.ottla.broker.catalog.FixedView;
import io.ottla.broker.catalog.MetadataLog;
import io.ottla.broker.coordinator.TransactionVerifier;
import io.ottla.broker.coordinator.core.Producer;
import io.ottla.broker.partition.OverdueTransaction;
import io.ottla.broker.transaction.HangingTransactionResolver;
import io.ottla.broker.transaction.HangingTransactionResolver.Stats;
import io.ottla.broker.transaction.TransactionCall;
import io.ottla.broker.transaction.TransactionGateway;
import io.ottla.broker.transaction.core.TransactionDescription;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.InternalTopic;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/**
 * The production {@link HangingTransactionResolver} for all replicas of the data partitions, including deposed leaders.
 * Every open transaction counts as overdue. The simulation continues while the resolver waits for a response.
 */
final class SimHangingResolver implements TransactionGateway {
  static final Stats NOTHING = new Stats(0, 0);

  /** The rounds in which the coordinators have confirmed that a candidate belongs to no open transaction. */
  long suspected;
  /** Runs after the coordinators' last response of a round that has such a candidate. */
  Runnable beforeMarkers = () -> {};

  private final Cluster cluster;
  private final HangingTransactionResolver resolver;
  private MetadataImage image;

  SimHangingResolver(Cluster cluster) {
    this.cluster = cluster;
    image = currentImage();
    resolver = new HangingTransactionResolver(_ -> open(), 0, new FixedView(0, 0, MetadataImage.EMPTY) {
      @Override
      public MetadataImage image() {
        return image;
      }

      @Override
      public boolean catchUp(Duration timeout) {
        suspected++;
        image = currentImage();
        beforeMarkers.run();
        cluster.world.run(cluster.world.fault(30) ? cluster.world.about(20) : 0);
        return true;
      }
    }, this);
  }

  /** Runs one round, and returns the totals of all rounds. */
  Stats resolve() {
    resolver.resolve();
    return resolver.stats();
  }

  private List<OverdueTransaction> open() {
    return cluster.leaders.partitions().stream().flatMap(partition -> partition.replicas().stream())
        .flatMap(replica -> replica.partition.direct().transactionsBefore(Long.MAX_VALUE).stream()).toList();
  }

  private MetadataImage currentImage() {
    MetadataLog log = MetadataLog.withBrokers(3);
    InternalTopic state = InternalTopic.TRANSACTIONS;
    log.add(new MetadataRecord.FeatureLevel(MetadataLevel.FEATURE, MetadataLevel.RELEASE_0_4),
        new MetadataRecord.ConfigRecord(ConfigResource.CLUSTER, state.idSetting(),
            log.create(state.usualName(), 1, 1).toString()));
    UUID data = DataLeaders.idOf(0).topicId();
    List<MetadataRecord> records = new ArrayList<>(List.of(new MetadataRecord.TopicRecord(data, "data")));
    cluster.leaders.partitions().forEach(
        partition -> records
            .add(new MetadataRecord.PartitionRecord(data, partition.id.partition(), partition.state())));
    log.add(records.toArray(MetadataRecord[]::new));
    return log.image();
  }

  /** Sends a request, and runs the simulation until the response arrives. */
  <A> A await(String name, Network.Endpoint<A> request) {
    List<Reply<A>> replies = new ArrayList<>();
    cluster.network.call(() -> name, 2, request, replies::add);
    while (replies.isEmpty()) {
      cluster.world.run(1);
    }
    ErrorCode error = replies.getFirst().error();
    if (error != null) {
      throw error.exception("The simulated response.");
    }
    return replies.getFirst().value();
  }

  @Override
  public <A> A call(TransactionCall<A> call) {
    return await(call.toString(), cluster.transactions.endpoint(call));
  }

  @Override
  public List<TransactionDescription> list(boolean onlyOpen) {
    return call(new TransactionCall.ListAll(List.of(0), onlyOpen, false)).transactions();
  }

  @Override
  public List<TransactionDescription> listOpenConfirmed() {
    return call(new TransactionCall.ListAll(List.of(0), true, true)).transactions();
  }

  @Override
  public List<Producer> findCommits(List<Producer> producers) {
    return call(new TransactionCall.FindCommits(List.of(0), producers)).producers();
  }

  @Override
  public List<TransactionDescription> listLocal(boolean onlyOpen) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Optional<BrokerRegistration> coordinator(String id) {
    throw new UnsupportedOperationException();
  }

  @Override
  public <A> A callLocal(TransactionCall<A> call, Runnable check) {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletableFuture<Long> join(TransactionVerifier.Join request) {
    throw new UnsupportedOperationException();
  }
}
