package io.ottla.broker.access;

import io.ottla.broker.access.AuthorizedGroups.Requirement;
import io.ottla.broker.coordinator.GroupCall;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.access.Rights;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.Caller;
import io.ottla.common.security.ResourceType;
import io.ottla.common.security.SecurityImage;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides again what clients of other brokers may do here. A call without clients is of a broker itself, or of one that
 * does not say for whom it is. The other broker may know of a right that this one does not know yet, so nothing is
 * denied before this one has caught up. Blocks then. Any thread.
 */
public final class ForwardedRights {
  private static final Duration PATIENCE = Duration.ofMillis(200);

  private final Rights rights;
  private final BrokerView view;

  /** By these rights, and the lists in the metadata as they are now. */
  public ForwardedRights(Rights rights, BrokerView view) {
    this.rights = rights;
    this.view = view;
  }

  /**
   * Goes on only if all of these clients may do this to a topic.
   *
   * @throws OttlaException NOT_AUTHORIZED; or while that is uncertain NOT_LEADER, for writes BUSY: others wait for them
   */
  public void require(@Nullable List<Caller> clients, AclOperation operation, UUID topicId) {
    ErrorCode uncertain = operation == AclOperation.WRITE ? ErrorCode.BUSY : ErrorCode.NOT_LEADER;
    require(clients, uncertain, onTopic(operation, topicId));
  }

  /**
   * As the other form, for a call to a group's coordinator.
   *
   * @throws OttlaException NOT_AUTHORIZED, or NOT_COORDINATOR while that is uncertain
   */
  public void require(@Nullable List<Caller> clients, GroupCall<?> call) {
    require(clients, ErrorCode.NOT_COORDINATOR, needed -> AuthorizedGroups.require(call, needed));
  }

  private void require(@Nullable List<Caller> clients, ErrorCode uncertain, Consumer<Requirement> needs) {
    if (clients == null || allow(clients, needs)) {
      return;
    }
    if (!catchUp()) {
      // Of several clients each is asked for alone then, so that none waits for another's rights.
      throw new OttlaException(clients.size() > 1 ? ErrorCode.NOT_AUTHORIZED : uncertain,
          "This broker does not know for certain at the moment who may do what.");
    }
    SecurityImage lists = view.image().security();
    clients.forEach(client -> needs
        .accept((operation, type, name) -> rights.require(lists, client, operation, type, name)));
  }

  /** Whether all of these clients may do this to a topic by what this broker knows now. Never blocks. */
  public boolean allowNow(@Nullable List<Caller> clients, AclOperation operation, UUID topicId) {
    return clients == null || allow(clients, onTopic(operation, topicId));
  }

  private Consumer<Requirement> onTopic(AclOperation operation, UUID topicId) {
    return needed -> view.image().topic(topicId)
        .ifPresent(topic -> needed.require(operation, ResourceType.TOPIC, topic.name()));
  }

  private boolean allow(List<Caller> clients, Consumer<Requirement> needs) {
    SecurityImage lists = view.image().security();
    AtomicBoolean denied = new AtomicBoolean();
    clients.forEach(client -> needs.accept((operation, type, name) -> {
      if (!rights.allow(lists, client, operation, type, name)) {
        denied.set(true);
      }
    }));
    return !denied.get();
  }

  private boolean catchUp() {
    try {
      return view.catchUp(PATIENCE);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
