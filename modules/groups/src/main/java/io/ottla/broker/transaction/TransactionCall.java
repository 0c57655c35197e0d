package io.ottla.broker.transaction;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.ottla.broker.coordinator.core.Participants;
import io.ottla.broker.coordinator.core.Producer;
import io.ottla.broker.coordinator.core.RequestOrigin;
import io.ottla.broker.coordinator.core.TransactionalIds;
import io.ottla.broker.transaction.core.AtomicWrite;
import io.ottla.broker.transaction.core.CommitPause;
import io.ottla.broker.transaction.core.TransactionDescription;
import io.ottla.broker.transaction.core.WriteStart;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A request to a transaction coordinator. If the coordinator is on another broker, the record is sent as JSON, so its
 * names must not change. Every request but {@link Abort} can be repeated.
 *
 * @param <A> the type of the response
 */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "call")
@JsonSubTypes({@JsonSubTypes.Type(value = TransactionCall.Init.class, name = "init"),
    @JsonSubTypes.Type(value = TransactionCall.Join.class, name = "join"),
    @JsonSubTypes.Type(value = TransactionCall.End.class, name = "end"),
    @JsonSubTypes.Type(value = TransactionCall.BeginWrite.class, name = "begin-write"),
    @JsonSubTypes.Type(value = TransactionCall.EndWrite.class, name = "end-write"),
    @JsonSubTypes.Type(value = TransactionCall.Abort.class, name = "abort"),
    @JsonSubTypes.Type(value = TransactionCall.Describe.class, name = "describe"),
    @JsonSubTypes.Type(value = TransactionCall.ListAll.class, name = "list"),
    @JsonSubTypes.Type(value = TransactionCall.FindCommits.class, name = "find-commits"),
    @JsonSubTypes.Type(value = TransactionCall.PauseCommits.class, name = "pause-commits"),
    @JsonSubTypes.Type(value = TransactionCall.ResumeCommits.class, name = "resume-commits")})
public sealed interface TransactionCall<A> {
  /** Returns the transactional id, which determines the coordinator. */
  String id();

  /**
   * Fences the id's earlier producers, aborts their transaction, and returns the new producer.
   *
   * @param user the authenticated user to charge for the id's memory, or an empty string
   * @param expected the caller's current producer, or null for a new instance
   */
  record Init(String id, String user, int timeoutMs,
      @Nullable Producer expected) implements TransactionCall<Producer> {}

  /**
   * Returns the serial number of the producer's ongoing transaction, which has these participants.
   *
   * @param add whether to add the missing participants, and to start a transaction if none is ongoing. Otherwise the
   *     request only verifies them.
   */
  record Join(String id, Producer producer, Participants participants, boolean add) implements TransactionCall<Long> {}

  /**
   * Commits or aborts, and returns the producer for the next transaction as soon as the decision is committed.
   *
   * @param newEpoch whether the end raises the epoch, as in KIP-890
   */
  record End(String id, Producer producer, boolean commit, boolean newEpoch) implements TransactionCall<Producer> {}

  /** A Kafka client's {@link Join} or {@link End} with its connection. It never leaves the broker that received it. */
  record FromClient<A>(TransactionCall<A> request, RequestOrigin origin) implements TransactionCall<A> {
    @Override
    public String id() {
      return request.id();
    }
  }

  /**
   * Starts the transaction of an atomic write, unless an equal request has committed. The producer's sequence numbers
   * start at 0 in every partition.
   *
   * @param id starts with {@link TransactionalIds#ATOMIC_WRITE_PREFIX}
   */
  record BeginWrite(String id, String user, AtomicWrite write, int timeoutMs, Participants participants)
      implements
        TransactionCall<WriteStart> {}

  /**
   * Ends an atomic write. Unlike {@link End}, it also waits briefly for the markers, so that the client can read its
   * records. PRODUCER_FENCED means that this attempt was aborted.
   *
   * @param result the text to return to retries, or null to abort
   * @param producerRejected whether a partition has rejected the producer id, which must then not be used again
   */
  record EndWrite(String id, Producer producer, @Nullable String result, boolean producerRejected)
      implements
        TransactionCall<Boolean> {}

  /** Aborts the ongoing transaction for an operator, and returns false if there is none. */
  record Abort(String id) implements TransactionCall<Boolean> {}

  /**
   * Returns the state of an id.
   *
   * @param confirmed whether the coordinator must commit a record to prove that it is current. A caller that ends a
   *     transaction because of the response must set it.
   */
  record Describe(String id, @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean confirmed)
      implements
        TransactionCall<TransactionDescription> {
    public Describe(String id) {
      this(id, false);
    }
  }

  /**
   * Lists the ids in some partitions of the transaction state topic, without the atomic writes that have ended. The
   * request fails unless the broker coordinates all of these partitions.
   *
   * @param confirmed see {@link Describe}
   */
  record ListAll(List<Integer> partitions, boolean onlyOpen,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean confirmed) implements TransactionCall<Listing> {
    /** Returns an empty id, because the request is not for a specific transaction. */
    @Override
    public String id() {
      return "";
    }
  }

  record Listing(List<TransactionDescription> transactions) {}

  /**
   * Returns those of the producers whose transaction is known to have committed. It is routed like {@link ListAll}, and
   * is always confirmed.
   */
  record FindCommits(List<Integer> partitions, List<Producer> producers) implements TransactionCall<Commits> {
    @Override
    public String id() {
      return "";
    }
  }

  record Commits(List<Producer> producers) {}

  /** See {@link CommitPause#begin}. It is routed like {@link ListAll}, and needs metadata level 6. */
  record PauseCommits(List<Integer> partitions, long owner, int maxMs) implements TransactionCall<Stamps> {
    @Override
    public String id() {
      return "";
    }
  }

  /** See {@link CommitPause#end}. It is routed like {@link ListAll}, and needs metadata level 6. */
  record ResumeCommits(List<Integer> partitions, long owner) implements TransactionCall<Stamps> {
    @Override
    public String id() {
      return "";
    }
  }

  record Stamps(Map<Integer, CommitPause.Stamp> byPartition) {}
}
