package io.ottla.common.metadata.queue;

import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The destination of a push subscription. The secrets are stored as they are, because brokers sign with them.
 *
 * @param oldSecret the secret before the last rotation, which also signs until {@code oldSecretUntilMs}
 */
public record Webhook(String url, int timeoutMs, State state, String secret, @Nullable String oldSecret,
    long oldSecretUntilMs) {
  private static final Pattern ORIGIN =
      Pattern.compile("(?i)(https?)://(\\[[^]]+]|[^/?#:@]+)(:\\d+)?(?![^/?#])");

  public enum State {
    ACTIVE,
    PAUSED,
    /** The receiver has responded with status 410. */
    DISABLED
  }

  public Webhook in(State next) {
    return new Webhook(url, timeoutMs, next, secret, oldSecret, oldSecretUntilMs);
  }

  /** Returns the secrets that sign a request at this time, the current one first. */
  public List<String> secretsAt(long nowMs) {
    return oldSecret == null || nowMs >= oldSecretUntilMs ? List.of(secret) : List.of(secret, oldSecret);
  }

  /** Returns the URL's scheme, host and port. Unlike the path and the query, they contain no token. */
  public String origin() {
    Matcher parts = ORIGIN.matcher(url);
    if (!parts.lookingAt()) {
      return "an invalid URL"; // brokers reject it
    }
    String scheme = parts.group(1).toLowerCase(Locale.ROOT);
    return scheme + "://" + parts.group(2)
        + Objects.requireNonNullElse(parts.group(3), scheme.equals("https") ? ":443" : ":80");
  }

  /** Omits the secrets and the URL, which may contain a token, because this text may be logged. */
  @Override
  public String toString() {
    return "Webhook[" + state + "]";
  }
}
