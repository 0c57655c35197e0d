package io.ottla.controller.http.inbound;

import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.Endpoint;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.process.NodeThreads;
import io.ottla.common.wire.admin.ElectLeadersRequest;
import io.ottla.common.wire.admin.ElectLeadersResponse;
import io.ottla.common.wire.broker.ReportLogsRequest;
import io.ottla.common.wire.replica.LogEndsRequest;
import io.ottla.controller.control.LogSurvey;
import io.ottla.controller.runtime.Controller;
import io.ottla.controller.runtime.ControllerStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Queries the brokers for the ends of their logs, and then lets the controller hold unclean elections. */
public final class UncleanElector {
  private static final Logger LOG = LoggerFactory.getLogger(UncleanElector.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  /** A fenced broker cannot be elected, and its machine is often gone, so the election waits less for it. */
  private static final Duration FENCED_TIMEOUT = Duration.ofSeconds(2);
  private static final long INTERVAL_MS = 200;

  private final ControllerHost host;
  /** The epochs of the fenced brokers that have just timed out. Kafka's clients request one election per partition. */
  private final Set<Long> silent = ConcurrentHashMap.newKeySet();
  private volatile boolean running;
  private long idleAtIndex = -1;
  private long dueMs = Long.MIN_VALUE;

  public UncleanElector(ControllerHost host) {
    this.host = host;
  }

  /** Handles an operator's request. Blocks. */
  ElectLeadersResponse elect(Controller controller, ElectLeadersRequest request, Consumer<MetadataImage> check)
      throws InterruptedException {
    MetadataImage image = ControllerRoutes.await(controller.read());
    if (request.topic() == null) {
      return ControllerRoutes.await(controller.administer(request, check));
    }
    LogSurvey survey = survey(controller, image, image.topic(request.topic()).stream().toList(), !request.force());
    return ControllerRoutes.await(controller.elect(request, survey, check));
  }

  /** Starts the elections that topic settings allow. Must be called on the Raft thread, and does not block. */
  public void follow(Controller controller, ControllerStatus status, long nowMs) {
    MetadataImage image = status.image();
    if (!status.active() || image.index() == idleAtIndex || running || nowMs < dueMs) {
      return;
    }
    dueMs = nowMs + INTERVAL_MS;
    List<TopicImage> topics = LogSurvey.dueTopics(image);
    if (topics.isEmpty()) {
      idleAtIndex = image.index();
    } else {
      running = true;
      NodeThreads.start("unclean-election", () -> electAutomatically(controller, image, topics));
    }
  }

  private void electAutomatically(Controller controller, MetadataImage image, List<TopicImage> topics) {
    try {
      controller.electAutomatically(survey(controller, image, topics, true)).join();
    } catch (CompletionException e) {
      LOG.debug("event=unclean_election_deferred reason=\"{}\"", e.getMessage());
    } finally {
      running = false;
    }
  }

  private LogSurvey survey(Controller controller, MetadataImage image, List<TopicImage> topics,
      boolean includeInactive) {
    LogEndsRequest request = new LogEndsRequest(controller.identity().clusterId(),
        topics.stream().map(TopicImage::id).collect(Collectors.toSet()));
    List<CompletableFuture<Optional<ReportLogsRequest>>> pending = topics.stream()
        .flatMap(topic -> topic.partitions().stream()).filter(state -> !state.hasLeader())
        .flatMap(state -> state.replicas().stream()).distinct().flatMap(id -> image.broker(id).stream())
        .filter(broker -> broker.active() || (includeInactive && !silent.contains(broker.brokerEpoch())))
        .map(broker -> query(broker, request)).toList();
    return new LogSurvey(image, pending.stream().flatMap(response -> response.join().stream()).toList());
  }

  /** A broker with a missing or invalid address counts as one that does not respond. */
  private CompletableFuture<Optional<ReportLogsRequest>> query(BrokerRegistration broker, LogEndsRequest request) {
    Duration timeout = broker.fenced() ? FENCED_TIMEOUT : TIMEOUT;
    return CompletableFuture.completedFuture(broker.endpoint(Endpoint.INTERNAL))
        .thenCompose(address -> host.logEnds(address.orElseThrow(), request, TIMEOUT))
        .orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS).exceptionally(failure -> {
          if (failure instanceof TimeoutException && broker.fenced() && silent.add(broker.brokerEpoch())) {
            CompletableFuture.delayedExecutor(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .execute(() -> silent.remove(broker.brokerEpoch()));
          }
          return Optional.empty();
        });
  }
}
