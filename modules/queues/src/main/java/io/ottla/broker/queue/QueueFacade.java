package io.ottla.broker.queue;

import io.ottla.broker.admin.AdminFacade;
import io.ottla.broker.coordinator.CoordinatorRouter;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.security.Access;
import io.ottla.broker.security.RequestContext;
import io.ottla.common.random.RandomSource;
import io.ottla.common.security.Caller;
import io.ottla.common.time.MonotonicClock;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** The entry point of queues and subscriptions, with ACLs and quotas. Thread-safe. */
public final class QueueFacade {
  private final Function<List<Caller>, ClusterQueueGateway> gateways;
  private final AdminFacade admin;
  private final Access access;

  /**
   * @param routers returns a router that forwards requests on behalf of the given callers
   * @param pollsEnded returns whether this broker is about to stop, which ends all waits
   */
  public QueueFacade(Function<List<Caller>, CoordinatorRouter<QueueCalls>> routers, BrokerView view,
      BooleanSupplier pollsEnded, MonotonicClock clock, RandomSource random, AdminFacade admin, Access access) {
    this.gateways = routers.andThen(router -> new ClusterQueueGateway(view, router, pollsEnded, clock, random));
    this.admin = admin;
    this.access = access;
  }

  public AuthorizedQueues forClient(RequestContext context) {
    return new AuthorizedQueues(gateways.apply(List.of(context.caller())), admin.forClient(context), access, context,
        null);
  }
}
