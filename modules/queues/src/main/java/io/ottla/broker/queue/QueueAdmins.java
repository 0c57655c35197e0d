package io.ottla.broker.queue;

import io.ottla.broker.admin.AdminFacade;
import io.ottla.broker.records.RecordFacade;
import io.ottla.broker.security.RequestContext;

/** Creates the {@link QueueAdmin} of each request. Thread-safe. */
public final class QueueAdmins {
  private final QueueFacade queues;
  private final AdminFacade admin;
  private final RecordFacade records;
  private final QueueAdmin.Shared shared;

  public QueueAdmins(QueueFacade queues, AdminFacade admin, RecordFacade records, QueueAdmin.Shared shared) {
    this.queues = queues;
    this.admin = admin;
    this.records = records;
    this.shared = shared;
  }

  public QueueAdmin forClient(RequestContext context) {
    return new QueueAdmin(queues.forClient(context), admin.forClient(context), records.forClient(context), shared);
  }
}
