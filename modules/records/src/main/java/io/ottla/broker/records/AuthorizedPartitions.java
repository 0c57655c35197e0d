package io.ottla.broker.records;

import static io.ottla.common.security.AclOperation.DELETE;
import static io.ottla.common.security.AclOperation.DESCRIBE;
import static io.ottla.common.security.AclOperation.IDEMPOTENT_WRITE;
import static io.ottla.common.security.AclOperation.READ;
import static io.ottla.common.security.AclOperation.WRITE;

import io.ottla.broker.coordinator.TransactionVerifier;
import io.ottla.broker.partition.AppendOutcome;
import io.ottla.broker.partition.DirectPartition;
import io.ottla.broker.partition.FetchResult;
import io.ottla.broker.partition.OffsetQuery;
import io.ottla.broker.records.direct.ActiveProducer;
import io.ottla.broker.records.direct.DirectGateway;
import io.ottla.broker.records.direct.FetchCommand;
import io.ottla.broker.records.direct.LogPosition;
import io.ottla.broker.records.direct.PartitionBatch;
import io.ottla.broker.records.direct.ProduceQueue;
import io.ottla.broker.records.direct.ProduceTransaction;
import io.ottla.broker.records.direct.ProducerConnection;
import io.ottla.broker.security.Access;
import io.ottla.broker.security.AuditedChanges;
import io.ottla.broker.security.RequestContext;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.TopicName;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.ResourceType;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Applies ACLs to the operations of {@link DirectGateway} for one request. The listener applies the quotas, because
 * they pause a whole connection. Not thread-safe.
 */
public final class AuthorizedPartitions {
  private final DirectGateway direct;
  private final TransactionVerifier verifier;
  private final Access access;
  private final RequestContext context;
  /** The last denial, so that a request for many partitions of a topic writes one audit record. */
  private @Nullable Denial denial;
  /** Set by the thread that appends the request's batches. */
  private volatile @Nullable OttlaException transactionDenial;

  private record Denial(AclOperation operation, String topic, OttlaException error) {}

  AuthorizedPartitions(DirectGateway direct, TransactionVerifier verifier, Access access, RequestContext context) {
    this.direct = direct;
    this.verifier = verifier;
    this.access = access;
    this.context = context;
  }

  public static void requireValidLength(String topic) {
    if (topic.length() > TopicName.MAX_LENGTH) {
      // Error messages and audit records repeat the name for each partition of the request.
      throw ErrorCode.UNKNOWN_TOPIC.exception("A topic name has at most " + TopicName.MAX_LENGTH + " characters.");
    }
  }

  private void require(AclOperation operation, String topic) {
    requireValidLength(topic);
    if (denial != null && denial.operation() == operation && denial.topic().equals(topic)) {
      throw denial.error();
    }
    try {
      access.require(context, operation, ResourceType.TOPIC, topic);
    } catch (OttlaException e) {
      // A held batch is authorized again, and the ACLs may no longer be out of date then.
      denial = e.code().retriable() ? null : new Denial(operation, topic, e);
      throw e;
    }
  }

  /** As in Kafka, a producer id requires WRITE on any topic or IDEMPOTENT_WRITE on the cluster. */
  public OptionalLong newProducerId() {
    context.authentication().revalidate();
    if (!access.allowsOnAny(context, WRITE, ResourceType.TOPIC)) {
      access.requireOnCluster(context, IDEMPOTENT_WRITE);
    }
    return direct.newProducerId();
  }

  public ProduceQueue newProduceQueue(ProducerConnection connection) {
    return direct.newProduceQueue(connection);
  }

  /** See {@link DirectGateway#produce}. */
  public CompletableFuture<List<AppendOutcome>> produce(ProduceQueue queue, List<PartitionBatch> batches,
      DirectPartition.AppendOptions options, Consumer<PartitionBatch> check) {
    return direct.produce(queue, batches, options, this::mayReadSchema, batch -> {
      require(WRITE, batch.topic());
      check.accept(batch);
    });
  }

  /**
   * Like the other {@code produce}, for a request with a transactional id.
   *
   * @throws OttlaException NOT_AUTHORIZED if the transactional id is denied on arrival. For a later denial, see
   *     {@link #isTransactionDenied}.
   */
  public CompletableFuture<List<AppendOutcome>> produce(ProduceQueue queue, List<PartitionBatch> batches,
      DirectPartition.AppendOptions options, ProduceTransaction transaction, Consumer<PartitionBatch> check) {
    try {
      require(transaction);
    } catch (OttlaException e) {
      if (e.code() == ErrorCode.NOT_AUTHORIZED) {
        throw e;
      }
      // The client retries these batches, so the queue must see them.
      return direct.produce(queue, batches, options, this::mayReadSchema, _ -> {
        throw e;
      });
    }
    return direct.produce(queue, batches, options, transaction, verifier, this::mayReadSchema, batch -> {
      require(transaction);
      require(WRITE, batch.topic());
      check.accept(batch);
    });
  }

  private boolean mayReadSchema(int id) {
    return direct.registryAccess(access).mayRead(context, id);
  }

  /** Returns whether the ACLs have denied the transactional id, which can also happen while the request is held. */
  public boolean isTransactionDenied() {
    return transactionDenial != null;
  }

  private void require(ProduceTransaction transaction) {
    OttlaException denied = transactionDenial;
    if (denied != null) {
      throw denied;
    }
    try {
      access.require(context, WRITE, ResourceType.TRANSACTIONAL_ID, transaction.id());
    } catch (OttlaException e) {
      transactionDenial = e.code() == ErrorCode.NOT_AUTHORIZED ? e : null;
      throw e;
    }
  }

  public List<FetchResult> fetch(FetchCommand command, HeldMemory memory, CompletableFuture<?> cancelled) {
    return direct.fetch(command, topic -> require(READ, topic), memory, cancelled);
  }

  public Optional<LogPosition> lookUp(String topic, int partition, OffsetQuery query, int leaderEpoch,
      boolean readCommitted) {
    require(DESCRIBE, topic);
    return direct.lookUp(topic, partition, query, leaderEpoch, readCommitted);
  }

  public Optional<LogPosition> endOfEpoch(String topic, int partition, int epoch, int leaderEpoch) {
    require(DESCRIBE, topic);
    return direct.endOfEpoch(topic, partition, epoch, leaderEpoch);
  }

  public List<ActiveProducer> producers(String topic, int partition) {
    require(READ, topic);
    return direct.producers(topic, partition);
  }

  /** Authorizes a deletion of records, and returns the action that starts it. Any thread may run the action. */
  public Supplier<CompletableFuture<Long>> prepareDeletion(String topic, int partition, long offset, long timeoutMs) {
    require(DELETE, topic);
    return () -> AuditedChanges.run(context.caller(),
        List.of("delete the records of " + topic + "-" + partition + " before offset " + offset),
        () -> direct.deleteRecords(topic, partition, offset, timeoutMs));
  }
}
