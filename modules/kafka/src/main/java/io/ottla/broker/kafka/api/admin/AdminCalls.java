package io.ottla.broker.kafka.api.admin;

import io.ottla.broker.admin.AdminBatch;
import io.ottla.broker.admin.AdminFacade;
import io.ottla.broker.admin.AuthorizedAdmin;
import io.ottla.broker.admin.AutoTopicCreation;
import io.ottla.broker.admission.SharedPermits;
import io.ottla.broker.kafka.api.KafkaApi;
import io.ottla.broker.kafka.api.KafkaCall;
import io.ottla.broker.kafka.api.KafkaErrors;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.security.Caller;
import io.ottla.common.time.MonotonicClock;
import io.ottla.common.wire.admin.TopicBatch;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.jspecify.annotations.Nullable;

/**
 * Runs the items of admin requests, such as the topics of a CreateTopics request. Each item succeeds or fails
 * independently. A bulkhead limits the requests in flight, so that they never occupy all of this broker's connections
 * to the controller. Thread-safe.
 */
public final class AdminCalls {
  static final int ITEMS_PER_REQUEST = 8;
  private static final int ITEMS_PER_BROKER = 16;
  /** Enough for one batch in flight and a full one that waits. */
  private static final int BULK_ITEMS = 2 * TopicBatch.MAX_ITEMS;
  static final int NO_TIMEOUT = 0;
  /** The estimated heap size of one item's result, including an error message. */
  private static final int RESULT_BYTES = 512;
  /** The estimated heap size of the virtual thread of a waiting item. */
  private static final long THREAD_BYTES = 4_096;
  private static final int MAX_REQUEST_BYTES_FOR_MESSAGE = 16 * 1024;

  private final AdminFacade adminFacade;
  private final MonotonicClock clock;
  private final SharedPermits permits = new SharedPermits(ITEMS_PER_BROKER);

  /** Handles a request with the caller's access to the cluster. */
  interface Handler<R extends AbstractRequest> {
    AbstractResponse handle(KafkaCall call, AuthorizedAdmin cluster, R request);
  }

  public AdminCalls(AdminFacade adminFacade, MonotonicClock clock) {
    this.adminFacade = adminFacade;
    this.clock = clock;
  }

  /** Creates an API whose handler can fail the whole request by throwing an {@link OttlaException}. */
  <R extends AbstractRequest> KafkaApi api(ApiKeys key, int minVersion, int maxVersion, Class<R> type,
      Handler<R> handler) {
    return blocking(key, minVersion, maxVersion, type, (call, request) -> handler.handle(call, cluster(call), request));
  }

  /**
   * Like {@link #api}, but the items of a request form an {@link AdminBatch}. The handler must run them with
   * {@link #eachOfBulk}, and may not see its own changes. The response is sent after all brokers have applied them.
   *
   * @param timeoutMs returns the request's timeout, after which no further change is attempted
   */
  <R extends AbstractRequest> KafkaApi bulkApi(ApiKeys key, int minVersion, int maxVersion, Class<R> type,
      ToIntFunction<R> timeoutMs, Handler<R> handler) {
    return blocking(key, minVersion, maxVersion, type, (call, request) -> {
      AdminFacade.Bulk bulk =
          adminFacade.forBulkRequest(call.context(), new ItemGate(call, permits, clock, timeoutMs.applyAsInt(request)));
      bulk.cluster().requireCurrent();
      AbstractResponse response = handler.handle(call, bulk.cluster(), request);
      return !bulk.batch().isPending() ? response : one(call.context().caller(), () -> {
        bulk.batch().awaitApplied();
        return response;
      });
    });
  }

  private static <R extends AbstractRequest> KafkaApi blocking(ApiKeys key, int minVersion, int maxVersion,
      Class<R> type, BiFunction<KafkaCall, R, AbstractResponse> handler) {
    return KafkaApi.blocking(key, minVersion, maxVersion, type, (call, request) -> {
      try {
        return handler.apply(call, request);
      } catch (OttlaException e) {
        // Some error responses repeat the message for each item, so its size would multiply with the request's.
        boolean small = call.context().transport().requestBytes() <= MAX_REQUEST_BYTES_FOR_MESSAGE;
        return request.getErrorResponse(Errors.forCode(clusterError(e)).exception(small ? message(e) : null));
      }
    });
  }

  AutoTopicCreation autoTopicCreation() {
    return adminFacade.autoTopicCreation();
  }

  /** Runs an action that sends one request to the controller. */
  <R> R one(Caller caller, Supplier<R> action) {
    return one(caller, NO_TIMEOUT, action);
  }

  /** @param timeoutMs the request's timeout, after which the action is not started; zero or less for none */
  <R> R one(Caller caller, int timeoutMs, Supplier<R> action) {
    long startMs = clock.millis();
    permits.acquire(caller);
    try {
      if (timeoutMs > 0 && clock.millis() - startMs > timeoutMs) {
        throw ErrorCode.REQUEST_TIMED_OUT.exception(timeoutMessage(timeoutMs));
      }
      return action.get();
    } finally {
      permits.release(caller);
    }
  }

  static String timeoutMessage(int timeoutMs) {
    return "The change was not attempted because the request's timeout of " + timeoutMs
        + " ms had passed. Retry the request, or raise its timeout.";
  }

  /** Returns the caller's access to the cluster, once this broker's topics and ACLs are recent enough to use. */
  AuthorizedAdmin cluster(KafkaCall call) {
    AuthorizedAdmin cluster = adminFacade.forClient(call.context());
    cluster.requireCurrent();
    return cluster;
  }

  /**
   * Runs the action for the items concurrently, and returns one result for each distinct key, in request order. As in
   * Kafka, a key that occurs more than once fails. The remaining items fail without an attempt once the client has
   * disconnected or no controller is reachable.
   */
  <T, R> List<R> each(KafkaCall call, Collection<T> items, Function<T, ?> key, Function<T, R> action,
      BiFunction<T, OttlaException, R> failed) {
    return each(call, NO_TIMEOUT, items, key, action, failed);
  }

  /** @param timeoutMs the request's timeout, after which no further item is started; zero or less for none */
  <T, R> List<R> each(KafkaCall call, int timeoutMs, Collection<T> items, Function<T, ?> key, Function<T, R> action,
      BiFunction<T, OttlaException, R> failed) {
    ItemGate gate = new ItemGate(call, permits, clock, timeoutMs);
    return concurrently(call, ITEMS_PER_REQUEST, items, key, item -> gate.run(() -> action.apply(item)), failed);
  }

  /** Like {@link #each}, in the handler of a {@link #bulkApi}, whose batch limits the requests to the controller. */
  <T, R> List<R> eachOfBulk(KafkaCall call, Collection<T> items, Function<T, ?> key, Function<T, R> action,
      BiFunction<T, OttlaException, R> failed) {
    // An item can wait for the latest metadata before it reaches the batch.
    AtomicReference<@Nullable OttlaException> unavailable = new AtomicReference<>();
    return concurrently(call, BULK_ITEMS, items, key, item -> {
      OttlaException earlier = unavailable.get();
      return earlier == null ? action.apply(item) : failed.apply(item, earlier);
    }, (item, failure) -> {
      if (failure.code() == ErrorCode.CONTROLLER_NOT_AVAILABLE) {
        unavailable.set(failure);
      }
      return failed.apply(item, failure);
    });
  }

  private static <T, R> List<R> concurrently(KafkaCall call, int threads, Collection<T> items, Function<T, ?> key,
      Function<T, R> action, BiFunction<T, OttlaException, R> failed) {
    // A small request stays uncharged, so that an operator can act while the memory budget is exhausted.
    int chargedThreads = Math.max(0, Math.min(threads, items.size()) - ITEMS_PER_BROKER);
    ResponseMemory.charge(call, (long) items.size() * RESULT_BYTES + chargedThreads * THREAD_BYTES);
    Collection<List<T>> byKey =
        items.stream().collect(Collectors.groupingBy(key, LinkedHashMap::new, Collectors.toList())).values();
    return byKey.stream().gather(Gatherers.<List<T>, R>mapConcurrent(threads, same -> {
      try {
        if (same.size() > 1) {
          throw ErrorCode.INVALID_REQUEST.exception("The request contains this item " + same.size() + " times.");
        }
        return action.apply(same.getFirst());
      } catch (OttlaException e) {
        return failed.apply(same.getFirst(), e);
      }
    })).toList();
  }

  /** Groups per-partition items by topic, as responses do, and keeps their order. */
  static <T, P, R> List<R> byTopic(Collection<T> items, Function<T, String> topic, Function<T, P> partition,
      BiFunction<String, List<P>, R> group) {
    Map<String, List<P>> groups = new LinkedHashMap<>();
    items.forEach(item -> groups.computeIfAbsent(topic.apply(item), _ -> new ArrayList<>()).add(partition.apply(item)));
    return groups.entrySet().stream().map(entry -> group.apply(entry.getKey(), entry.getValue())).toList();
  }

  /** Returns the error code for a failed operation on a topic. */
  static short topicError(OttlaException failure) {
    return KafkaErrors.of(failure.code(), Errors.TOPIC_AUTHORIZATION_FAILED).code();
  }

  /** Returns the error code for a failed operation on a group. */
  static short groupError(OttlaException failure) {
    return KafkaErrors.of(failure.code(), Errors.GROUP_AUTHORIZATION_FAILED).code();
  }

  /** Returns the error code for a failed operation on the cluster. */
  static short clusterError(OttlaException failure) {
    return KafkaErrors.of(failure.code(), Errors.CLUSTER_AUTHORIZATION_FAILED).code();
  }

  /** Returns the failure's message. It can quote the client's input, so it is truncated to fit a protocol string. */
  static String message(OttlaException failure) {
    String message = failure.getMessage();
    return message.length() <= 1_000 ? message : message.substring(0, 1_000) + "…";
  }

  static Uuid toKafka(UUID id) {
    return new Uuid(id.getMostSignificantBits(), id.getLeastSignificantBits());
  }

  static UUID fromKafka(Uuid id) {
    return new UUID(id.getMostSignificantBits(), id.getLeastSignificantBits());
  }
}
