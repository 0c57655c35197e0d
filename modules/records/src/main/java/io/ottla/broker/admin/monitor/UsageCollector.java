package io.ottla.broker.admin.monitor;

import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.wire.replica.UsageMessages.Detail;
import io.ottla.common.wire.replica.UsageMessages.UsageRequest;
import io.ottla.common.wire.replica.UsageMessages.UsageResponse;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Scatter-gather of usage reports, with one concurrent request per broker. */
final class UsageCollector {
  /** A fenced broker is usually down, and must not slow down every response for as long as it is. */
  static final long FENCED_WAIT_MS = 250;

  private UsageCollector() {
  }

  /** Returns the reports that arrive in time, by broker id. */
  static Map<Integer, UsageResponse> collect(NodeQueries nodes, String clusterId, Stream<BrokerRegistration> brokers,
      Detail detail, @Nullable Set<UUID> topicIds) {
    return collect(nodes, brokers, id -> new UsageRequest(clusterId, id, detail, topicIds));
  }

  static Map<Integer, UsageResponse> collect(NodeQueries nodes, Stream<BrokerRegistration> brokers,
      IntFunction<UsageRequest> request) {
    Map<Integer, CompletableFuture<Optional<UsageResponse>>> pending = new HashMap<>();
    brokers.forEach(broker -> pending.put(broker.brokerId(),
        Responses.within(broker.fenced() ? FENCED_WAIT_MS : Responses.WAIT_MS,
            nodes.usage(broker, request.apply(broker.brokerId())))));
    Map<Integer, UsageResponse> reports = new HashMap<>();
    pending.forEach((id, response) -> response.join().ifPresent(report -> reports.put(id, report)));
    return reports;
  }
}
