package io.ottla.broker.gateway;

import io.ottla.common.wire.AdminRequest;
import io.ottla.common.wire.AdminResponse;

/** Administration through any broker: requests go to the active controller. */
public interface AdminGateway {
  /**
   * Returns when the change is committed and every broker in service has applied it, so that a client that creates and
   * then describes sees its topic. Blocks; callers run on virtual threads. Failures are
   * {@link io.ottla.common.error.OttlaException}s with the controller's code; INDETERMINATE when the answer was lost.
   */
  <R extends AdminResponse> R administer(AdminRequest<R> request);
}
