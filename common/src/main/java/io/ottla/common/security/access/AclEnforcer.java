package io.ottla.common.security.access;

import static io.ottla.common.security.AclOperation.ALTER;
import static io.ottla.common.security.AclOperation.ALTER_CONFIGS;
import static io.ottla.common.security.AclOperation.CREATE;
import static io.ottla.common.security.AclOperation.DELETE;
import static io.ottla.common.security.AclOperation.DESCRIBE;

import io.ottla.common.config.ClientSecurity;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueOwner;
import io.ottla.common.metadata.settings.ShareGroupConfigs;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.Authorizer;
import io.ottla.common.security.Authorizer.Decision;
import io.ottla.common.security.Caller;
import io.ottla.common.security.ResourceType;
import io.ottla.common.security.SecurityImage;
import io.ottla.common.wire.admin.AdminRequest;
import io.ottla.common.wire.admin.AlterClusterConfigsRequest;
import io.ottla.common.wire.admin.AlterQueueRequest;
import io.ottla.common.wire.admin.AlterRegistryConfigRequest;
import io.ottla.common.wire.admin.AlterRegistryModeRequest;
import io.ottla.common.wire.admin.AlterResourceConfigsRequest;
import io.ottla.common.wire.admin.AlterSecurityRequest;
import io.ottla.common.wire.admin.AlterTopicConfigsRequest;
import io.ottla.common.wire.admin.AlterTopicSchemaRequest;
import io.ottla.common.wire.admin.BalanceRequest;
import io.ottla.common.wire.admin.CreateOffsetsTopicRequest;
import io.ottla.common.wire.admin.CreatePartitionsRequest;
import io.ottla.common.wire.admin.CreateTopicRequest;
import io.ottla.common.wire.admin.CreateTransactionTopicRequest;
import io.ottla.common.wire.admin.DeleteSubjectRequest;
import io.ottla.common.wire.admin.DeleteTopicRequest;
import io.ottla.common.wire.admin.EndSessionsRequest;
import io.ottla.common.wire.admin.RaiseSchemaIdRequest;
import io.ottla.common.wire.admin.RegisterSchemaRequest;
import io.ottla.common.wire.admin.RegistryRequest;
import io.ottla.common.wire.admin.UpdateFeaturesRequest;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Enforces ACLs and audits denials. Both the broker that a client is connected to and the node that executes the
 * request call it, because the first may not have applied a revocation yet. Thread-safe.
 */
public final class AclEnforcer {
  private final ClientSecurity settings;
  private final Consumer<AclOperation> onDenied;
  private volatile CachedAuthorizer cached;

  /** The cached authorizer, which is rebuilt only when the ACLs change. */
  private record CachedAuthorizer(long changedAt, Authorizer authorizer) {}

  /** @param onDenied is called for each denial */
  public AclEnforcer(ClientSecurity settings, Consumer<AclOperation> onDenied) {
    this.settings = settings;
    this.onDenied = onDenied;
    this.cached = build(SecurityImage.EMPTY);
  }

  private CachedAuthorizer build(SecurityImage image) {
    return new CachedAuthorizer(image.changedAt(),
        new Authorizer(image.acls(), settings.superPrincipals(), settings.everyoneWithoutAcl()));
  }

  private Authorizer of(SecurityImage image) {
    CachedAuthorizer known = cached;
    if (known.changedAt != image.changedAt()) {
      known = build(image);
      cached = known;
    }
    return known.authorizer;
  }

  /** Returns whether ACLs are enabled; otherwise every client has full access. */
  public boolean isEnabled() {
    return settings.enforcesAcls();
  }

  /**
   * Returns the clients to list in a forwarded request, so that the receiving node authorizes them again, or null if
   * there is nothing to authorize. Super users are omitted, because nodes may have different settings during a rolling
   * restart. If only one client remains and it shares the batch with super users, it is listed twice, because two
   * entries tell the leader that the batch can be split.
   */
  public @Nullable List<Caller> toForward(List<Caller> all) {
    if (!isEnabled()) {
      return null;
    }
    Authorizer authorizer = cached.authorizer;
    List<Caller> clients = all.stream().filter(one -> !authorizer.isSuperUser(one)).toList();
    if (clients.size() == 1 && all.size() > 1) {
      return List.of(clients.getFirst(), clients.getFirst());
    }
    return clients.isEmpty() ? null : clients;
  }

  public boolean allow(SecurityImage image, Caller client, AclOperation operation, ResourceType type, String name) {
    return !isEnabled() || of(image).decide(client, operation, type, name).allowed();
  }

  /** Throws NOT_AUTHORIZED unless the ACLs allow the operation, whether or not the resource exists. */
  public void require(SecurityImage image, Caller client, AclOperation operation, ResourceType type, String name) {
    if (!isEnabled()) {
      return;
    }
    Decision decision = of(image).decide(client, operation, type, name);
    if (!decision.allowed()) {
      onDenied.accept(operation);
      Audit.denied(client, operation, type, name, decision.by());
      throw new OttlaException(ErrorCode.NOT_AUTHORIZED, "Not authorized: this needs " + operation + " on "
          + (type == ResourceType.CLUSTER ? "the cluster" : type.name().toLowerCase(Locale.ROOT) + " " + name) + ".");
    }
  }

  /** Throws {@link OttlaException} (NOT_AUTHORIZED) unless the ACLs allow the administrative request. */
  public void require(SecurityImage image, Caller client, AdminRequest<?> request) {
    switch (request) {
      case CreateTopicRequest create -> {
        if (!allow(image, client, CREATE, ResourceType.CLUSTER, Acl.CLUSTER_NAME)) {
          require(image, client, CREATE, ResourceType.TOPIC, create.name());
        }
      }
      case DeleteTopicRequest delete -> require(image, client, DELETE, ResourceType.TOPIC, delete.name());
      case CreatePartitionsRequest create -> require(image, client, ALTER, ResourceType.TOPIC, create.topic());
      case AlterTopicConfigsRequest alter -> require(image, client, ALTER_CONFIGS, ResourceType.TOPIC, alter.topic());
      case AlterTopicSchemaRequest alter -> require(image, client, ALTER_CONFIGS, ResourceType.TOPIC, alter.topic());
      case AlterQueueRequest alter -> requireOnQueue(image, client, alter);
      case RegistryRequest<?> change -> requireOnRegistry(image, client, change);
      case AlterResourceConfigsRequest alter when alter.type() == ConfigResource.Type.GROUP -> {
        require(image, client, ALTER_CONFIGS, ResourceType.GROUP, alter.name());
        String deadLetters = alter.newDeadLetterTopic();
        if (deadLetters != null) {
          require(image, client, AclOperation.READ, ResourceType.GROUP, alter.name());
          require(image, client, AclOperation.WRITE, ResourceType.TOPIC, deadLetters);
        }
      }
      case AlterClusterConfigsRequest _,AlterResourceConfigsRequest _ -> requireOnCluster(image, client, ALTER_CONFIGS);
      case BalanceRequest balance when !balance.execute() -> requireOnCluster(image, client, DESCRIBE);
      case UpdateFeaturesRequest update when update.level() == null -> requireOnCluster(image, client, DESCRIBE);
      case AlterSecurityRequest alter when alter.isPasswordChangeOf(client.principal()) -> {
        // the broker that authenticated the client also calls requireWithoutPassword
      }
      case AlterSecurityRequest alter when alter.changesOnlyQuotas()
          && allow(image, client, ALTER_CONFIGS, ResourceType.CLUSTER, Acl.CLUSTER_NAME) -> {
        // This is Kafka's permission for quotas. The REST API requires ALTER.
      }
      case CreateOffsetsTopicRequest _,CreateTransactionTopicRequest _ -> {
        // Clients never send these requests. A broker sends them for the first consumer group or transaction.
      }
      case EndSessionsRequest _ -> {
        // A broker sends this request only for a session whose signature it has verified.
      }
      default -> requireOnCluster(image, client, ALTER);
    }
  }

  /** Also applies the rules that depend on metadata other than the ACLs. The active controller calls this method. */
  public void require(MetadataImage image, Caller client, AdminRequest<?> request) {
    require(image.security(), client, request);
    if (isEnabled() && request instanceof AlterQueueRequest alter && alter.action() == AlterQueueRequest.Action.PUT) {
      QueueDefinition queue = alter.definition();
      String deadLetters = queue.settings().deadLetterTopic();
      if (deadLetters != null && image.topic(deadLetters).filter(TopicImage::validatesRecords).isPresent()) {
        require(image.security(), client, ALTER_CONFIGS, ResourceType.TOPIC, deadLetters);
      }
      QueueOwner owner = queue.owner();
      if (owner == null || !owner.caller().equals(client)) {
        throw ErrorCode.NOT_AUTHORIZED.exception("Not authorized: a client cannot make another principal the owner.");
      }
    }
    if (isEnabled() && request instanceof AlterQueueRequest alter && alter.action() == AlterQueueRequest.Action.JOIN) {
      requireOwnerOfJoin(image, client, alter.definition());
    }
    if (isEnabled() && request instanceof AlterResourceConfigsRequest alter) {
      requireOnDeadLetters(image, client, alter);
      requireOnQueuesOfGroup(image, client, alter);
    }
  }

  /** The owner of a share consumer's queue is the consumer, or the client that has set the group's dead letters. */
  private static void requireOwnerOfJoin(MetadataImage image, Caller client, QueueDefinition queue) {
    QueueOwner owner = queue.owner();
    QueueOwner grantor = queue.settings().deadLetterTopic() == null ? null
        : ShareGroupConfigs.of(image.configs(ConfigResource.group(queue.name()))).deadLetterOwner();
    if (owner == null || !(owner.caller().equals(client) || owner.equals(grantor))) {
      throw ErrorCode.INVALID_UPDATE_VERSION.exception("The group's settings have changed. Retry the request.");
    }
  }

  /** A client that sets a group's dead-letter topic becomes the owner of the copies, which bypass a schema. */
  private void requireOnDeadLetters(MetadataImage image, Caller client, AlterResourceConfigsRequest request) {
    String deadLetters = request.newDeadLetterTopic();
    if (deadLetters == null) {
      return;
    }
    if (request.owner() == null || !request.owner().caller().equals(client)) {
      throw ErrorCode.NOT_AUTHORIZED.exception("Not authorized: a client cannot make another principal the owner.");
    }
    if (image.topic(deadLetters).filter(TopicImage::validatesRecords).isPresent()) {
      require(image.security(), client, ALTER_CONFIGS, ResourceType.TOPIC, deadLetters);
    }
  }

  /** A group's setting that changes the group's queues needs the same READ permissions as a PUT of each queue. */
  private void requireOnQueuesOfGroup(MetadataImage image, Caller client, AlterResourceConfigsRequest request) {
    List<QueueDefinition> queues = image.queues().named(request.name());
    if (!request.changesQueueSettings() || queues.isEmpty()) {
      return;
    }
    require(image.security(), client, AclOperation.READ, ResourceType.GROUP, request.name());
    for (QueueDefinition queue : queues) {
      try {
        require(image.security(), client, AclOperation.READ, ResourceType.TOPIC,
            image.topic(queue.topicId()).orElseThrow().name());
      } catch (OttlaException denied) { // the client may lack the permission to learn the topic's name
        throw denied.code().exception("Not authorized: this needs READ on each topic of group " + request.name() + ".");
      }
    }
  }

  /**
   * Requires ALTER on the cluster from a user who changes their own password without presenting the current one. An API
   * key, token or certificate alone must not suffice, because the new password would outlive that credential.
   */
  public void requireWithoutPassword(SecurityImage image, Caller client, AdminRequest<?> request) {
    if (request instanceof AlterSecurityRequest alter && alter.isPasswordChangeOf(client.principal())) {
      try {
        requireOnCluster(image, client, ALTER);
      } catch (OttlaException denied) {
        throw new OttlaException(denied.code(), "Not authorized: to change your own password, authenticate with the"
            + " current password. With other credentials, this needs ALTER on the cluster.");
      }
    }
  }

  private void requireOnQueue(SecurityImage image, Caller client, AlterQueueRequest request) {
    QueueDefinition queue = request.definition();
    if (request.action() == AlterQueueRequest.Action.DELETE) {
      require(image, client, DELETE, ResourceType.GROUP, queue.name());
      return;
    }
    require(image, client, AclOperation.READ, ResourceType.GROUP, queue.name());
    require(image, client, AclOperation.READ, ResourceType.TOPIC, request.topic());
    boolean put = request.action() == AlterQueueRequest.Action.PUT;
    String deadLetters = queue.settings().deadLetterTopic();
    if (put && deadLetters != null) {
      require(image, client, AclOperation.WRITE, ResourceType.TOPIC, deadLetters);
    }
    // A new secret lets its holder forge requests to the receiver, so a rotation needs the same permission as PUT.
    if (queue.webhook() != null && (put || request.action() == AlterQueueRequest.Action.ROTATE_SECRET)) {
      requireOnCluster(image, client, ALTER);
    }
  }

  private void requireOnRegistry(SecurityImage image, Caller client, RegistryRequest<?> request) {
    String subject = request.subject();
    // An import chooses an id, which all subjects share.
    if (subject == null || (request instanceof RegisterSchemaRequest register && register.id() != null)) {
      requireOnCluster(image, client, ALTER_CONFIGS);
      return;
    }
    switch (request) {
      case RegisterSchemaRequest register -> {
        require(image, client, AclOperation.WRITE, ResourceType.SUBJECT, subject);
        register.content().references()
            .forEach(reference -> require(image, client, DESCRIBE, ResourceType.SUBJECT, reference.subject()));
      }
      case RaiseSchemaIdRequest _ -> requireOnCluster(image, client, ALTER_CONFIGS);
      case DeleteSubjectRequest _ -> require(image, client, DELETE, ResourceType.SUBJECT, subject);
      case AlterRegistryConfigRequest _,AlterRegistryModeRequest _ ->
          require(image, client, ALTER_CONFIGS, ResourceType.SUBJECT, subject);
    }
  }

  private void requireOnCluster(SecurityImage image, Caller client, AclOperation operation) {
    require(image, client, operation, ResourceType.CLUSTER, Acl.CLUSTER_NAME);
  }
}
