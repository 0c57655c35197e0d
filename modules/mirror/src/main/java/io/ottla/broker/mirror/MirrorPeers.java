package io.ottla.broker.mirror;

import io.ottla.broker.mirror.core.Acceptance;
import io.ottla.broker.mirror.core.BrokerStatus;
import io.ottla.broker.mirror.core.Obstacle;
import io.ottla.broker.mirror.core.SwitchReport;
import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.security.Caller;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The port to the mirrors on a broker. The requests are sent as JSON, so their names must not change. */
public interface MirrorPeers {
  String STATUS_PATH = "/replica/v1/mirrors/status";
  String PROMOTE_PATH = "/replica/v1/mirrors/promote";
  String SKIP_PATH = "/replica/v1/mirrors/skip";

  record StatusRequest(String mirror) {}

  /** Lets a partition's leader skip to an offset. Only a leader that has reported an empty end gets this request. */
  record SkipRequest(String mirror, UUID topicId, int partition, long offset) {}

  /**
   * @param topics null for all mirror topics
   * @param accept the patterns of an {@link Acceptance}; null from a broker of 0.4.0, which expects no report
   * @param caller the client, which the controller authorizes again
   */
  record PromoteRequest(String mirror, @Nullable List<String> topics, long timeoutMs, boolean dryRun,
      boolean acceptMissingTombstones, @Nullable List<String> accept, Caller caller) {
    Acceptance acceptance() {
      Acceptance named = new Acceptance(Objects.requireNonNullElse(accept, List.of()));
      return acceptMissingTombstones ? named.withAll(Obstacle.Kind.TOMBSTONES) : named;
    }
  }

  /** @param report null from a broker of 0.4.0, which returns its obstacles as an error */
  record PromoteResponse(@Nullable SwitchReport report) {}

  /** The future fails after a few seconds without a response. */
  CompletableFuture<BrokerStatus> status(BrokerRegistration broker, StatusRequest request);

  /** Ignores any failure. The caller repeats the request until the partition's status shows its effect. */
  void skip(BrokerRegistration broker, SkipRequest request);

  /** Blocks until the broker has responded, and throws its error. Throws INDETERMINATE if there is no response. */
  PromoteResponse promote(BrokerRegistration broker, PromoteRequest request);
}
