package io.ottla.broker.group;

import io.ottla.broker.admin.AdminGatewayFactory;
import io.ottla.broker.records.tail.AuthorizedTail;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.security.Access;
import io.ottla.broker.security.RequestContext;
import io.ottla.common.security.Caller;
import java.util.List;
import java.util.function.BooleanSupplier;

/** The entry point of consumer groups, with ACLs and quotas. Thread-safe. */
public final class GroupFacade {
  private final GroupGatewayFactory gateways;
  private final AdminGatewayFactory adminGateways;
  private final BrokerView view;
  private final Access access;

  public GroupFacade(GroupGatewayFactory gateways, AdminGatewayFactory adminGateways, BrokerView view, Access access) {
    this.gateways = gateways;
    this.adminGateways = adminGateways;
    this.view = view;
    this.access = access;
  }

  public GroupGateway forClient(RequestContext context) {
    return authorized(context, () -> !context.transport().isClientGone());
  }

  public AuthorizedKafkaGroups forKafkaClient(RequestContext context) {
    return new AuthorizedKafkaGroups(localCoordinators(context), access, context);
  }

  public AuthorizedShareGroups forShareClient(RequestContext context) {
    return new AuthorizedShareGroups(localCoordinators(context), access, context);
  }

  private LocalCoordinators localCoordinators(RequestContext context) {
    List<Caller> callers = List.of(context.caller());
    return new LocalCoordinators(view, gateways.groups(callers, () -> true), adminGateways.admin(callers),
        context::requireConnected);
  }

  /** Returns the operations of a group's live tail. */
  GroupGateway forTail(AuthorizedTail tail) {
    // No newer request of the client can race with the tail's own commits, so they also apply after it disconnects.
    return authorized(tail.context(), () -> true);
  }

  /** Removes a tail's own member from its group, even if the client is gone or has lost its permissions. */
  void removeTailMember(String group, String member) {
    gateways.forBroker().call(new GroupCall.DeleteMember(group, member));
  }

  private GroupGateway authorized(RequestContext context, BooleanSupplier connected) {
    return new AuthorizedGroups(gateways.groups(List.of(context.caller()), connected), access, context);
  }
}
