package io.ottla.broker.queue;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.ottla.broker.queue.core.Acquired;
import io.ottla.broker.queue.core.Checkpoint;
import io.ottla.broker.queue.core.KeyBacklog;
import io.ottla.broker.queue.core.Lease;
import io.ottla.broker.queue.core.ListedRecord;
import io.ottla.broker.queue.core.Message;
import io.ottla.broker.queue.core.PushFailure;
import io.ottla.broker.queue.core.QueueCounts;
import io.ottla.broker.queue.core.RecordAction;
import io.ottla.broker.queue.core.Settlement;
import io.ottla.broker.queue.core.ShareSettlements;
import io.ottla.common.metadata.queue.QueueDefinition;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A request from a broker to a queue's coordinator. If the coordinator is on another broker, the record is sent as
 * JSON, so its names must not change.
 *
 * @param <A> the type of the response
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "call")
@JsonSubTypes({@JsonSubTypes.Type(value = QueueCall.Receive.class, name = "receive"),
    @JsonSubTypes.Type(value = QueueCall.Cancel.class, name = "cancel"),
    @JsonSubTypes.Type(value = QueueCall.Settle.class, name = "settle"),
    @JsonSubTypes.Type(value = QueueCall.Share.class, name = "share"),
    @JsonSubTypes.Type(value = QueueCall.Describe.class, name = "describe"),
    @JsonSubTypes.Type(value = QueueCall.DescribeBacklogs.class, name = "backlogs"),
    @JsonSubTypes.Type(value = QueueCall.Backup.class, name = "backup"),
    @JsonSubTypes.Type(value = QueueCall.Restore.class, name = "restore"),
    @JsonSubTypes.Type(value = QueueCall.ListRecords.class, name = "list"),
    @JsonSubTypes.Type(value = QueueCall.ChangeRecord.class, name = "change"),
    @JsonSubTypes.Type(value = QueueCall.Positions.class, name = "positions"),
    @JsonSubTypes.Type(value = QueueCall.Redrive.class, name = "redrive")})
public sealed interface QueueCall<A> {
  /** The queue as the sender knows it. A coordinator that does not know this revision yet makes the sender retry. */
  record Target(String name, UUID queueId, long revision) {
    public static Target of(QueueDefinition queue) {
      return new Target(queue.name(), queue.queueId(), queue.revision());
    }
  }

  Target queue();

  /**
   * Leases records, and waits for the first one.
   *
   * @param leaseMs the length of the leases, or 0 for the queue's setting
   * @param server the id of the broker that serves the client; the wait ends if that broker is fenced
   * @param abandoned the holders of earlier attempts, whose responses the client has not received
   */
  record Receive(Target queue, long holder, int maxRecords, int maxBytes, int leaseMs, long waitMs, int server,
      List<Long> abandoned) implements QueueCall<Received> {}

  record Received(List<Message> messages) {
    public static final Received NONE = new Received(List.of());
  }

  /** Ends the receive requests of these holders, and returns their records without counting the deliveries. */
  record Cancel(Target queue, List<Long> holders) implements QueueCall<Boolean> {}

  record Settle(Target queue, List<Lease> leases, Settlement how) implements QueueCall<Settled> {}

  /**
   * @param results for each lease, the result of {@link io.ottla.broker.queue.core.QueueState#settle}
   * @param ageWhenDueMs the highest age that a released record will have at its next delivery, or 0 if it is unknown
   */
  record Settled(List<Long> results, @JsonInclude(JsonInclude.Include.NON_DEFAULT) long ageWhenDueMs) {}

  /**
   * Settles records of a share session, and then leases records for it.
   *
   * @param leaseMs the length of new and renewed leases
   * @param acquire null to lease nothing
   */
  record Share(Target queue, int leaseMs, List<ShareSettlements> settlements,
      @Nullable Acquire acquire) implements QueueCall<Shared> {}

  /**
   * Like a {@link Receive} from some of the topic's partitions. {@link Cancel} ends it.
   *
   * @param batchLimit the number of records up to which {@code maxRecords} may be exceeded to complete a stored batch
   */
  record Acquire(long holder, List<Integer> partitions, int maxRecords, int batchLimit, int maxBytes, int minBytes,
      long waitMs,
      int server, List<Long> abandoned) {}

  /**
   * @param applied for each element of the request's settlements, whether it was applied
   * @param ranges the leased originals, which the sender reads from its own logs
   * @param copies the leased redriven copies
   */
  record Shared(List<Boolean> applied, List<Acquired> ranges, List<Message> copies) {
    static final Shared NONE = new Shared(List.of(), List.of(), List.of());

    boolean hasRecords() {
      return !ranges.isEmpty() || !copies.isEmpty();
    }

    Shared withoutRecords() {
      return new Shared(applied, List.of(), List.of());
    }
  }

  record Describe(Target queue) implements QueueCall<Status> {}

  /** Queries the backlog of each partition. */
  record DescribeBacklogs(Target queue) implements QueueCall<Backlogs> {}

  record Backlogs(List<Backlog> partitions) {}

  /**
   * @param start the lowest offset that is not settled
   * @param lag the number of records that remain to be delivered or are leased, or -1 without a response of the leader
   */
  record Backlog(long start, long lag) {}

  /**
   * Queries the lowest offsets that queues still need.
   *
   * @param queue one of the queues, which all belong to the same partition of the queue state topic
   */
  record Positions(Target queue, List<TopicQueues> topics) implements QueueCall<Lowest> {}

  record TopicQueues(UUID topicId, List<Integer> partitions, List<Target> queues) {}

  /** @param topics for each partition of each topic of the request, the lowest committed position of its queues */
  record Lowest(List<List<Position>> topics) {}

  /** @param offset the lowest offset that the named queue needs, or -1 if it is unknown */
  record Position(String queue, long offset) {
    static final Position NONE = new Position("", Long.MAX_VALUE);

    static Position unknown(String queue) {
      return new Position(queue, -1);
    }

    Position min(Position other) {
      return other.offset < offset ? other : this;
    }
  }

  /**
   * @param positions by partition, the lowest offset that is not settled
   * @param unavailable the partitions whose leader did not respond, so that their new records are not counted
   * @param deadLetterError why dead records are not copied to the dead-letter topic, or null
   * @param restoring whether the queue delivers nothing, because its restore is not complete
   * @param throttledUntilMs when a subscription may probe its overloaded receiver, or null if it is not throttled
   * @param held whether the queue delivers nothing, for {@link #HELD_REASON}
   * @param keyBacklogs the keys that stop an ordered queue from reading ahead, or null if there are none
   * @param readError why the queue cannot read a record from tiered storage, or null
   */
  record Status(QueueCounts counts, List<Long> positions, List<Integer> unavailable,
      @Nullable PushFailure lastFailure,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String deadLetterError,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean restoring,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable Long throttledUntilMs,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean held,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable List<KeyBacklog> keyBacklogs,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable String readError) {
    public static final String HELD_REASON = "Records are not delivered, because a quorum recovery found no stored "
        + "progress. If the queue or subscription had been deleted, delete it again. To keep it, seek it.";
  }

  /** @param partition a partition of the topic, or of the {@link io.ottla.broker.queue.core.Copies} */
  record RecordPosition(int partition, long offset) {}

  /**
   * Reads a page of the queue's records in these states.
   *
   * @param partition the only partition to list, or null
   * @param maxReadBytes the page ends after this many bytes have been read from the topic
   */
  record ListRecords(Target queue, List<ListedRecord.State> states, @Nullable Integer partition, RecordPosition from,
      int maxRecords, int maxReadBytes) implements QueueCall<Listed> {}

  /**
   * @param next null for the last page
   * @param unavailable the partitions whose unread records could not be examined
   * @param readBytes the size of the records that were read from the topic
   */
  record Listed(List<ListedRecord> records, @Nullable RecordPosition next, List<Integer> unavailable,
      long readBytes) {}

  /** Cancels a record or makes it due. */
  record ChangeRecord(Target queue, RecordAction action,
      RecordPosition position) implements QueueCall<RecordAction.Response> {}

  /** @param requestId a random number that identifies the retries of this request */
  record Redrive(Target queue, long requestId, int maxRecords) implements QueueCall<Redriven> {}

  /**
   * @param more whether the dead-letter topic has records that the request did not examine
   * @param removed the number of the queue's dead letters that were removed before a redrive examined them
   */
  record Redriven(int redriven, int missing, boolean more, @JsonInclude(JsonInclude.Include.NON_DEFAULT) int removed) {}

  /**
   * Reads a page of the queue's checkpoint.
   *
   * @param from null for the first page
   */
  record Backup(Target queue, Checkpoint.@Nullable Cursor from) implements QueueCall<Checkpoint.Page> {}

  /**
   * Restores a page of a checkpoint, and returns the number of its accepted records.
   *
   * @param requestId a random number that identifies the retries of this request
   */
  record Restore(Target queue, long requestId, Checkpoint checkpoint) implements QueueCall<Integer> {}
}
