package io.ottla.broker.admin;

import io.ottla.common.wire.admin.AdminRequest;
import io.ottla.common.wire.admin.AdminResponse;
import java.util.List;
import java.util.Optional;

/** Sends admin requests from any broker to the active controller. It performs no authorization. */
public interface AdminGateway {
  /**
   * Blocks until the change is committed and every unfenced broker has applied it, so that a client that creates a
   * topic can describe it on any broker.
   *
   * @throws io.ottla.common.error.OttlaException with the controller's code, or INDETERMINATE if the response was lost
   */
  <R extends AdminResponse> R administer(AdminRequest<R> request);

  /** Like {@link #administer}, but may return before the brokers have applied the change; see {@link AdminBatch}. */
  default <R extends AdminResponse> R commit(AdminRequest<R> request) {
    return administer(request);
  }

  /**
   * Like {@link #commit}, for the items of a {@link io.ottla.common.wire.admin.TopicBatch}.
   *
   * @return empty if nothing has changed, and each item must be sent alone to get its own result
   */
  default Optional<List<AdminResponse>> commitAll(List<AdminRequest<?>> requests) {
    return Optional.empty();
  }

  /** Blocks until every unfenced broker has applied the changes that {@link #commit} has made up to this index. */
  default void awaitApplied(long metadataIndex) {
  }
}
