package io.ottla.common.http;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.fault.CallFaults;
import io.ottla.common.fault.ClockFault;
import io.ottla.common.fault.NodeFaults;
import io.ottla.common.fault.StorageFaults;
import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The {@code /faults/v1/...} endpoints of the internal server, with which tests read and set a node's injected faults.
 * The routes exist only on a node that was started with {@code faults.enabled}; other nodes treat them like any unknown
 * path.
 */
public final class FaultEndpoints {
  /** GET returns the current faults. */
  public static final String STATUS = "/faults/v1/status";
  /** POST with a {@link StorageFaults} body replaces the storage faults. */
  public static final String STORAGE = "/faults/v1/storage";
  /** POST with a {@link Calls} body replaces all network fault rules. */
  public static final String CALLS = "/faults/v1/calls";
  /** POST with a {@link ClockFault} body sets the clock skew. */
  public static final String CLOCK = "/faults/v1/clock";
  private static final int MAX_BYTES = 64 * 1024;

  private FaultEndpoints() {
  }

  /** The response body of all fault endpoints: the node's current faults. */
  public record Status(StorageFaults storage, List<CallFaults> calls, ClockFault clock) {}

  /** The request body with the complete list of network fault rules. */
  public record Calls(List<CallFaults> rules) {}

  /** Creates the node's {@link NodeFaults} and, if fault injection is enabled, adds the routes. */
  public static NodeFaults install(boolean enabled, InternalServer server) {
    NodeFaults faults = NodeFaults.of(enabled);
    if (faults.isEnabled()) {
      server.route("GET", STATUS, (in, out) -> InternalExchange.reply(out, status(faults)))
          .route("POST", STORAGE, (in, out) -> {
            faults.storage(body(in, StorageFaults.class));
            InternalExchange.reply(out, status(faults));
          }).route("POST", CALLS, (in, out) -> {
            faults.calls(rules(body(in, Calls.class).rules()));
            InternalExchange.reply(out, status(faults));
          }).route("POST", CLOCK, (in, out) -> {
            faults.clock(body(in, ClockFault.class));
            InternalExchange.reply(out, status(faults));
          });
    }
    return faults;
  }

  private static Status status(NodeFaults faults) {
    return new Status(faults.storage(), faults.calls(), faults.clock());
  }

  /** Parses the body. A value that the record's constructor rejects is reported as a malformed body. */
  private static <T> T body(HttpServletRequest request, Class<T> type) throws IOException {
    return InternalExchange.json(request, MAX_BYTES, type);
  }

  private static List<CallFaults> rules(@Nullable List<CallFaults> given) {
    if (given == null) {
      throw new OttlaException(ErrorCode.INVALID_REQUEST, "rules are missing; send {\"rules\": []} to remove all "
          + "rules");
    }
    return given;
  }
}
