package io.ottla.broker.lifecycle;

import io.ottla.common.security.Caller;
import io.ottla.common.wire.admin.AdminRequest;
import io.ottla.common.wire.admin.AdminResponse;
import io.ottla.common.wire.broker.AllocateProducerIdsRequest;
import io.ottla.common.wire.broker.AllocateProducerIdsResponse;
import io.ottla.common.wire.broker.AlterPartitionsRequest;
import io.ottla.common.wire.broker.AlterPartitionsResponse;
import io.ottla.common.wire.broker.HeartbeatRequest;
import io.ottla.common.wire.broker.HeartbeatResponse;
import io.ottla.common.wire.broker.RegisterBrokerRequest;
import io.ottla.common.wire.broker.RegisterBrokerResponse;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A blocking client for the active controller. Callers must run on a dedicated or virtual thread.
 *
 * <p>A failure is thrown as an {@link io.ottla.common.error.OttlaException} with the controller's error code, with
 * CONTROLLER_NOT_AVAILABLE if the request certainly had no effect, or with INDETERMINATE if the response was lost.
 */
public interface ControllerCalls {
  /** Registers this broker. Idempotent for the same process incarnation. */
  RegisterBrokerResponse register(RegisterBrokerRequest request);

  /** Sends a heartbeat, which also carries the broker's requests to stay fenced or to shut down. */
  HeartbeatResponse heartbeat(HeartbeatRequest request);

  /** Proposes ISR changes. */
  AlterPartitionsResponse alterPartitions(AlterPartitionsRequest request);

  /**
   * Forwards an administrative request, and returns when the change is committed.
   *
   * @param clients the callers that the controller must authorize, or null if there are none
   */
  <R extends AdminResponse> R administer(AdminRequest<R> request, @Nullable List<Caller> clients);

  /** Like {@link #administer}, for the items of a {@link io.ottla.common.wire.admin.TopicBatch}. */
  List<AdminResponse> administerAll(List<AdminRequest<?>> requests, @Nullable List<Caller> clients);

  /** Allocates a new block of producer ids on each call, and returns once the allocation is committed. */
  AllocateProducerIdsResponse allocateProducerIds(AllocateProducerIdsRequest request);
}
