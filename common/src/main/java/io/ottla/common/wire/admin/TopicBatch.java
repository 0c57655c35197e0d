package io.ottla.common.wire.admin;

import io.ottla.common.security.Caller;
import io.ottla.common.wire.WireJson;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Requests of one {@link AdminCall} that the controller commits as one entry. The response is the array of their
 * responses, or the first rejection, in which case nothing has changed.
 *
 * @param clients see {@link AdminClients}
 */
public record TopicBatch(List<JsonNode> items, @Nullable List<Caller> clients) {
  public static final List<AdminCall> CALLS =
      List.of(AdminCall.CREATE_TOPIC, AdminCall.DELETE_TOPIC, AdminCall.ALTER_TOPIC_CONFIGS);
  /** The controller decides all items before it sends the next Raft heartbeat. */
  public static final int MAX_ITEMS = 32;

  public TopicBatch {
    items = List.copyOf(items);
    if (items.isEmpty() || items.size() > MAX_ITEMS) {
      throw new IllegalArgumentException("a batch must have 1 to " + MAX_ITEMS + " items");
    }
  }

  public static TopicBatch of(List<AdminRequest<?>> requests, @Nullable List<Caller> clients) {
    return new TopicBatch(requests.stream().<JsonNode>map(WireJson.mapper()::valueToTree).toList(), clients);
  }

  public static String path(AdminCall call) {
    return call.path() + "/batch";
  }
}
