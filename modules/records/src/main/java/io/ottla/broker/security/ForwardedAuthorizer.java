package io.ottla.broker.security;

import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.Caller;
import io.ottla.common.security.SecurityImage;
import io.ottla.common.security.access.AclEnforcer;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes the clients on whose behalf another broker has forwarded a request. A request without clients comes from a
 * broker itself. The sender may know an ACL that this broker has not applied yet, so this class blocks to catch up with
 * the metadata before it denies a request. Thread-safe.
 */
public final class ForwardedAuthorizer {
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofMillis(200);

  private final AclEnforcer enforcer;
  private final BrokerView view;

  public ForwardedAuthorizer(AclEnforcer enforcer, BrokerView view) {
    this.enforcer = enforcer;
    this.view = view;
  }

  /**
   * Checks that all of these clients may perform the operation on the topic.
   *
   * @throws OttlaException NOT_AUTHORIZED if a client is denied. If this broker's ACLs may be out of date, a read gets
   *     NOT_LEADER instead, and a write gets BUSY, which brokers do not retry because other writes queue behind it
   */
  public void require(@Nullable List<Caller> clients, AclOperation operation, UUID topicId) {
    require(clients, operation == AclOperation.WRITE ? ErrorCode.BUSY : ErrorCode.NOT_LEADER,
        image -> Action.onTopic(operation, topicId, image));
  }

  /**
   * Checks that all of these clients may perform the actions of a request to a coordinator.
   *
   * @throws OttlaException NOT_AUTHORIZED, or NOT_COORDINATOR while this broker's ACLs may be out of date
   */
  public void require(@Nullable List<Caller> clients, Function<MetadataImage, List<Action>> actions) {
    require(clients, ErrorCode.NOT_COORDINATOR, actions);
  }

  /**
   * @param actions supplies the actions to authorize; called again after a metadata catch-up
   */
  private void require(@Nullable List<Caller> clients, ErrorCode uncertain,
      Function<MetadataImage, List<Action>> actions) {
    if (clients == null || allow(clients, actions.apply(view.image()))) {
      return;
    }
    if (!catchUp()) {
      // NOT_AUTHORIZED makes the sender split a shared batch, so that no client waits for another client's ACLs.
      throw new OttlaException(clients.size() > 1 ? ErrorCode.NOT_AUTHORIZED : uncertain,
          "Cannot authorize the request: this broker's ACLs may be out of date. Retry the request.");
    }
    SecurityImage acls = view.image().security();
    clients.forEach(
        client -> actions.apply(view.image())
            .forEach(one -> enforcer.require(acls, client, one.operation(), one.type(), one.name())));
  }

  /** Returns whether this broker's current ACLs allow the operation for all of these clients. Never blocks. */
  public boolean allowNow(@Nullable List<Caller> clients, AclOperation operation, UUID topicId) {
    return clients == null || allow(clients, Action.onTopic(operation, topicId, view.image()));
  }

  private boolean allow(List<Caller> clients, List<Action> actions) {
    SecurityImage acls = view.image().security();
    return clients.stream().allMatch(client -> actions.stream()
        .allMatch(one -> enforcer.allow(acls, client, one.operation(), one.type(), one.name())));
  }

  private boolean catchUp() {
    try {
      return view.catchUp(CATCH_UP_TIMEOUT);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
