package io.ottla.broker.http.api.records.produce;

import io.ottla.broker.http.api.PathParameters;
import io.ottla.broker.http.api.QueryParameters;
import io.ottla.broker.records.produce.Acks;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.config.NodeConfig.HttpLimits;
import io.ottla.common.error.ErrorCode;
import jakarta.servlet.http.HttpServletRequest;
import org.jspecify.annotations.Nullable;

/**
 * The query parameters that all produce endpoints under {@code /topics} share.
 *
 * @param async whether a successful request returns 204 without results
 * @param textKeys whether a JSON string that is a key is stored without its quotes, or null to follow the topic
 */
public record ProduceParameters(boolean async, Acks acks, int timeoutMs, @Nullable Boolean textKeys) {
  public static ProduceParameters of(HttpServletRequest request, HttpLimits limits) {
    boolean async = QueryParameters.flag(request, "async", false);
    return new ProduceParameters(async, async ? Acks.NONE : acks(QueryParameters.text(request, "acks")),
        QueryParameters.number(request, "timeout", limits.produceTimeoutMs(), 1, limits.produceTimeoutMs()),
        QueryParameters.text(request, "text_keys") == null ? null : QueryParameters.flag(request, "text_keys", false));
  }

  /** Parses the partition in the path, and rejects it if the topic exists and has no such partition. */
  static int partition(BrokerView cluster, String topic, String partition) {
    int number = PathParameters.partition(partition);
    cluster.image().topic(topic).ifPresent(known -> {
      if (known.partition(number).isEmpty()) {
        throw PathParameters.unknownPartition(partition);
      }
    });
    return number;
  }

  private static Acks acks(@Nullable String text) {
    return switch (text) {
      case null -> Acks.ALL;
      case "all", "-1" -> Acks.ALL;
      case "1" -> Acks.LEADER;
      case "0" -> Acks.NONE;
      default -> throw ErrorCode.INVALID_QUERY_PARAMETER.exception("Query parameter 'acks' must be all, 1 or 0.");
    };
  }
}
