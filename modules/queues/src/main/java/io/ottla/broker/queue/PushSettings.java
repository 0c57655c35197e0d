package io.ottla.broker.queue;

import io.ottla.broker.queue.webhook.WebhookSignature;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.queue.Webhook;
import io.ottla.common.random.RandomSource;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The webhook that a client has specified.
 *
 * @param secret null to create a secret for a new subscription, and to keep the secret of an existing one
 * @param decode see {@link Webhook#decode}
 * @param headers null to keep the custom headers of an existing subscription. Headers without values apply only to a
 *     new subscription, which is then paused.
 */
public record PushSettings(String url, int timeoutMs, @Nullable String secret, @Nullable Boolean decode,
    @Nullable Integer rateLimitPerSecond, @Nullable List<Webhook.Header> headers) {
  Webhook create(RandomSource random) {
    return new Webhook(url, timeoutMs, Webhook.lacksValues(headers) ? Webhook.State.PAUSED : Webhook.State.ACTIVE,
        Objects.requireNonNullElseGet(secret, () -> WebhookSignature.newSecret(random)), null, 0, null, decode,
        rateLimitPerSecond, headers);
  }

  Webhook replace(Webhook old) {
    boolean keepsHeaders = headers == null || Webhook.lacksValues(headers);
    // The caller may not know the stored values, and must not obtain them at a URL of its choice. On a shared host,
    // another path is another receiver.
    if (keepsHeaders && old.headers() != null && !url.equals(old.url())) {
      throw ErrorCode.INCOMPLETE_REQUEST.exception("The stored headers are not sent to a new URL. Specify 'headers' "
          + "again with their values, or as {} to remove them.");
    }
    String next = Objects.requireNonNullElse(secret, old.secret());
    boolean kept = next.equals(old.secret());
    return new Webhook(url, timeoutMs, old.state(), next, kept ? old.oldSecret() : null,
        kept ? old.oldSecretUntilMs() : 0, null, decode, rateLimitPerSecond, keepsHeaders ? old.headers() : headers);
  }

  /** Omits the secrets and the URL, which may contain a token. */
  @Override
  public String toString() {
    return "PushSettings";
  }
}
