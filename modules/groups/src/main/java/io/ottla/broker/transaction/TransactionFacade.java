package io.ottla.broker.transaction;

import io.ottla.broker.admin.AdminFacade;
import io.ottla.broker.group.GroupFacade;
import io.ottla.broker.records.direct.DirectGateway;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.security.Access;
import io.ottla.broker.security.RequestContext;

/** The entry point of transactions and atomic writes, with ACLs and quotas. Thread-safe. */
public final class TransactionFacade {
  private final TransactionGateway gateway;
  private final AtomicWriteGateway writes;
  private final DirectGateway direct;
  private final AdminFacade admin;
  private final GroupFacade groups;
  private final BrokerView view;
  private final Access access;

  /** @param gateway reaches the transaction coordinators, which do not authorize a forwarded request again */
  public TransactionFacade(TransactionGateway gateway, AtomicWriteGateway writes, DirectGateway direct,
      AdminFacade admin, GroupFacade groups, BrokerView view, Access access) {
    this.gateway = gateway;
    this.writes = writes;
    this.direct = direct;
    this.admin = admin;
    this.groups = groups;
    this.view = view;
    this.access = access;
  }

  public AuthorizedTransactions forClient(RequestContext context) {
    return new AuthorizedTransactions(gateway, view, access, context);
  }

  public AuthorizedKafkaTransactions forKafkaClient(RequestContext context) {
    return new AuthorizedKafkaTransactions(gateway, direct, view, access, context);
  }

  public AuthorizedAtomicWrites forAtomicWrites(RequestContext context) {
    return new AuthorizedAtomicWrites(writes, admin, groups.forClient(context), access, context);
  }
}
