package io.ottla.broker.queue;

import io.ottla.broker.queue.core.Acquired;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.BrokerRegistration;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;

/** The result of a {@link ShareRequest}. */
public sealed interface ShareResult {
  /** The request was not executed. The consumer must open a new session. */
  enum SessionError implements ShareResult {
    NOT_FOUND,
    INVALID_EPOCH,
    LIMIT_REACHED
  }

  /**
   * @param leaseMs the shortest lease of the session's queues
   * @param fetchErrors the partitions that the consumer cannot fetch from this broker
   * @param acknowledgementErrors the partitions whose acknowledgements are not known to be durable. LEASE_LOST means
   *     that none was applied, and INTERNAL means that the outcome can no longer be determined.
   * @param leaders the leaders of the partitions that have a NOT_LEADER error, if they are known
   */
  record Executed(int leaseMs, SequencedMap<TopicIdPartition, Delivery> deliveries,
      Map<TopicIdPartition, OttlaException> fetchErrors, Map<TopicIdPartition, OttlaException> acknowledgementErrors,
      Map<TopicIdPartition, Leader> leaders) implements ShareResult {}

  /** @param batches whole batches in offset order, which can also have records that are not in the ranges */
  record Delivery(ByteBuffer batches, List<Acquired> ranges) {}

  record Leader(BrokerRegistration broker, int epoch) {}
}
