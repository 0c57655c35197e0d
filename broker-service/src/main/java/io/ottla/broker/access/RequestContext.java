package io.ottla.broker.access;

import io.ottla.common.access.Clients;
import io.ottla.common.security.Caller;
import java.util.List;
import java.util.function.Supplier;

/**
 * The input of every authorization and quota decision about a request. A protocol adapter creates the context when it has authenticated the client.
 *
 * @param caller the principal, its groups and the client's address
 * @param listener the name of the listener that received the request
 */
public record RequestContext(Caller caller, String listener) {
  /** Runs an operation so that the requests it forwards to other nodes name this caller. Those nodes authorize the operation again. */
  <A> A forwarding(Supplier<A> operation) {
    List<Caller> before = Clients.current();
    Clients.workFor(List.of(caller));
    try {
      return operation.get();
    } finally {
      Clients.workFor(before);
    }
  }
}
