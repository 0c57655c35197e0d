package io.ottla.common.wire.admin;

import io.ottla.common.security.Caller;
import io.ottla.common.wire.WireJson;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * The clients on whose behalf a broker forwards an admin request, so that the controller can authorize the request
 * again. The list is an additional field in the request's JSON object.
 *
 * @param clients null if no authorization is needed
 */
public record AdminClients(@Nullable List<Caller> clients) {
  /** Returns the body to send: the request, with the {@code clients} field added unless it is null. */
  public Object with(AdminRequest<?> request) {
    return clients == null
        ? request
        : WireJson.mapper().<ObjectNode>valueToTree(request).putPOJO("clients", clients);
  }
}
