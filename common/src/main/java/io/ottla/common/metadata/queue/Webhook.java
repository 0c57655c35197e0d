package io.ottla.common.metadata.queue;

import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The destination of a push subscription. The secrets are stored as they are, because brokers sign with them.
 *
 * @param oldSecret the secret before the last rotation, which also signs until {@code oldSecretUntilMs}
 * @param restarts the number of new URLs and resumes, each of which makes the waiting retries due; null until the first
 *     of them
 * @param decode whether records with a schema id are posted as JSON, or null if only those of a typed topic are
 * @param rateLimitPerSecond the limit on requests, or null
 * @param headers the custom request headers, or null if there are none
 */
public record Webhook(String url, int timeoutMs, State state, String secret, @Nullable String oldSecret,
    long oldSecretUntilMs, @Nullable Long restarts, @Nullable Boolean decode,
    @Nullable Integer rateLimitPerSecond, @Nullable List<Header> headers) {
  public enum State {
    ACTIVE,
    PAUSED,
    /** The receiver has responded with status 410. */
    DISABLED
  }

  /**
   * A custom request header.
   *
   * @param secret the value, or null if the header was restored from a backup, which has only its name. Tools that
   *     print metadata mask every field with this name.
   */
  public record Header(String name, @Nullable String secret) {
    /** Returns the value, which every header of an active subscription has. */
    public String value() {
      return Objects.requireNonNull(secret, name);
    }

    @Override
    public String toString() {
      return name;
    }
  }

  public Webhook {
    headers = headers == null || headers.isEmpty() ? null : List.copyOf(headers);
    if (state == State.ACTIVE && lacksValues(headers)) {
      throw new IllegalArgumentException("an active subscription lacks the values of its headers " + headers);
    }
  }

  public Webhook(String url, int timeoutMs, State state, String secret, @Nullable String oldSecret,
      long oldSecretUntilMs, @Nullable Long restarts, @Nullable Boolean decode) {
    this(url, timeoutMs, state, secret, oldSecret, oldSecretUntilMs, restarts, decode, null, null);
  }

  public Webhook(String url, int timeoutMs, State state, String secret, @Nullable String oldSecret,
      long oldSecretUntilMs) {
    this(url, timeoutMs, state, secret, oldSecret, oldSecretUntilMs, null, null);
  }

  public Webhook decoding(@Nullable Boolean next) {
    return new Webhook(url, timeoutMs, state, secret, oldSecret, oldSecretUntilMs, restarts, next, rateLimitPerSecond,
        headers);
  }

  public Webhook limitedTo(@Nullable Integer perSecond) {
    return new Webhook(url, timeoutMs, state, secret, oldSecret, oldSecretUntilMs, restarts, decode, perSecond,
        headers);
  }

  public Webhook sending(List<Header> next) {
    return new Webhook(url, timeoutMs, state, secret, oldSecret, oldSecretUntilMs, restarts, decode, rateLimitPerSecond,
        next);
  }

  /** Returns this webhook with a new secret. The current secret also signs until {@code untilMs} if it is kept. */
  public Webhook rotatedTo(String next, boolean keepsOld, long untilMs) {
    return new Webhook(url, timeoutMs, state, next, keepsOld ? secret : null, untilMs, restarts, decode,
        rateLimitPerSecond, headers);
  }

  public List<Header> customHeaders() {
    return headers == null ? List.of() : headers;
  }

  /** Returns whether any of the headers has no value. */
  public static boolean lacksValues(@Nullable List<Header> headers) {
    return headers != null && headers.stream().anyMatch(header -> header.secret() == null);
  }

  /** Returns the total length of the names and values of the custom headers. */
  public int headerCharacters() {
    return customHeaders().stream()
        .mapToInt(header -> header.name().length() + Objects.requireNonNullElse(header.secret(), "").length()).sum();
  }

  public Webhook in(State next) {
    return new Webhook(url, timeoutMs, next, secret, oldSecret, oldSecretUntilMs, restarts, decode, rateLimitPerSecond,
        headers);
  }

  /** Returns this webhook as the next revision of another, with the restarts of both. */
  public Webhook succeeding(Webhook previous) {
    Long total = previous.restarts;
    if (isNewOrResumed(previous)) {
      total = Objects.requireNonNullElse(total, 0L) + 1;
    }
    return new Webhook(url, timeoutMs, state, secret, oldSecret, oldSecretUntilMs, total, decode, rateLimitPerSecond,
        headers);
  }

  /** Returns whether the URL has changed, or the subscription was resumed, since an earlier revision. */
  public boolean hasRestartedSince(Webhook earlier) {
    return isNewOrResumed(earlier) || !Objects.equals(restarts, earlier.restarts);
  }

  private boolean isNewOrResumed(Webhook earlier) {
    return !url.equals(earlier.url) || (state == State.ACTIVE && earlier.state != State.ACTIVE);
  }

  /** Returns the secrets that sign a request at this time, the current one first. */
  public List<String> secretsAt(long nowMs) {
    return oldSecret == null || nowMs >= oldSecretUntilMs ? List.of(secret) : List.of(secret, oldSecret);
  }

  /** Returns the URL's scheme, host and port. Unlike the path and the query, they contain no token. */
  public String origin() {
    if (!url.matches("(?is)https?://(\\[[^]/?#]+]|[^/?#:@]+)(:\\d+)?([/?#].*)?")) {
      return "an invalid URL"; // brokers reject it
    }
    String[] parts = url.split("[/?#]", 4); // the scheme with its colon, an empty string, the authority and the rest
    String scheme = parts[0].toLowerCase(Locale.ROOT);
    String defaultPort = scheme.equals("https:") ? ":443" : ":80";
    return scheme + "//" + parts[2] + (parts[2].matches("(?s).*:\\d+") ? "" : defaultPort);
  }

  /** Omits the secrets, the headers and the URL, which may contain a token, because this text may be logged. */
  @Override
  public String toString() {
    return "Webhook[" + state + "]";
  }
}
