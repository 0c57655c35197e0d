package io.ottla.broker.queue;

import io.ottla.common.config.ClientSecurity;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueKind;
import io.ottla.common.metadata.queue.QueueOwner;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.Caller;
import io.ottla.common.security.ResourceType;
import io.ottla.common.security.User;
import io.ottla.common.security.access.AclEnforcer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes the work that brokers do on behalf of a queue's owner, like a database's definer rights: the owner must
 * keep the permissions that setting up the work required. A queue without an owner is never blocked. Mutation tests
 * override this class to inject bugs. Thread-safe.
 */
public class QueueOwners {
  private final boolean isAuthenticationEnabled;
  private final AclEnforcer acls;

  public QueueOwners(ClientSecurity settings) {
    this.isAuthenticationEnabled = !settings.mechanisms().isEmpty();
    this.acls = new AclEnforcer(settings, _ -> {});
  }

  /** Returns whether owners have any effect. Without authentication, all clients are the same principal. */
  public boolean areEnforced() {
    return isAuthenticationEnabled;
  }

  /** Returns the owner of the settings that a client sets, or null if authentication is disabled. */
  @Nullable
  QueueOwner ownerFor(Caller client, MetadataImage image) {
    return isAuthenticationEnabled ? QueueOwner.of(client, image.security()) : null;
  }

  /** Returns whether a queue has no owner although clients authenticate, so that no revocation can stop its work. */
  boolean needsOwner(QueueDefinition queue) {
    return isAuthenticationEnabled && queue.owner() == null;
  }

  /** Returns the principal whose ACLs apply to the schemas of a queue's records, or null if none do. */
  @Nullable
  Caller readerOf(QueueDefinition queue) {
    QueueOwner owner = queue.owner();
    return owner == null || !isAuthenticationEnabled ? null : owner.caller();
  }

  /** Returns whether the owner may still take the queue's records, without which it may not decode them either. */
  boolean mayRead(QueueDefinition queue, MetadataImage image) {
    return denial(queue, image, null) == null;
  }

  /** Returns whether a subscription may post records. */
  protected boolean mayPost(QueueDefinition subscription, MetadataImage image) {
    return hasCurrentOwner(subscription, image) && denial(subscription, image, null) == null;
  }

  /** Throws NOT_AUTHORIZED unless a queue may copy its dead letters. */
  protected void requireMayCopy(QueueDefinition queue, MetadataImage image) {
    if (!hasCurrentOwner(queue, image)) {
      throw ErrorCode.NOT_AUTHORIZED.exception("The owner has just changed. The broker will retry.");
    }
    String denial = denial(queue, image, queue.settings().deadLetterTopic());
    if (denial != null) {
      throw ErrorCode.NOT_AUTHORIZED.exception(sentence("Dead letters are not copied", queue, denial));
    }
  }

  /** A coordinator applies a new definition at its next tick, so its definition can be older than the image. */
  private static boolean hasCurrentOwner(QueueDefinition queue, MetadataImage image) {
    QueueDefinition current = image.queues().get(queue.name(), queue.topicId());
    return queue.owner() == null || (current != null && queue.owner().equals(current.owner()));
  }

  /**
   * Returns which work of a queue is blocked and why, or null if none is. The text names no topic, because its reader
   * may lack the permission to describe the topic.
   */
  @Nullable
  String blockedReason(QueueDefinition queue, MetadataImage image) {
    String denial = queue.kind() == QueueKind.SUBSCRIPTION ? denial(queue, image, null) : null;
    if (denial != null) {
      return sentence("Records are not posted", queue, denial);
    }
    if (queue.settings().filter() != null && image.topic(queue.topicId()).filter(TopicImage::isTyped).isPresent()) {
      denial = denial(queue, image, null);
      if (denial != null) {
        return sentence("The filter may be unable to decode records", queue, denial);
      }
    }
    String deadLetters = queue.settings().deadLetterTopic();
    denial = deadLetters == null ? null : denial(queue, image, deadLetters);
    return denial == null ? null : sentence("Dead letters are not copied", queue, denial);
  }

  private static String sentence(String effect, QueueDefinition queue, String denial) {
    return effect + ", because the owner " + denial + ". To continue, a user with the required permissions can adopt "
        + "the " + queue.kind().label() + " by saving its settings.";
  }

  /** @param deadLetters the topic to write to, or null to check only that the owner may take the queue's records */
  private @Nullable String denial(QueueDefinition queue, MetadataImage image, @Nullable String deadLetters) {
    QueueOwner owner = queue.owner();
    if (owner == null || !isAuthenticationEnabled) {
      return null;
    }
    User user = image.security().users().get(owner.userName());
    if (owner.account() == QueueOwner.Account.DELETED) {
      return owner.principal() + " was deleted";
    }
    if (user != null && !user.enabled()) {
      return owner.principal() + " is disabled";
    }
    Caller caller = owner.caller();
    return permissions(queue, image, deadLetters).stream()
        .filter(one -> !acls.allow(image.security(), caller, one.operation(), one.type(), one.name())).findFirst()
        .map(one -> owner.principal() + " lacks " + one.operation() + " on " + one.description()).orElse(null);
  }

  private record Permission(AclOperation operation, ResourceType type, String name, String description) {}

  private static List<Permission> permissions(QueueDefinition queue, MetadataImage image,
      @Nullable String deadLetters) {
    List<Permission> needed = new ArrayList<>();
    needed.add(new Permission(AclOperation.READ, ResourceType.GROUP, queue.name(), "group " + queue.name()));
    // The queue of a deleted topic has no records to read.
    image.topic(queue.topicId())
        .ifPresent(
            topic -> needed.add(new Permission(AclOperation.READ, ResourceType.TOPIC, topic.name(), "the topic")));
    if (queue.kind() == QueueKind.SUBSCRIPTION) {
      needed.add(new Permission(AclOperation.ALTER, ResourceType.CLUSTER, Acl.CLUSTER_NAME, "the cluster"));
    }
    if (deadLetters != null) {
      needed.add(new Permission(AclOperation.WRITE, ResourceType.TOPIC, deadLetters, "the dead-letter topic"));
      if (image.topic(deadLetters).filter(TopicImage::validatesRecords).isPresent()) {
        needed.add(new Permission(AclOperation.ALTER_CONFIGS, ResourceType.TOPIC, deadLetters,
            "the dead-letter topic, whose schema the copies bypass"));
      }
    }
    return needed;
  }
}
