package io.ottla.broker.admin;

import io.ottla.common.wire.admin.AdminRequest;
import io.ottla.common.wire.admin.AdminResponse;

/** Sends admin requests from any broker to the active controller. It performs no authorization. */
public interface AdminGateway {
  /**
   * Blocks until the change is committed and every unfenced broker has applied it, so that a client that creates a
   * topic can describe it on any broker.
   *
   * @throws io.ottla.common.error.OttlaException with the controller's code, or INDETERMINATE if the response was lost
   */
  <R extends AdminResponse> R administer(AdminRequest<R> request);
}
