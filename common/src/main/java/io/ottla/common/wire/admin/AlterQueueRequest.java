package io.ottla.common.wire.admin;

import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.Webhook;
import java.util.Locale;

/**
 * The request body of {@code POST /cluster/v1/queues}: a compare-and-set operation on the definition of a queue or a
 * subscription. It fails with INVALID_UPDATE_VERSION unless the definition is the next revision of the stored one.
 *
 * @param topic the name of the queue's topic, for authorization
 * @param definition the new definition, or with {@link Action#DELETE} the one to delete
 */
public record AlterQueueRequest(Action action, String topic,
    QueueDefinition definition) implements AdminRequest<AlterTopicConfigsResponse> {
  /** The client's operation, which determines the required permissions. */
  public enum Action {
    PUT,
    SEEK,
    PAUSE,
    RESUME,
    DISABLE,
    ROTATE_SECRET,
    /** A coordinator gives a queue its secret for dead letters. */
    ADD_SECRET,
    DELETE,
    /** A share consumer creates its group's queue for a topic, with the group's settings. */
    JOIN
  }

  /** Returns the entry for the audit log. */
  @Override
  public String toString() {
    Webhook webhook = definition.webhook();
    String destination = webhook == null ? "" : " to " + webhook.origin();
    return action.name().toLowerCase(Locale.ROOT).replace('_', ' ') + " " + definition.kind().label() + " "
        + definition.name() + " on topic " + topic
        + (action == Action.PUT || action == Action.JOIN ? " with " + definition.settings() + destination : "");
  }
}
