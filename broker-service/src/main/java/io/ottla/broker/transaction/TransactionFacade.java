package io.ottla.broker.transaction;

import io.ottla.broker.records.direct.DirectGateway;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.security.Access;
import io.ottla.broker.security.RequestContext;

/** The entry point of transactions, with ACLs. {@link AtomicWriteFacade} serves atomic writes. Thread-safe. */
public final class TransactionFacade {
  private final TransactionGateway gateway;
  private final DirectGateway direct;
  private final BrokerView view;
  private final Access access;

  /** @param gateway reaches the transaction coordinators, which do not authorize a forwarded request again */
  public TransactionFacade(TransactionGateway gateway, DirectGateway direct, BrokerView view, Access access) {
    this.gateway = gateway;
    this.direct = direct;
    this.view = view;
    this.access = access;
  }

  public AuthorizedTransactions forClient(RequestContext context) {
    return new AuthorizedTransactions(gateway, view, access, context);
  }

  public AuthorizedKafkaTransactions forKafkaClient(RequestContext context) {
    return new AuthorizedKafkaTransactions(gateway, direct, view, access, context);
  }
}
