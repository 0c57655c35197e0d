package io.ottla.broker.queue.webhook;

import io.ottla.broker.queue.core.Message;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.Webhook;
import org.jspecify.annotations.Nullable;

/** Posts records to the URLs of subscriptions. Thread-safe. */
@FunctionalInterface
public interface WebhookSender {
  /**
   * The outcome of one attempt.
   *
   * @param status the receiver's HTTP status, or null if there was no response
   * @param error a description of the outcome, which contains nothing from the response's body
   * @param retryAfterMs the wait that the receiver has requested, or 0
   */
  record Result(@Nullable Integer status, String error, long retryAfterMs) {}

  /** Makes one attempt, and blocks for at most the webhook's timeout. */
  Result send(QueueDefinition subscription, Webhook webhook, WebhookContent content, Message message);
}
