package io.ottla.broker.queue;

import io.ottla.broker.admin.AuthorizedAdmin;
import io.ottla.broker.queue.core.Checkpoint;
import io.ottla.broker.queue.core.Copies;
import io.ottla.broker.queue.core.Lease;
import io.ottla.broker.queue.core.LetterSigner;
import io.ottla.broker.queue.core.ListedRecord;
import io.ottla.broker.queue.core.Message;
import io.ottla.broker.queue.core.RecordAction;
import io.ottla.broker.queue.core.Settlement;
import io.ottla.broker.security.Access;
import io.ottla.broker.security.AccessCheck;
import io.ottla.broker.security.AuditedChanges;
import io.ottla.broker.security.RequestContext;
import io.ottla.broker.security.quota.Quotas;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.id.TopicIdPartition;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.queue.DeadLetterSecret;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueImage;
import io.ottla.common.metadata.queue.QueueKind;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.ResourceType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Applies ACLs and quotas to the queue operations of one request. The ACLs of a queue are those of the group with its
 * name. Methods block.
 */
public final class AuthorizedQueues {
  private final ClusterQueueGateway queues;
  private final AuthorizedAdmin cluster;
  private final Access access;
  private final RequestContext context;
  private final @Nullable String selectedTopic;

  AuthorizedQueues(ClusterQueueGateway queues, AuthorizedAdmin cluster, Access access, RequestContext context,
      @Nullable String selectedTopic) {
    this.selectedTopic = selectedTopic;
    this.queues = queues;
    this.cluster = cluster;
    this.access = access;
    this.context = context;
  }

  /** Returns a view in which a name selects its queue for this topic. With null, the name alone selects a queue. */
  public AuthorizedQueues onTopic(@Nullable String topic) {
    return new AuthorizedQueues(queues, cluster, access, context, topic);
  }

  /** A queue and the name of its topic. */
  public record Found(QueueDefinition queue, String topic) {}

  /**
   * Returns a queue. A caller without the permission gets the same error whether the queue exists or not. A description
   * reveals the topic, so DESCRIBE is also required on the topic.
   */
  public Found find(QueueKind kind, String name, AclOperation operation) {
    require(operation, name);
    if (selectedTopic != null) {
      cluster.requireOnTopic(AclOperation.DESCRIBE, selectedTopic); // the result reveals whether the group reads it
    }
    if (select(cluster.image(), name) == null) {
      cluster.catchUp(); // another broker may just have created the queue
    }
    MetadataImage image = cluster.image();
    QueueDefinition queue = select(image, name);
    if (queue == null || queue.kind() != kind) {
      throw ErrorCode.QUEUE_NOT_FOUND.exception("The " + kind.label() + " " + name + " does not exist"
          + (selectedTopic == null ? "." : " for topic " + selectedTopic + "."));
    }
    if (operation == AclOperation.DELETE && selectedTopic == null && queue.ofShareGroup()
        && image.queues().named(name).size() > 1) { // each retry would delete a further queue
      throw ErrorCode.INVALID_QUERY_PARAMETER.exception("The share group " + name
          + " has a queue for each of several topics. Select one with the query parameter 'topic'.");
    }
    Found found = found(queue, image);
    if (operation == AclOperation.DESCRIBE) {
      requireOnTopic(operation, found);
    }
    return found;
  }

  private @Nullable QueueDefinition select(MetadataImage image, String name) {
    return selectedTopic == null ? image.queues().get(name)
        : image.topic(selectedTopic).map(topic -> image.queues().get(name, topic.id())).orElse(null);
  }

  private void requireOnTopic(AclOperation operation, Found found) {
    requireOnTopic(operation, found.topic(), "topic", found.queue());
  }

  /** The error names the topic only to a caller who may describe it. Any other caller learns only its role. */
  private void requireOnTopic(AclOperation operation, String topic, String role, QueueDefinition queue) {
    try {
      cluster.requireOnTopic(operation, topic);
    } catch (OttlaException e) {
      throw e.code() != ErrorCode.NOT_AUTHORIZED || cluster.allows(AclOperation.DESCRIBE, topic) ? e
          : e.code().exception("Not authorized: this needs " + operation + " on the " + role + " of "
              + queue.kind().label() + " " + queue.name() + ".");
    }
  }

  /** Returns a queue whose records the caller may read. */
  public Found readable(QueueKind kind, String name) {
    Found found = find(kind, name, AclOperation.READ);
    requireOnTopic(AclOperation.READ, found);
    return found;
  }

  /** Returns the queues of a kind that the caller may describe together with their topics, by name and age. */
  public List<Found> list(QueueKind kind) {
    MetadataImage image = cluster.image();
    return image.queues().values().stream()
        .filter(queue -> queue.kind() == kind
            && access.allows(context, AclOperation.DESCRIBE, ResourceType.GROUP, queue.name()))
        .sorted(Comparator.comparing(QueueDefinition::name).thenComparing(QueueImage.OLDEST_FIRST))
        .map(queue -> found(queue, image)).filter(found -> cluster.allows(AclOperation.DESCRIBE, found.topic()))
        .toList();
  }

  static Found found(QueueDefinition queue, MetadataImage image) {
    return new Found(queue, image.topic(queue.topicId()).orElseThrow().name());
  }

  /** Returns whether the caller's queues may take only a share of the cluster's limits. */
  boolean isLimited() {
    return access.limitedUser(context) != null;
  }

  public void require(AclOperation operation, String name) {
    access.require(context, operation, ResourceType.GROUP, name);
  }

  public List<Message> receive(Found found, ReceiveCommand command, HeldMemory memory) {
    context.usage().admit(Quotas.CONSUME);
    if (command.timeoutMs() > 0) {
      context.usage().markLongLived();
    }
    return queues.receive(found.queue(), command, new AccessCheck() {
      @Override
      public void run() {
        require(AclOperation.READ, found.queue().name());
        cluster.requireOnTopic(AclOperation.READ, found.topic());
      }

      @Override
      public boolean isClientGone() {
        return context.transport().isClientGone();
      }
    }, memory);
  }

  /** Returns received records to the queue, because no response with them was sent. */
  public void giveBack(Found found, List<Message> messages) {
    queues.cancel(found.queue(), messages.stream().map(message -> message.lease().holder()).distinct().toList());
  }

  /** @param results for each lease, the result of {@link io.ottla.broker.queue.core.QueueState#settle} */
  public record Settled(List<Long> results, List<String> warnings) {}

  public Settled settle(Found found, List<Lease> leases, Settlement how) {
    QueueCall.Settled settled = queues.settle(found.queue(), leases, how);
    // A coordinator that has taken over since the delivery does not know the age of the records.
    long ageMs = Math.max(settled.ageWhenDueMs(), how.action().releases() ? how.millis() : 0);
    return new Settled(settled.results(), DelayLimits.ofRelease(cluster.image(), found.queue(), ageMs));
  }

  /** Returns the lowest offsets that queues need. It checks no ACL, so the caller must not reveal the queues' names. */
  Map<TopicIdPartition, QueueCall.Position> positions(List<TopicIdPartition> partitions,
      Predicate<QueueDefinition> selected) {
    return queues.positions(partitions, selected);
  }

  /** @param check aborts the request by throwing */
  public QueueCall.Status status(Found found, Runnable check) {
    return queues.status(found.queue(), check);
  }

  /** Returns the backlog of each partition. The caller must have checked the ACLs. */
  List<QueueCall.Backlog> backlogs(QueueDefinition queue) {
    return queues.backlogs(queue).partitions();
  }

  /** @param signers the public keys of the queue's dead letters, oldest first */
  public record Backup(Checkpoint.Page page, List<LetterSigner> signers) {
    static Backup of(QueueDefinition queue, Checkpoint.Page page) {
      Checkpoint.Letters letters = page.checkpoint().letters();
      if (letters == null) {
        return new Backup(page, List.of());
      }
      List<LetterSigner> signers = new ArrayList<>(letters.signers());
      DeadLetterSecret own = queue.deadLetterSecret();
      if (own != null) {
        signers.add(new LetterSigner(queue.queueId(), own.publicKey(), List.of(), List.of()));
      }
      return new Backup(page, signers);
    }
  }

  /** Returns a page of a queue's checkpoint. */
  public Backup checkpoint(QueueKind kind, String name, Checkpoint.@Nullable Cursor from) {
    Found found = find(kind, name, AclOperation.DESCRIBE);
    return Backup.of(found.queue(), queues.checkpoint(found.queue(), from));
  }

  /**
   * Restores a page of a checkpoint, and returns the number of its accepted records. Keys and copies turn records of
   * the dead-letter topic into jobs, so they need the permission to produce to the queue's topic. The signature of a
   * restored copy is not verified, so copies also need the permission to read the dead-letter topic.
   */
  public int restore(QueueKind kind, String name, Checkpoint page) {
    Found found = readable(kind, name);
    boolean hasCopies = page.unsettled().stream().anyMatch(Checkpoint.Unsettled::usesLetter);
    if (hasCopies || (page.letters() != null && !page.letters().signers().isEmpty())) {
      cluster.requireOnTopic(AclOperation.WRITE, found.topic());
    }
    String deadLetters = found.queue().settings().deadLetterTopic();
    if (hasCopies && deadLetters != null) {
      requireOnTopic(AclOperation.READ, deadLetters, "dead-letter topic", found.queue());
    }
    return AuditedChanges.run(context.caller(), List.of("restore " + kind.label() + " " + name),
        () -> queues.restore(found.queue(), page));
  }

  /** Returns a page of a queue's records. Like a checkpoint, it has positions and times, but no content. */
  public QueueCall.Listed records(QueueKind kind, String name, List<ListedRecord.State> states,
      @Nullable Integer partition, QueueCall.RecordPosition from, int maxRecords) {
    Found found = find(kind, name, AclOperation.DESCRIBE);
    if (partition != null) {
      requirePartition(found, partition);
    }
    context.usage().admit(Quotas.CONSUME);
    QueueCall.Listed listed = queues.records(found.queue(), states, partition, from, maxRecords,
        context.usage().limitRead(RecordListing.MAX_READ_BYTES));
    context.usage().chargeUnsent(listed.readBytes());
    return listed;
  }

  /**
   * Cancels a record or makes it due, and returns warnings. A seek can also discard or deliver a record, and needs
   * the same permissions.
   *
   * @param copy whether the position is that of a redriven copy in the dead-letter topic
   */
  public List<String> change(QueueKind kind, String name, RecordAction action, int partition, long offset,
      boolean copy) {
    Found found = readable(kind, name);
    if (offset < 0 || partition < 0 || Copies.areIn(partition)) {
      throw ErrorCode.RECORD_NOT_FOUND.exception("There is no offset " + offset + " in partition " + partition + ".");
    }
    if (!copy) {
      requirePartition(found, partition);
    }
    QueueCall.RecordPosition position =
        new QueueCall.RecordPosition(copy ? Copies.partitionOf(partition) : partition, offset);
    String change = (action == RecordAction.CANCEL ? "cancel " : "end the delay of ")
        + RecordErrors.describe(found.queue(), position);
    int deliveries =
        AuditedChanges.run(context.caller(), List.of(change), () -> queues.change(found.queue(), action, position));
    return action != RecordAction.CANCEL || deliveries == 0 ? List.of()
        : List.of("The record is cancelled, but its delivery count is " + deliveries
            + ", so it may have been processed.");
  }

  private void requirePartition(Found found, int partition) {
    if (cluster.topic(found.topic()).partition(partition).isEmpty()) {
      cluster.catchUp(); // another broker may just have added the partition
      if (cluster.topic(found.topic()).partition(partition).isEmpty()) {
        throw ErrorCode.UNKNOWN_PARTITION.exception("Topic " + found.topic() + " has no partition " + partition + ".");
      }
    }
  }

  public QueueCall.Redriven redrive(QueueKind kind, String name, int maxRecords) {
    Found found = readable(kind, name);
    return AuditedChanges.run(context.caller(), List.of("redrive " + kind.label() + " " + name),
        () -> queues.redrive(found.queue(), maxRecords));
  }
}
