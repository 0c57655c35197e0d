package io.ottla.broker.group;

import io.ottla.broker.group.core.GroupDescription;
import io.ottla.broker.security.AccessCheck;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The consumer group operations, which any broker serves by routing each request to the group's coordinator.
 * Thread-safe; methods block.
 */
public interface GroupGateway {
  /**
   * Sends a request to the coordinator. Retriable failures are retried for several seconds.
   *
   * @throws io.ottla.common.error.OttlaException if the coordinator rejects the request
   */
  <A> A call(GroupCall<A> call);

  /**
   * Sends a request to the coordinator asynchronously and without retries, so that the caller can also wait for other
   * events. The future fails with an {@link io.ottla.common.error.OttlaException}. {@link GroupCall.Local} and
   * {@link GroupCall.ListGroups} go to the coordinators on this broker. An empty {@link GroupCall.Deliver}, which ends
   * a poll, is the only request that is retried.
   */
  <A> CompletableFuture<A> begin(GroupCall<A> call);

  /** Returns this broker's epoch, by which coordinators end the polls that it serves once it stops serving clients. */
  long brokerEpoch();

  /**
   * Returns the groups of all coordinators, sorted by name.
   *
   * @throws io.ottla.common.error.OttlaException LEADER_NOT_AVAILABLE if a coordinator stays unavailable for several
   *     seconds
   */
  List<GroupDescription.Summary> groups();

  /**
   * Returns the access check that a consumer's poll runs while it waits, and before and after it reports the records
   * that it delivers to the coordinator.
   *
   * @param topics the topics of the records that the poll is about to deliver
   */
  default AccessCheck pollCheck(String group, List<String> topics) {
    return AccessCheck.NONE;
  }
}
