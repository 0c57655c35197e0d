package io.ottla.common.wire.admin;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ottla.common.security.Caller;
import io.ottla.common.wire.WireJson;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * For whom an administrator's request is made, so that the controller decides again whether they may. Stands in the
 * same JSON as the fields of the request, which is all that older controllers read.
 *
 * @param clients null where there is nothing to decide, and from older brokers
 */
public record AdminClients(@Nullable List<Caller> clients) {
  /** What to send. */
  public Object with(AdminRequest<?> request) {
    return clients == null
        ? request
        : WireJson.mapper().<ObjectNode>valueToTree(request).putPOJO("clients", clients);
  }
}
