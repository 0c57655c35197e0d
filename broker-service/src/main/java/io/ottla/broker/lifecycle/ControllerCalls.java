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
 * Calls to the active controller, whichever node that is. They block; callers run on threads of their own or on virtual
 * ones. Failures are {@link io.ottla.common.error.OttlaException}s: the controller's own refusal,
 * CONTROLLER_NOT_AVAILABLE when certainly nothing was done, or INDETERMINATE when the answer was lost.
 */
public interface ControllerCalls {
  /** Registers this process. Idempotent per incarnation. */
  RegisterBrokerResponse register(RegisterBrokerRequest request);

  /** Says that this process lives, and what it wants. */
  HeartbeatResponse heartbeat(HeartbeatRequest request);

  /** Proposes ISR changes. */
  AlterPartitionsResponse alterPartitions(AlterPartitionsRequest request);

  /**
   * Forwards an administrative request, and returns when the change is committed.
   *
   * @param clients the callers that the controller must authorize, or null if there are none
   */
  <R extends AdminResponse> R administer(AdminRequest<R> request, @Nullable List<Caller> clients);

  /** Gets a block of producer ids, committed when this returns. Asked again, it gets another. */
  AllocateProducerIdsResponse allocateProducerIds(AllocateProducerIdsRequest request);
}
