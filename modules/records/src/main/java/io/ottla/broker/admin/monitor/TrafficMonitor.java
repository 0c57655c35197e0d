package io.ottla.broker.admin.monitor;

import io.ottla.broker.metrics.TrafficRecorder;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.security.Access;
import io.ottla.broker.security.RequestContext;
import io.ottla.broker.stats.TrafficHistory;
import io.ottla.broker.stats.TrafficSum;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.ResourceType;
import io.ottla.common.wire.replica.TrafficReport;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Scatter-gather of the brokers' traffic histories. Thread-safe; methods block for less than a second. */
public final class TrafficMonitor {
  private final Access access;
  private final BrokerView view;
  private final TrafficRecorder local;
  private final NodeQueries nodes;

  public TrafficMonitor(Access access, BrokerView view, TrafficRecorder local, NodeQueries nodes) {
    this.access = access;
    this.view = view;
    this.local = local;
    this.nodes = nodes;
  }

  /**
   * Adds up the traffic of the last hour.
   *
   * @param brokerId the broker, or null for all brokers
   * @param topic the topic, or null for all topics other than the internal ones
   */
  public TrafficSum sum(RequestContext context, @Nullable Integer brokerId, @Nullable String topic) {
    access.requireOnCluster(context, AclOperation.DESCRIBE);
    MetadataImage image = view.image();
    UUID topicId = topic == null ? null : topicId(context, image, topic);
    Collection<BrokerRegistration> brokers = brokerId == null ? image.brokers().values()
        : List.of(image.broker(brokerId)
            .orElseThrow(() -> ErrorCode.NOT_FOUND.exception("Broker " + brokerId + " cannot be found.")));
    long endMs = local.endMs();
    Map<Integer, CompletableFuture<Optional<TrafficReport>>> pending = new TreeMap<>();
    brokers.forEach(broker -> pending.put(broker.brokerId(), query(broker, endMs, topicId)));
    List<TrafficReport> reports = new ArrayList<>();
    List<Integer> missing = new ArrayList<>();
    pending.forEach((id, response) -> response.join().filter(report -> report.steps().size() == TrafficHistory.STEPS)
        .ifPresentOrElse(reports::add, () -> missing.add(id)));
    return TrafficSum.of(endMs, reports, missing);
  }

  private UUID topicId(RequestContext context, MetadataImage image, String topic) {
    access.require(context, AclOperation.DESCRIBE, ResourceType.TOPIC, topic);
    return image.topic(topic).orElseThrow(() -> ErrorCode.UNKNOWN_TOPIC.exception("Topic " + topic + " not found."))
        .id();
  }

  private CompletableFuture<Optional<TrafficReport>> query(BrokerRegistration broker, long endMs,
      @Nullable UUID topicId) {
    return broker.brokerId() == view.brokerId()
        ? CompletableFuture.completedFuture(Optional.of(local.report(endMs, topicId)))
        : Responses.within(broker.fenced() ? UsageCollector.FENCED_WAIT_MS : Responses.WAIT_MS,
            nodes.traffic(broker, endMs, topicId));
  }
}
