package io.ottla.broker.http.outbound;

import io.github.resilience4j.circuitbreaker.CircuitBreaker;
import io.github.resilience4j.retry.Retry;
import io.ottla.broker.http.outbound.ActiveController.Address;
import io.ottla.broker.http.outbound.ControllerResilience.NoActiveController;
import io.ottla.broker.lifecycle.ControllerCalls;
import io.ottla.common.config.Listener;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.fault.NodeFaults;
import io.ottla.common.http.NodeCredentials;
import io.ottla.common.http.PeerClient;
import io.ottla.common.http.PeerException;
import io.ottla.common.http.PeerResponse;
import io.ottla.common.http.RecoveryFence;
import io.ottla.common.security.Caller;
import io.ottla.common.time.MonotonicClock;
import io.ottla.common.wire.ErrorReply;
import io.ottla.common.wire.LeaderAddress;
import io.ottla.common.wire.QuorumMessages.QuorumStatusResponse;
import io.ottla.common.wire.admin.AdminCall;
import io.ottla.common.wire.admin.AdminClients;
import io.ottla.common.wire.admin.AdminRequest;
import io.ottla.common.wire.admin.AdminResponse;
import io.ottla.common.wire.admin.AlterClusterConfigsRequest;
import io.ottla.common.wire.admin.AlterQueueRequest;
import io.ottla.common.wire.admin.AlterResourceConfigsRequest;
import io.ottla.common.wire.admin.AlterSecurityRequest;
import io.ottla.common.wire.admin.AlterTopicConfigsRequest;
import io.ottla.common.wire.admin.AlterTopicSchemaRequest;
import io.ottla.common.wire.admin.BalanceRequest;
import io.ottla.common.wire.admin.CreateOffsetsTopicRequest;
import io.ottla.common.wire.admin.CreatePartitionsRequest;
import io.ottla.common.wire.admin.CreateTopicRequest;
import io.ottla.common.wire.admin.CreateTransactionTopicRequest;
import io.ottla.common.wire.admin.DecommissionBrokerRequest;
import io.ottla.common.wire.admin.DeleteSubjectRequest;
import io.ottla.common.wire.admin.DeleteTopicRequest;
import io.ottla.common.wire.admin.ElectLeadersRequest;
import io.ottla.common.wire.admin.EndSessionsRequest;
import io.ottla.common.wire.admin.MirrorRequest;
import io.ottla.common.wire.admin.RaiseReplicationFactorRequest;
import io.ottla.common.wire.admin.ReassignPartitionsRequest;
import io.ottla.common.wire.admin.RegistryRequest;
import io.ottla.common.wire.admin.RemoteRequest;
import io.ottla.common.wire.admin.TopicBatch;
import io.ottla.common.wire.admin.UnregisterBrokerRequest;
import io.ottla.common.wire.admin.UpdateFeaturesRequest;
import io.ottla.common.wire.broker.AllocateProducerIdsRequest;
import io.ottla.common.wire.broker.AllocateProducerIdsResponse;
import io.ottla.common.wire.broker.AlterPartitionsRequest;
import io.ottla.common.wire.broker.AlterPartitionsResponse;
import io.ottla.common.wire.broker.HeartbeatRequest;
import io.ottla.common.wire.broker.HeartbeatResponse;
import io.ottla.common.wire.broker.RegisterBrokerRequest;
import io.ottla.common.wire.broker.RegisterBrokerResponse;
import io.ottla.common.wire.broker.ReportLogsRequest;
import io.ottla.common.wire.broker.ReportLogsResponse;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import reactor.netty.resources.LoopResources;

/**
 * An HTTP client for the active controller, with leader discovery, retries and a circuit breaker per controller.
 *
 * <p>The client finds the active controller by following the leader hints in responses and by trying each controller.
 * The circuit breakers stop repeated requests to an unresponsive controller, and each attempt has a timeout. Idempotent
 * requests are retried until the request's overall timeout. Other requests, such as deleting a topic or creating one
 * without a preassigned id, are retried only while no controller can have received them.
 *
 * <p>After the active controller has died, its successor is elected within tens of milliseconds. One of the waiting
 * requests polls the controllers with short pauses. The other requests, including those that are waiting for a stalled
 * controller, resume as soon as the new active controller is known.
 *
 * <p>This class is thread-safe. Its methods block.
 */
public final class ControllerClient implements ControllerCalls, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ControllerClient.class);
  private static final String STATUS_PATH = "/raft/v1/status";
  private static final Duration REPORT_TIMEOUT = Duration.ofSeconds(15);
  private static final int CONNECTIONS = 32;
  private static final Duration ADMIN_TIMEOUT = Duration.ofSeconds(15);
  /** Short, because the browser keeps its session cookie until the response arrives. */
  private static final Duration SIGN_OUT_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration REGISTER_TIMEOUT = Duration.ofSeconds(5);
  /**
   * Only one request at a time polls for a new active controller. The other requests check at this interval whether
   * that request has given up, so that one of them can take over.
   */
  private static final long MAY_SEARCH_CHECK_MS = 100;

  private record Controller(Address address, PeerClient client, CircuitBreaker breaker) {}

  private final List<Address> bootstrap;
  private final Duration attemptTimeout;
  private final MonotonicClock clock;
  private final ControllerResilience resilience;
  private final LoopResources loops;
  private final NodeFaults faults;
  private final NodeCredentials credentials;
  private final RecoveryFence fence;
  private final Map<Address, Controller> controllers = new ConcurrentHashMap<>();
  /** The reason for the last failed attempt at each controller, unless a later attempt has succeeded. */
  private final Map<Address, String> lastFailures = new ConcurrentHashMap<>();
  private final ActiveController active;
  private volatile boolean closed;

  /**
   * @param bootstrap the addresses of the controllers' INTERNAL listeners
   * @param sessionMs the broker session timeout; the base timeout of an attempt is a third of it, clamped to 100 to
   *     1,000 ms, so that one dead controller cannot consume the whole session
   * @param active the cached address of the active controller, shared with other components that learn the address
   */
  public ControllerClient(List<Listener> bootstrap, int sessionMs, MonotonicClock clock, ActiveController active,
      NodeFaults faults, NodeCredentials credentials, RecoveryFence fence, ControllerResilience resilience) {
    this.fence = fence;
    this.credentials = credentials;
    this.faults = faults;
    this.active = active;
    this.bootstrap = bootstrap.stream().map(one -> new Address(one.host(), one.port())).toList();
    this.attemptTimeout = Duration.ofMillis(Math.max(100, Math.min(1_000, sessionMs / 3)));
    this.clock = clock;
    this.resilience = resilience;
    this.loops = PeerClient.loops("controller", 1);
  }

  @Override
  public RegisterBrokerResponse register(RegisterBrokerRequest request) {
    return callNamingFailures(
        new Call<>("/cluster/v1/brokers/register", request, RegisterBrokerResponse.class, REGISTER_TIMEOUT,
            attemptTimeout.multipliedBy(2), true));
  }

  @Override
  public HeartbeatResponse heartbeat(HeartbeatRequest request) {
    HeartbeatResponse response =
        callNamingFailures(new Call<>("/cluster/v1/brokers/heartbeat", request, HeartbeatResponse.class,
            attemptTimeout, attemptTimeout.dividedBy(2), true));
    active.termSeen(response.term());
    return response;
  }

  @Override
  public AlterPartitionsResponse alterPartitions(AlterPartitionsRequest request) {
    // Not retried here, because the partition leader must know when the outcome of an attempt is unknown.
    return call(new Call<>("/cluster/v1/partitions/alter", request, AlterPartitionsResponse.class,
        attemptTimeout.multipliedBy(2), attemptTimeout, false));
  }

  @Override
  @SuppressWarnings("unchecked") // AdminCall has the response type that the request declares
  public <R extends AdminResponse> R administer(AdminRequest<R> request, @Nullable List<Caller> clients) {
    AdminCall call = AdminCall.of(request);
    boolean idempotent = isIdempotent(request);
    return call(new Call<>(call.path(), new AdminClients(clients).with(request), (Class<R>) call.response(),
        request instanceof EndSessionsRequest ? SIGN_OUT_TIMEOUT : ADMIN_TIMEOUT,
        idempotent ? attemptTimeout : ADMIN_TIMEOUT, idempotent));
  }

  @Override
  public List<AdminResponse> administerAll(List<AdminRequest<?>> requests, @Nullable List<Caller> clients) {
    AdminCall call = AdminCall.of(requests.getFirst());
    boolean idempotent = requests.stream().allMatch(ControllerClient::isIdempotent);
    return List.of((AdminResponse[]) call(new Call<>(TopicBatch.path(call), TopicBatch.of(requests, clients),
        call.response().arrayType(), ADMIN_TIMEOUT, idempotent ? REGISTER_TIMEOUT : ADMIN_TIMEOUT, idempotent)));
  }

  /** Returns whether a retry after a lost response has no further effect and gets an equivalent response. */
  private static boolean isIdempotent(AdminRequest<?> request) {
    return switch (request) {
      // The controller recognizes a retried creation by the topic id.
      case CreateTopicRequest create -> create.topicId() != null || create.validateOnly();
      case CreatePartitionsRequest create -> create.validateOnly(); // a retry fails once the partitions exist
      // Every unclean election must be reported, and the response to a retry would omit those of the first attempt.
      case ElectLeadersRequest elect -> elect.type() == ElectLeadersRequest.Type.PREFERRED;
      case ReassignPartitionsRequest reassign ->
          // a cancellation is not idempotent
          reassign.targets().stream().allMatch(target -> target.replicas() != null);
      // @formatter:off
      case AlterTopicConfigsRequest _, AlterClusterConfigsRequest _, CreateOffsetsTopicRequest _,
          CreateTransactionTopicRequest _, AlterResourceConfigsRequest _,
          DecommissionBrokerRequest _, AlterSecurityRequest _, AlterTopicSchemaRequest _, AlterQueueRequest _ ->
          true;
      // @formatter:on
      case EndSessionsRequest _,RaiseReplicationFactorRequest _ -> true;
      case DeleteSubjectRequest _ -> false; // a retry fails, or deletes the next latest version
      case RegistryRequest<?> _,RemoteRequest<?> _ -> true;
      case MirrorRequest.Alter alter -> alter.action() != MirrorRequest.Alter.Action.DELETE;
      case MirrorRequest _ -> true;
      case UpdateFeaturesRequest _ -> false; // may take long, because it waits for unresponsive controllers
      case BalanceRequest _ -> false; // may take long, because it plans for every partition
      case DeleteTopicRequest _,UnregisterBrokerRequest _ -> false;
    };
  }

  @Override
  public AllocateProducerIdsResponse allocateProducerIds(AllocateProducerIdsRequest request) {
    // A lost response wastes one block of producer ids, which are plentiful.
    return call(new Call<>("/cluster/v1/producer-ids", request, AllocateProducerIdsResponse.class, REGISTER_TIMEOUT,
        attemptTimeout, true));
  }

  /** Reports this broker's logs during a quorum recovery. */
  public ReportLogsResponse reportLogs(ReportLogsRequest request) {
    return call(
        new Call<>(ReportLogsRequest.PATH, request, ReportLogsResponse.class, REPORT_TIMEOUT, REGISTER_TIMEOUT, true));
  }

  /**
   * Exchanges recovery epochs with every configured controller that responds within the timeout of one attempt. A
   * broker that missed a recovery could otherwise register with old voters that form a majority.
   */
  public void exchangeRecoveryEpochs() {
    bootstrap.stream().map(address -> controller(address).client().get(STATUS_PATH, attemptTimeout)).toList()
        .forEach(response -> response.handle((_, _) -> true).join());
  }

  /** Returns the active controller's view of the quorum. */
  public QuorumStatusResponse quorumStatus() {
    return call(
        new Call<>(STATUS_PATH, null, QuorumStatusResponse.class, REGISTER_TIMEOUT, attemptTimeout, true));
  }

  /**
   * A request to the active controller, with its timeouts.
   *
   * @param request the body of a POST request, or null for a GET request
   * @param limit the overall timeout, including retries
   * @param attempt the timeout of one attempt
   * @param idempotent whether the request may be retried after its response was lost
   */
  private record Call<T>(String path, @Nullable Object request, Class<T> type, Duration limit, Duration attempt,
      boolean idempotent) {}

  /** The state of one request across its attempts. */
  private static final class Progress {
    private final long deadlineMs;
    private boolean uncertain;
    private boolean attemptsExhausted;

    Progress(long deadlineMs) {
      this.deadlineMs = deadlineMs;
    }
  }

  /** Adds the controllers' addresses and errors to a failure. Only for failures that are logged and reach no client. */
  private <T> T callNamingFailures(Call<T> call) {
    try {
      return call(call);
    } catch (OttlaException e) {
      if (e.code() != ErrorCode.CONTROLLER_NOT_AVAILABLE && e.code() != ErrorCode.INDETERMINATE) {
        throw e;
      }
      throw new OttlaException(e.code(), e.getMessage() + lastFailures.entrySet().stream()
          .map(one -> "; " + one.getKey().host() + ":" + one.getKey().port() + ": " + one.getValue()).sorted()
          .collect(Collectors.joining()));
    }
  }

  private <T> T call(Call<T> call) {
    Retry.AsyncContext<T> retry = resilience.newRequest();
    Progress progress = new Progress(clock.millis() + call.limit().toMillis());
    try {
      T value = callWithRetries(call, progress, retry);
      retry.onComplete();
      return value;
    } catch (OttlaException e) {
      if (!progress.attemptsExhausted) { // otherwise the retry context has already counted the failure
        retry.onError(e);
      }
      throw e;
    }
  }

  private <T> T callWithRetries(Call<T> call, Progress progress, Retry.AsyncContext<T> retry) {
    boolean searching = false;
    boolean shouldSend = true;
    long backoffMs = 0;
    try {
      for (int round = 1; !closed; round++) {
        CompletableFuture<Void> controllerChange = active.nextChange();
        if (shouldSend) {
          T value = round(call, progress, round);
          if (value != null) {
            return value;
          }
          backoffMs = retry.onError(new NoActiveController());
          progress.attemptsExhausted = backoffMs < 0;
        }
        long leftMs = progress.deadlineMs - clock.millis();
        if (leftMs <= 0 || progress.attemptsExhausted) {
          break;
        }
        searching = searching || active.trySearch();
        shouldSend =
            await(controllerChange, Math.min(searching ? backoffMs : MAY_SEARCH_CHECK_MS, leftMs)) || searching;
      }
    } finally {
      if (searching) {
        active.endSearch();
      }
    }
    throw progress.uncertain
        ? new OttlaException(ErrorCode.INDETERMINATE,
            "no controller responded within " + call.limit().toMillis() + " ms")
        : new OttlaException(ErrorCode.CONTROLLER_NOT_AVAILABLE, "no active controller could be reached");
  }

  /** Tries each controller at most once, following leader hints. Returns the first successful response, or null. */
  private <T> @Nullable T round(Call<T> call, Progress progress, int round) {
    Deque<Address> next = candidates(round);
    Set<Address> tried = new HashSet<>();
    while (!next.isEmpty()) {
      Address address = next.removeFirst();
      if (!tried.add(address)) {
        continue;
      }
      Attempt<T> attempt = attempt(call, controller(address), progress);
      if (attempt.value() != null) {
        return attempt.value();
      }
      progress.uncertain |= attempt.uncertain();
      if (attempt.uncertain() && !call.idempotent()) {
        throw new OttlaException(ErrorCode.INDETERMINATE, "the controller's response was lost: " + attempt.reason());
      }
      Address hint = attempt.hint();
      if (hint != null) {
        next.addFirst(hint);
      }
    }
    return null;
  }

  /** Returns the active controller, if known, then all configured controllers, rotated by one per retry round. */
  private Deque<Address> candidates(int round) {
    Deque<Address> all = new ArrayDeque<>();
    Address known = active.address();
    if (known != null) {
      all.add(known);
    }
    for (int i = 0; i < bootstrap.size(); i++) {
      all.add(bootstrap.get((i + round - 1) % bootstrap.size()));
    }
    return all;
  }

  /**
   * The result of one attempt.
   *
   * @param value the response, or null if the attempt failed
   * @param uncertain whether the controller may have executed the request although the attempt failed
   * @param hint the controller that is reported to be active, or null
   */
  private record Attempt<T>(@Nullable T value, boolean uncertain, @Nullable Address hint, String reason) {
    static <T> Attempt<T> failed(String reason) {
      return new Attempt<>(null, false, null, reason);
    }

    static <T> Attempt<T> uncertain(String reason) {
      return new Attempt<>(null, true, null, reason);
    }
  }

  private <T> Attempt<T> attempt(Call<T> call, Controller controller, Progress progress) {
    long left = progress.deadlineMs - clock.millis();
    if (left <= 0) {
      return Attempt.failed("the request timed out");
    }
    if (!controller.breaker().tryAcquirePermission()) {
      return Attempt.failed(controller.client().address() + " failed recently, and its circuit breaker is open");
    }
    long startNanos = System.nanoTime();
    try {
      Duration limit = Duration.ofMillis(Math.min(left, call.attempt().toMillis()));
      PeerResponse response = exchange(call, controller, limit);
      if (response == null) {
        controller.breaker().releasePermission();
        return new Attempt<>(null, true, active.address(), "another controller became active");
      }
      controller.breaker().onSuccess(System.nanoTime() - startNanos, TimeUnit.NANOSECONDS);
      lastFailures.remove(controller.address());
      return recorded(controller, interpret(call, controller, response, progress));
    } catch (PeerException e) {
      if (e.wasRefused()) {
        // The circuit breaker ignores a refused connection: it fails fast, and the controller may be back at any
        // moment.
        controller.breaker().releasePermission();
      } else {
        controller.breaker().onError(System.nanoTime() - startNanos, TimeUnit.NANOSECONDS, e);
      }
      active.failed(controller.address());
      return recorded(controller, new Attempt<>(null, e.mayHaveBeenSent(), null, String.valueOf(e.getMessage())));
    } catch (InterruptedException e) {
      controller.breaker().releasePermission();
      Thread.currentThread().interrupt();
      throw new OttlaException(ErrorCode.INDETERMINATE, "interrupted while waiting for the controller");
    }
  }

  private <T> Attempt<T> recorded(Controller controller, Attempt<T> attempt) {
    if (attempt.value() == null) {
      lastFailures.put(controller.address(), attempt.reason());
    }
    return attempt;
  }

  /**
   * Sends the request and waits for the response. Returns null if the request is idempotent and another controller is
   * discovered to be active before the response arrives.
   */
  private @Nullable PeerResponse exchange(Call<?> call, Controller controller, Duration limit)
      throws PeerException, InterruptedException {
    long changes = active.changes();
    Object body = call.request();
    CompletableFuture<PeerResponse> pendingResponse = body == null
        ? controller.client().get(call.path(), limit)
        : controller.client().postJson(call.path(), body, limit);
    while (call.idempotent()) {
      CompletableFuture<Void> controllerChange = active.nextChange();
      boolean elsewhere = active.changes() != changes && active.isElsewhere(controller.address());
      if (elsewhere && !pendingResponse.isDone()) {
        pendingResponse.cancel(false);
        return null;
      }
      awaitEither(pendingResponse, controllerChange);
      if (pendingResponse.isDone()) {
        break;
      }
    }
    return PeerClient.await(pendingResponse);
  }

  private static void awaitEither(CompletableFuture<?> pendingResponse, CompletableFuture<?> controllerChange)
      throws InterruptedException {
    try {
      CompletableFuture.anyOf(pendingResponse, controllerChange).get();
    } catch (ExecutionException e) {
      LOG.trace("event=controller_call_failed", e); // the caller gets the failure from the response future
    }
  }

  private <T> Attempt<T> interpret(Call<T> call, Controller controller, PeerResponse response, Progress progress) {
    if (response.ok()) {
      try {
        T value = response.json(call.type());
        if (value instanceof QuorumStatusResponse status && !status.active()) {
          return notActive(controller, status.leader()); // every controller serves its status
        }
        active.onResponse(controller.address());
        return new Attempt<>(value, false, null, "");
      } catch (IOException e) {
        return Attempt.uncertain("cannot parse the response: " + e.getMessage());
      }
    }
    ErrorReply error = response.error();
    if (error.code() == ErrorCode.NOT_CONTROLLER) {
      return notActive(controller, error.leader());
    }
    if (error.code() == ErrorCode.LEADER_NOT_AVAILABLE || error.code() == ErrorCode.CONTROLLER_NOT_AVAILABLE) {
      active.failed(controller.address());
      return Attempt.failed(error.message());
    }
    if (error.code() == ErrorCode.INDETERMINATE && call.idempotent()) {
      return Attempt.uncertain(error.message());
    }
    active.onResponse(controller.address());
    if (error.code() == ErrorCode.BUSY && progress.uncertain) {
      // the controller did not check whether an earlier attempt had taken effect
      return Attempt.failed(error.message());
    }
    if (error.code() == ErrorCode.STALE_TOPIC_ID && progress.uncertain) {
      throw new OttlaException(ErrorCode.INDETERMINATE,
          "the controller's response was lost, and a topic has since been deleted; this request may have created that "
              + "topic");
    }
    if (error.code() == ErrorCode.NOT_AUTHORIZED && progress.uncertain) {
      throw new OttlaException(ErrorCode.INDETERMINATE,
          "the controller's response was lost, and the retry was not authorized; this request itself may have removed "
              + "the permission");
    }
    if (call.request() instanceof TopicBatch && progress.uncertain) {
      throw new OttlaException(ErrorCode.INDETERMINATE,
          "the controller's response was lost, and the retry of the batch was rejected: " + error.message());
    }
    throw new OttlaException(error.code(), error.message());
  }

  private <T> Attempt<T> notActive(Controller controller, @Nullable LeaderAddress leader) {
    active.failed(controller.address());
    active.onLeaderHint(leader);
    return new Attempt<>(null, false, leader == null ? null : new Address(leader.host(), leader.port()),
        "not the active controller");
  }

  private Controller controller(Address address) {
    return controllers.computeIfAbsent(address,
        at -> new Controller(at,
            new PeerClient("controller", at.host(), at.port(), CONNECTIONS, loops, faults, credentials).fencedBy(fence),
            resilience.breaker(at.host(), at.port())));
  }

  /** Waits for an active controller to be discovered. Returns whether that happened before the timeout. */
  private static boolean await(CompletableFuture<Void> controllerChange, long millis) {
    try {
      controllerChange.get(millis, TimeUnit.MILLISECONDS);
      return true;
    } catch (TimeoutException e) {
      return false;
    } catch (ExecutionException e) {
      throw new IllegalStateException("the controller discovery future must never fail", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new OttlaException(ErrorCode.INDETERMINATE, "interrupted while waiting for a controller");
    }
  }

  @Override
  public void close() {
    closed = true;
    LOG.debug("event=controller_client_closed");
    controllers.values().forEach(one -> one.client().close());
    loops.dispose();
  }
}
