package io.ottla.broker.transaction;

import static io.ottla.common.security.AclOperation.DESCRIBE;
import static io.ottla.common.security.AclOperation.READ;
import static io.ottla.common.security.AclOperation.WRITE;

import io.ottla.broker.coordinator.core.Participants;
import io.ottla.broker.coordinator.core.Producer;
import io.ottla.broker.coordinator.core.RequestOrigin;
import io.ottla.broker.group.core.TopicPartition;
import io.ottla.broker.records.AuthorizedPartitions;
import io.ottla.broker.records.direct.DirectGateway;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.security.Access;
import io.ottla.broker.security.AuditedChanges;
import io.ottla.broker.security.RequestContext;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.ResourceType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The transaction operations of one Kafka request, with Kafka's ACL checks. A method that takes a transactional id
 * throws NOT_AUTHORIZED only if that id is denied. The methods block. Not thread-safe.
 */
public final class AuthorizedKafkaTransactions {
  private final TransactionGateway transactions;
  private final DirectGateway direct;
  private final BrokerView view;
  private final Access access;
  private final RequestContext context;
  /** Keeps a lookup of many ids from requesting the creation of the transaction state topic for each of them. */
  private @Nullable OttlaException lookupFailure;

  AuthorizedKafkaTransactions(TransactionGateway transactions, DirectGateway direct, BrokerView view, Access access,
      RequestContext context) {
    this.transactions = transactions;
    this.direct = direct;
    this.view = view;
    this.access = access;
    this.context = context;
  }

  public Optional<BrokerRegistration> coordinator(String id) {
    access.require(context, DESCRIBE, ResourceType.TRANSACTIONAL_ID, id);
    if (lookupFailure != null) {
      throw lookupFailure;
    }
    try {
      return transactions.coordinator(id);
    } catch (OttlaException e) {
      lookupFailure = e;
      throw e;
    }
  }

  /** @param expected the caller's current producer, or null for a new instance */
  public Producer init(String id, int timeoutMs, @Nullable Producer expected) {
    requireWrite(id);
    String user = Objects.requireNonNullElse(access.limitedUser(context), "");
    return call(new TransactionCall.Init(id, user, timeoutMs, expected));
  }

  /** Adds all partitions to the transaction, or returns the errors of those that prevent this and adds none. */
  public Map<TopicPartition, ErrorCode> addPartitions(String id, Producer producer,
      Map<String, ? extends Collection<Integer>> partitions, @Nullable RequestOrigin origin) {
    requireWrite(id);
    MetadataImage image = view.image();
    Map<TopicPartition, ErrorCode> errors = new HashMap<>();
    List<TopicIdPartition> added = new ArrayList<>();
    partitions.forEach((name, numbers) -> {
      TopicImage topic = image.topic(name).orElse(null);
      boolean denied =
          !access.tryRequire(context, WRITE, ResourceType.TOPIC, name) || (topic != null && image.isInternal(topic));
      for (int number : numbers) {
        if (denied) {
          errors.put(new TopicPartition(name, number), ErrorCode.NOT_AUTHORIZED);
        } else if (topic == null || number < 0 || number >= topic.partitions().size()) {
          errors.put(new TopicPartition(name, number), ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
        } else {
          added.add(new TopicIdPartition(topic.id(), number));
        }
      }
    });
    if (errors.isEmpty() && !added.isEmpty()) {
      call(new TransactionCall.Join(id, producer, Participants.of(added, List.of()), true), origin);
    }
    return errors;
  }

  /** Adds a group to the transaction, or returns false if the caller may not read the group. */
  public boolean addGroup(String id, Producer producer, String group, @Nullable RequestOrigin origin) {
    requireWrite(id);
    if (!access.tryRequire(context, READ, ResourceType.GROUP, group)) {
      return false;
    }
    call(new TransactionCall.Join(id, producer, Participants.of(List.of(), List.of(group)), true), origin);
    return true;
  }

  /** See {@link TransactionCall.End}. */
  public Producer end(String id, Producer producer, boolean commit, boolean newEpoch, @Nullable RequestOrigin origin) {
    requireWrite(id);
    return call(new TransactionCall.End(id, producer, commit, newEpoch), origin);
  }

  /**
   * Aborts the producer's open transaction in a partition, and in all its other partitions unless it is hanging. As in
   * Kafka, it requires ALTER on the cluster.
   *
   * @throws OttlaException INVALID_TXN_STATE if the transaction has ended or is committing
   */
  public void abortInPartition(String topic, int partition, Producer producer) {
    access.requireOnCluster(context, AclOperation.ALTER);
    AuthorizedPartitions.requireValidLength(topic);
    AuditedChanges.run(context.caller(),
        List.of("abort the transaction of producer " + producer.id() + " in " + topic + "-" + partition), () -> {
          DirectGateway.Hosted hosted = direct.writablePartition(topic, partition);
          PartitionAbort.run(hosted.partition(), hosted.id(), producer, transactions);
          return true;
        });
  }

  private <A> A call(TransactionCall<A> call, @Nullable RequestOrigin origin) {
    return call(origin == null ? call : new TransactionCall.FromClient<>(call, origin));
  }

  /** Drops the request of a client that has disconnected, because its retry may already have overtaken it. */
  private <A> A call(TransactionCall<A> call) {
    return transactions.callLocal(call, context::requireConnected);
  }

  private void requireWrite(String id) {
    access.require(context, WRITE, ResourceType.TRANSACTIONAL_ID, id);
  }
}
