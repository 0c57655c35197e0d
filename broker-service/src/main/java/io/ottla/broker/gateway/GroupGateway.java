package io.ottla.broker.gateway;

import io.ottla.broker.coordinator.GroupCall;
import io.ottla.broker.group.GroupDescription;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Consumer groups through any broker: calls go to the group's coordinator, wherever that is. Any thread that may block.
 */
public interface GroupGateway {
  /**
   * Calls the coordinator, and repeats what may be repeated until one serves, for some seconds.
   *
   * @throws io.ottla.common.error.OttlaException with the coordinator's refusal
   */
  <A> A call(GroupCall<A> call);

  /**
   * Calls the coordinator once, for callers that have more to wait for. Fails with an
   * {@link io.ottla.common.error.OttlaException}.
   */
  <A> CompletableFuture<A> begin(GroupCall<A> call);

  /** The epoch of this broker, with which its polls end. */
  long brokerEpoch();

  /**
   * All groups by name, from every coordinator.
   *
   * @throws io.ottla.common.error.OttlaException LEADER_NOT_AVAILABLE when one cannot be asked for some seconds
   */
  List<GroupDescription.Summary> groups();

  /**
   * Returns the check that a poll runs while it waits, and before and after it records a delivery.
   *
   * @param topics the topics of the records that the poll is about to deliver
   */
  default AccessCheck pollCheck(String group, List<String> topics) {
    return AccessCheck.NONE;
  }
}
