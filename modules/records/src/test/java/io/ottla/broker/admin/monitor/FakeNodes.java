package io.ottla.broker.admin.monitor;

import io.ottla.broker.catalog.MetadataSource.MetadataPage;
import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.wire.QuorumMessages.QuorumStatusResponse;
import io.ottla.common.wire.replica.ClientReport;
import io.ottla.common.wire.replica.StorageMessages;
import io.ottla.common.wire.replica.TrafficReport;
import io.ottla.common.wire.replica.UsageMessages.UsageRequest;
import io.ottla.common.wire.replica.UsageMessages.UsageResponse;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The other nodes of a cluster. A node is down unless a test sets its response. */
public final class FakeNodes implements NodeQueries {
  public final List<UsageRequest> usageRequests = new CopyOnWriteArrayList<>();
  /** By broker id. */
  public final Map<Integer, CompletableFuture<UsageResponse>> usage = new ConcurrentHashMap<>();
  /** By broker id. */
  public final Map<Integer, CompletableFuture<TrafficReport>> traffic = new ConcurrentHashMap<>();
  /** By the controller's port. */
  public final Map<Integer, CompletableFuture<QuorumStatusResponse>> status = new ConcurrentHashMap<>();
  /** The whole log of a controller, by its port. */
  public final Map<Integer, CompletableFuture<MetadataPage>> logs = new ConcurrentHashMap<>();

  public void reset() {
    usageRequests.clear();
    usage.clear();
    traffic.clear();
    status.clear();
    logs.clear();
  }

  private static <T> CompletableFuture<T> down() {
    return CompletableFuture.failedFuture(new IOException("connection refused"));
  }

  @Override
  public CompletableFuture<UsageResponse> usage(BrokerRegistration broker, UsageRequest request) {
    usageRequests.add(request);
    return usage.getOrDefault(broker.brokerId(), down());
  }

  @Override
  public CompletableFuture<TrafficReport> traffic(BrokerRegistration broker, long endMs, @Nullable UUID topicId) {
    return traffic.getOrDefault(broker.brokerId(), down());
  }

  @Override
  public CompletableFuture<QuorumStatusResponse> status(Address controller) {
    return status.getOrDefault(controller.port(), down());
  }

  @Override
  public CompletableFuture<MetadataPage> metadata(Address controller, long fromIndex, int maxBytes) {
    return logs.getOrDefault(controller.port(), down())
        .thenApply(log -> new MetadataPage(log.clusterId(), log.term(), log.commitIndex(), log.logStartIndex(),
            log.hearsLeader(),
            log.entries().stream().filter(entry -> fromIndex >= log.logStartIndex() && entry.index() >= fromIndex)
                .toList(),
            null));
  }

  /** Respond to the requests of {@code ottla storage}. A function that throws stands for an unreachable broker. */
  public volatile Function<StorageMessages.StatusRequest, StorageMessages.StatusResponse> storageStatus =
      _ -> new StorageMessages.StatusResponse(StorageMessages.BucketState.NOT_CONFIGURED, List.of(), -1, List.of());
  public volatile Function<StorageMessages.SyncRequest, StorageMessages.SyncResponse> storageSync =
      _ -> new StorageMessages.SyncResponse(List.of());

  @Override
  public CompletableFuture<StorageMessages.StatusResponse> storageStatus(BrokerRegistration broker,
      StorageMessages.StatusRequest request) {
    return CompletableFuture.completedFuture(request).thenApply(storageStatus);
  }

  @Override
  public CompletableFuture<StorageMessages.SyncResponse> storageSync(BrokerRegistration broker,
      StorageMessages.SyncRequest request) {
    return CompletableFuture.completedFuture(request).thenApply(storageSync);
  }

  @Override
  public CompletableFuture<ClientReport> clients(BrokerRegistration broker) {
    return down();
  }
}
