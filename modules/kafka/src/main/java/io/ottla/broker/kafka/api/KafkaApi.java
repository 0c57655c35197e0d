package io.ottla.broker.kafka.api;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;

/**
 * One API of the Kafka protocol, with the versions that this broker offers. The versions are always explicit, so that
 * an upgrade of the library does not change what clients send.
 *
 * <p>A handler reports errors for single topics, partitions or groups in its response. If a handler throws, the
 * connection responds with the request's own error response.
 *
 * @param pipelined whether the connection may start the next request before this one has completed
 */
public record KafkaApi(ApiKeys key, short minVersion, short maxVersion, boolean pipelined,
    BiFunction<KafkaCall, AbstractRequest, CompletableFuture<? extends AbstractResponse>> handler) {

  /** A set of related APIs. The listener serves the APIs of all beans of this type. */
  public interface Family {
    List<KafkaApi> apis();

    /** Returns the features that ApiVersions currently reports as finalized. */
    default List<Feature> features() {
      return List.of();
    }
  }

  /**
   * A feature that changes which requests clients send. A feature is never lowered or removed once it is reported.
   *
   * @param requires the API versions that clients need for the feature; without one of them, it is not reported
   */
  public record Feature(String name, short level, Map<ApiKeys, Integer> requires) {}

  /** Creates an API whose handler may block. It runs alone, after all earlier requests of its connection. */
  public static <R extends AbstractRequest> KafkaApi blocking(ApiKeys key, int minVersion, int maxVersion,
      Class<R> type, BiFunction<KafkaCall, R, AbstractResponse> handler) {
    return new KafkaApi(key, (short) minVersion, (short) maxVersion, false,
        (call, request) -> CompletableFuture.completedFuture(handler.apply(call, type.cast(request))));
  }

  /**
   * Creates an API whose requests may overlap. The connection calls the handler for one request at a time, in the order
   * of arrival, and sends the responses in the same order.
   */
  public static <R extends AbstractRequest> KafkaApi pipelined(ApiKeys key, int minVersion, int maxVersion,
      Class<R> type, BiFunction<KafkaCall, R, CompletableFuture<? extends AbstractResponse>> handler) {
    return new KafkaApi(key, (short) minVersion, (short) maxVersion, true,
        (call, request) -> handler.apply(call, type.cast(request)));
  }
}
