package io.ottla.broker.transaction;

import static io.ottla.common.security.AclOperation.DESCRIBE;
import static io.ottla.common.security.AclOperation.WRITE;

import io.ottla.broker.coordinator.StatePartition;
import io.ottla.broker.coordinator.core.Participants;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.security.Access;
import io.ottla.broker.security.AuditedChanges;
import io.ottla.broker.security.RequestContext;
import io.ottla.broker.transaction.core.TransactionDescription;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.ResourceType;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The operators' view of transactions for one request, with ACL checks and the audit log. Each operation requires a
 * permission on the transactional id, or ALTER on the cluster. The methods block.
 */
public final class AuthorizedTransactions {
  private final TransactionGateway transactions;
  private final BrokerView view;
  private final Access access;
  private final RequestContext context;

  /**
   * A transactional id with the participants that the caller may describe.
   *
   * @param transaction its own participants are omitted
   * @param partitions the partition numbers by topic name, without those of deleted topics
   */
  public record Details(TransactionDescription transaction, SortedMap<String, List<Integer>> partitions,
      List<String> groups) {}

  AuthorizedTransactions(TransactionGateway transactions, BrokerView view, Access access, RequestContext context) {
    this.transactions = transactions;
    this.view = view;
    this.access = access;
    this.context = context;
  }

  /** Returns the ids of all coordinators that the caller may describe, sorted by id. */
  public List<TransactionDescription> list(boolean onlyOpen) {
    return visible(transactions.list(onlyOpen));
  }

  /** Returns the ids that this broker coordinates and that the caller may describe. */
  public List<TransactionDescription> listLocal(boolean onlyOpen) {
    return visible(transactions.listLocal(onlyOpen));
  }

  public Details describe(String id) {
    require(DESCRIBE, id);
    return details(transactions.call(new TransactionCall.Describe(id)), false);
  }

  /**
   * Like {@link #describe}, but fails with NOT_COORDINATOR unless this broker coordinates the id. As in Kafka, the
   * partitions include those of the offsets topic that store the transaction's groups.
   */
  public Details describeLocal(String id) {
    require(DESCRIBE, id);
    return details(transactions.callLocal(new TransactionCall.Describe(id), () -> {}), true);
  }

  /** Aborts the id's ongoing transaction and fences its producer. Returns false if no transaction is ongoing. */
  public boolean abort(String id) {
    require(WRITE, id);
    return AuditedChanges.run(context.caller(), List.of("abort the ongoing transaction of " + id),
        () -> transactions.call(new TransactionCall.Abort(id)));
  }

  private List<TransactionDescription> visible(List<TransactionDescription> all) {
    context.authentication().revalidate();
    return access.isAdministrator(context) ? all
        : all.stream().filter(one -> access.allows(context, DESCRIBE, ResourceType.TRANSACTIONAL_ID, one.id()))
            .toList();
  }

  private Details details(TransactionDescription found, boolean withOffsetsPartitions) {
    MetadataImage image = view.image();
    SortedMap<String, List<Integer>> partitions = new TreeMap<>();
    SortedSet<TopicIdPartition> ids = new TreeSet<>(found.participants().partitions());
    if (withOffsetsPartitions) {
      image.offsetsTopic().ifPresent(topic -> found.participants().groups().forEach(
          group -> ids
              .add(new TopicIdPartition(topic.id(), StatePartition.partitionOf(group, topic.partitions().size())))));
    }
    for (TopicIdPartition one : ids) {
      image.topic(one.topicId())
          .ifPresent(topic -> partitions.computeIfAbsent(topic.name(), _ -> new ArrayList<>()).add(one.partition()));
    }
    partitions.keySet().removeIf(topic -> !access.allows(context, DESCRIBE, ResourceType.TOPIC, topic));
    return new Details(
        new TransactionDescription(found.id(), found.producer(), found.state(), found.timeoutMs(), found.startMs(),
            Participants.NONE),
        partitions, found.participants().groups().stream()
            .filter(group -> access.allows(context, DESCRIBE, ResourceType.GROUP, group)).toList());
  }

  private void require(AclOperation operation, String id) {
    if (access.isAdministrator(context)) {
      context.authentication().revalidate();
    } else {
      access.require(context, operation, ResourceType.TRANSACTIONAL_ID, id);
    }
  }
}
