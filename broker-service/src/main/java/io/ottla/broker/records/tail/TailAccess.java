package io.ottla.broker.records.tail;

import io.ottla.broker.group.GroupGateway;
import io.ottla.broker.records.RecordGateway;
import io.ottla.broker.records.fetch.TopicReadCommand;
import java.util.concurrent.CompletableFuture;

/** The operations of one tail, with the ACLs, quota and limits of its user. It outlives the request that opened it. */
public interface TailAccess {
  RecordGateway records();

  GroupGateway groups();

  /**
   * Checks that the client may still read the tail's topics and group. Thread-safe; does not block.
   *
   * @throws io.ottla.common.error.OttlaException AUTHENTICATION_FAILED or NOT_AUTHORIZED
   */
  void check();

  /** Like {@link RecordGateway#awaitRecords}, but not shortened for access checks, which {@link Tails} runs. */
  CompletableFuture<Object> awaitRecords(TopicReadCommand command, long maxWaitMs);

  /** Charges the bytes written since the last call to the user's quota, and returns the milliseconds to pause. */
  long charge();

  /** Returns how many bytes the tail may write between two calls of {@link #charge}. */
  long burstBytes();

  /** Removes the tail's own member from its group, even if the client is gone or has lost its permissions. */
  void leave(String group, String member);

  /** Releases the tail's share of the connection limits. */
  void close();
}
