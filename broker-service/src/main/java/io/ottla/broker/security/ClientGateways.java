package io.ottla.broker.security;

import io.ottla.broker.gateway.GatewayFactory;
import io.ottla.broker.gateway.GroupGateway;
import io.ottla.broker.gateway.LocalCoordinators;
import io.ottla.broker.gateway.RecordGateway;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.security.Caller;
import java.util.List;

/**
 * The entry point of the application layer. A protocol adapter authenticates a client, gets a {@link RequestContext}
 * from {@link Admission}, and calls the gateways of this class, which enforce ACLs and quotas for that context.
 * Thread-safe.
 */
public final class ClientGateways {
  private final Access access;
  private final BrokerView view;
  private final GatewayFactory gateways;
  private final AutoTopicCreation autoTopicCreation = new AutoTopicCreation();

  public ClientGateways(Access access, BrokerView view, GatewayFactory gateways) {
    this.access = access;
    this.view = view;
    this.gateways = gateways;
  }

  public RecordGateway records(RequestContext context) {
    return new AuthorizedRecords(gateways.records(List.of(context.caller())), access, context,
        topic -> autoCreate(context, topic));
  }

  private boolean autoCreate(RequestContext context, String topic) {
    boolean applies = autoTopicCreation.appliesTo(view.image(), topic);
    if (applies) {
      autoTopicCreation.create(admin(context), topic);
    }
    return applies;
  }

  public AutoTopicCreation autoTopicCreation() {
    return autoTopicCreation;
  }

  /** Returns the operations on the partitions that this broker leads, for clients that find the leaders themselves. */
  public AuthorizedPartitions partitions(RequestContext context) {
    return new AuthorizedPartitions(gateways.direct(), access, context);
  }

  public GroupGateway groups(RequestContext context) {
    return new AuthorizedGroups(gateways.groups(List.of(context.caller()), () -> !context.transport().isClientGone()),
        access, context);
  }

  public AuthorizedKafkaGroups kafkaGroups(RequestContext context) {
    List<Caller> callers = List.of(context.caller());
    return new AuthorizedKafkaGroups(new LocalCoordinators(view,
        gateways.groups(callers, () -> true), gateways.admin(callers), context.transport()::isClientGone), access,
        context);
  }

  public AuthorizedAdmin admin(RequestContext context) {
    return new AuthorizedAdmin(gateways.admin(List.of(context.caller())), view, access, context);
  }
}
