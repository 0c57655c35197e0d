package io.ottla.broker.boot;

import io.micrometer.core.instrument.MeterRegistry;
import io.ottla.broker.admin.AdminGatewayFactory;
import io.ottla.broker.coordinator.CoordinatorClient;
import io.ottla.broker.coordinator.CoordinatorRouter;
import io.ottla.broker.coordinator.HostedStateTopic;
import io.ottla.broker.coordinator.ProducerIdManager;
import io.ottla.broker.coordinator.Scheduler;
import io.ottla.broker.group.GroupCoordinators;
import io.ottla.broker.group.GroupGatewayFactory;
import io.ottla.broker.heap.HeapLedger;
import io.ottla.broker.heap.HeapShare;
import io.ottla.broker.records.ClusterRecordGateway;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.transaction.AtomicWriteGateway;
import io.ottla.broker.transaction.BackupPointGateway;
import io.ottla.broker.transaction.ClusterBackupPoints;
import io.ottla.broker.transaction.ClusterTransactionGateway;
import io.ottla.broker.transaction.HangingTransactionResolver;
import io.ottla.broker.transaction.LocalLogEnds;
import io.ottla.broker.transaction.LocalMarkers;
import io.ottla.broker.transaction.LogEndCallCodec;
import io.ottla.broker.transaction.LogEndCalls;
import io.ottla.broker.transaction.MarkerCallCodec;
import io.ottla.broker.transaction.MarkerCalls;
import io.ottla.broker.transaction.MarkerWriter;
import io.ottla.broker.transaction.PendingOffsetResolver;
import io.ottla.broker.transaction.TerminationTimer;
import io.ottla.broker.transaction.TransactionCall;
import io.ottla.broker.transaction.TransactionCallCodec;
import io.ottla.broker.transaction.TransactionCoordinators;
import io.ottla.broker.transaction.TransactionGateway;
import io.ottla.broker.transaction.TransactionMetrics;
import io.ottla.broker.transaction.TransactionServices;
import io.ottla.broker.transaction.core.IdRetention;
import io.ottla.broker.transaction.core.TransactionMemory;
import io.ottla.common.config.IdempotencySettings;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.metadata.InternalTopic;
import io.ottla.common.process.NodeThreads;
import io.ottla.common.stream.StreamLoop;
import io.ottla.common.time.MonotonicClock;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Spring configuration of the transaction coordinators, and of the routing of requests to them. */
@Configuration(proxyBeanMethods = false)
class TransactionWiring {
  private static final Executor THREADS = task -> NodeThreads.startVirtual("ottla-transaction", task);

  @Bean
  TransactionCoordinators transactionCoordinators(NodeConfig config, BrokerNode node, BrokerView view, StreamLoop peers,
      GroupGatewayFactory groups, ObjectProvider<TransactionGateway> gateway, ProducerIdManager producerIds,
      MemoryBudget budget, MonotonicClock clock) {
    MarkerCalls local = new LocalMarkers(node::partition, id -> CompletableFuture
        .supplyAsync(() -> gateway.getObject().call(new TransactionCall.Describe(id, true)), THREADS));
    MarkerWriter markers =
        new MarkerWriter(view, local,
            at -> MarkerCallCodec.remote(new CoordinatorClient(peers.to(at), view.clusterId(), null, budget)),
            groups.forBroker()::begin, clock);
    HostedStateTopic topic = node.stateTopic(InternalTopic.TRANSACTIONS);
    TransactionCoordinators coordinators = new TransactionCoordinators(topic,
        new TransactionServices(view, markers, producerIds, memory(node.heap(), config.idempotency()),
            config.transactionMaxTimeoutMs(), node::now, Scheduler.THREADS));
    node.addCoordinators(topic, coordinators.runtime(), _ -> {});
    node.addRoutes(TransactionCallCodec.routes(coordinators, local, node.endpointContext()));
    return coordinators;
  }

  private static TransactionMemory memory(HeapLedger heap, IdempotencySettings settings) {
    return new TransactionMemory(heap.account(HeapShare.OPEN_TRANSACTIONS), heap.account(HeapShare.IDLE_TRANSACTIONS),
        new IdRetention(settings.transactionalIdExpirationMs(), settings.atomicWindowMs(), settings.minWindowMs()));
  }

  @Bean
  TransactionGateway transactionGateway(BrokerView view, TransactionCoordinators local, StreamLoop peers,
      AdminGatewayFactory admin, MemoryBudget budget, MonotonicClock clock) {
    return new ClusterTransactionGateway(view, local,
        at -> TransactionCallCodec.remote(new CoordinatorClient(peers.to(at), view.clusterId(), null, budget)),
        admin.admin(List.of()), clock, THREADS);
  }

  @Bean
  BackupPointGateway backupPointGateway(BrokerNode node, BrokerView view, TransactionCoordinators coordinators,
      GroupGatewayFactory groups, StreamLoop peers, MemoryBudget budget, MonotonicClock clock) {
    Function<Endpoint, CoordinatorClient> clients =
        at -> new CoordinatorClient(peers.to(at), view.clusterId(), null, budget);
    LogEndCalls local = new LocalLogEnds(node::partition);
    node.addRoutes(LogEndCallCodec.routes(local, node.endpointContext()));
    return new ClusterBackupPoints(view, new CoordinatorRouter<>(InternalTopic.TRANSACTIONS, view, coordinators,
        clients.andThen(TransactionCallCodec::remote), clock), groups.forBroker(), local,
        clients.andThen(LogEndCallCodec::remote));
  }

  @Bean
  HangingTransactionResolver hangingTransactionResolver(NodeConfig config, BrokerNode node, BrokerView view,
      TransactionGateway transactions) {
    return new HangingTransactionResolver(node::transactionsOlderThan, config.transactionMaxTimeoutMs(), view,
        transactions);
  }

  @Bean(initMethod = "start")
  TerminationTimer terminationTimer(GroupCoordinators coordinators, BrokerView view, TransactionGateway transactions,
      GroupGatewayFactory groups, HangingTransactionResolver hanging) {
    return new TerminationTimer(
        new PendingOffsetResolver(coordinators::overdueTransactions, view, transactions, groups.forBroker()), hanging);
  }

  @Bean
  AtomicWriteGateway atomicWriteGateway(BrokerView view, ClusterRecordGateway records,
      TransactionGateway transactions) {
    return AtomicWriteGateway.of(view, records, transactions);
  }

  @Bean
  TransactionMetrics transactionMetrics(MeterRegistry meters, TransactionCoordinators coordinators,
      HangingTransactionResolver hanging, NodeConfig config) {
    return new TransactionMetrics(meters, coordinators::stats, hanging::stats, config.transactionMaxTimeoutMs());
  }
}
