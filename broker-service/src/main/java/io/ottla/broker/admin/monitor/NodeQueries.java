package io.ottla.broker.admin.monitor;

import io.ottla.broker.catalog.MetadataSource.MetadataPage;
import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.wire.QuorumMessages.QuorumStatusResponse;
import io.ottla.common.wire.replica.UsageMessages.UsageRequest;
import io.ottla.common.wire.replica.UsageMessages.UsageResponse;
import java.util.concurrent.CompletableFuture;

/**
 * The port for queries to individual nodes. Methods do not block. A future fails if the node is unreachable, rejects
 * the request, or runs a version without the endpoint. Implementations are thread-safe.
 */
public interface NodeQueries {
  /** The address of a controller's internal listener. */
  record Address(String host, int port) {}

  CompletableFuture<UsageResponse> usage(BrokerRegistration broker, UsageRequest request);

  CompletableFuture<QuorumStatusResponse> status(Address controller);

  /** Fetches committed entries without waiting for new ones. */
  CompletableFuture<MetadataPage> metadata(Address controller, long fromIndex, int maxBytes);
}
