package io.ottla.broker.access;

import io.ottla.broker.gateway.AdminGateway;
import io.ottla.broker.gateway.GroupGateway;
import io.ottla.broker.gateway.RecordGateway;
import io.ottla.broker.runtime.BrokerView;

/**
 * The operations that protocol adapters call. Each gateway is bound to one {@link RequestContext} and authorizes every
 * operation for it. Thread-safe.
 */
public final class ClientGateways {
  private final Access access;
  private final BrokerView view;
  private final RecordGateway records;
  private final GroupGateway groups;
  private final AdminGateway admin;

  /** Wraps gateways that perform no checks of their own. */
  public ClientGateways(Access access, BrokerView view, RecordGateway records, GroupGateway groups,
      AdminGateway admin) {
    this.access = access;
    this.view = view;
    this.records = records;
    this.groups = groups;
    this.admin = admin;
  }

  /** Returns the metadata with only the topics that the caller may describe. */
  public BrokerView view(RequestContext context) {
    return new AuthorizedView(view, access, context);
  }

  /** Returns the produce and fetch operations. */
  public RecordGateway records(RequestContext context) {
    return new AuthorizedRecords(records, access, context);
  }

  /** Returns the consumer group operations. */
  public GroupGateway groups(RequestContext context) {
    return new AuthorizedGroups(groups, access, context);
  }

  /** Returns the operations that change metadata. */
  public AdminGateway admin(RequestContext context) {
    return new AuthorizedAdmin(admin, access, context);
  }
}
