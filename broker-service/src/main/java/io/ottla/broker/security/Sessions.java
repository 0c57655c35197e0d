package io.ottla.broker.security;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.security.ApiKey;
import io.ottla.common.security.Caller;
import io.ottla.common.security.SecurityImage;
import io.ottla.common.security.User;
import io.ottla.common.wire.WireJson;
import io.ottla.formats.security.Hmac;
import io.ottla.formats.security.NodeSecret;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Stateless sessions for browsers: a signed token names the user and the credential that was verified at sign-in. Every
 * broker accepts the token until it expires or that credential changes. Thread-safe.
 *
 * <p>The signing key depends on the brokers' shared secret and on the stored hash of the credential, so a backup of the
 * users is not enough to forge a token. An access token has no stored hash. Without a shared secret, its session is
 * therefore signed with a random key, and is valid only on the broker that created it.
 */
public final class Sessions {
  public static final long MAX_AGE_MS = Duration.ofHours(8).toMillis();
  static final long MAX_IDLE_MS = Duration.ofMinutes(30).toMillis();
  private static final long RENEW_AFTER_MS = Duration.ofMinutes(1).toMillis();
  /** Browsers discard a cookie of more than 4,096 bytes, including its name. */
  private static final int MAX_TOKEN_LENGTH = 4_000;

  private final Authenticator authenticator;
  private final Supplier<SecurityImage> image;
  private final Supplier<List<NodeSecret>> secrets;
  private final LongSupplier wallClock;
  private final String localSecret = UUID.randomUUID().toString();

  /**
   * @param keyId the API key that the user signed in with, if any
   * @param external whether the user signed in with an access token
   */
  record Claims(String user, Set<String> groups, @Nullable String keyId, boolean external, long usedMs, long endMs) {
    Claims {
      Objects.requireNonNull(user);
      groups = Set.copyOf(groups);
    }
  }

  /** @param renewal a token with a later idle timeout, or null if the presented token is recent */
  public record Resumed(Authentication authentication, @Nullable String renewal) {}

  /** @param secrets returns the brokers' shared secrets; the first one signs, and all of them verify */
  public Sessions(Authenticator authenticator, Supplier<SecurityImage> image, Supplier<List<NodeSecret>> secrets,
      LongSupplier wallClock) {
    this.authenticator = authenticator;
    this.image = image;
    this.secrets = secrets;
    this.wallClock = wallClock;
  }

  /**
   * Verifies a password, an API key or an access token like {@link Authenticator#authenticate}, and returns a token.
   */
  public String start(Credentials credentials, String host, Object connection) {
    VerifiedIdentity identity = authenticator.identity(credentials, host, connection);
    long nowMs = wallClock.getAsLong();
    ApiKey key = identity.key();
    String token = sign(new Claims(identity.name(), identity.groups(), key == null ? null : key.id(),
        identity.user() == null, nowMs, Math.min(identity.endMs(), nowMs + MAX_AGE_MS)), identity);
    if (token.length() > MAX_TOKEN_LENGTH) {
      throw ErrorCode.INVALID_REQUEST
          .exception("This access token names too many groups to fit into a session cookie. Sign in with an API key.");
    }
    return token;
  }

  /**
   * Authenticates a request with a token. A session never counts as the user's password.
   *
   * @throws OttlaException AUTHENTICATION_FAILED if the session has ended or the token is not authentic
   */
  public Resumed resume(String token, String host) {
    int dot = token.indexOf('.');
    String payload = token.substring(0, Math.max(0, dot));
    Claims claims = token.length() > MAX_TOKEN_LENGTH ? null : parse(payload);
    VerifiedIdentity identity = claims == null ? null : identity(claims);
    long nowMs = wallClock.getAsLong();
    if (claims == null || identity == null
        || keys(identity).stream().noneMatch(key -> Hmac.matches(token.substring(dot + 1), key, payload))
        || nowMs - claims.usedMs() >= MAX_IDLE_MS || !isValid(claims, identity)) {
      throw ErrorCode.AUTHENTICATION_FAILED.exception("The session has ended. Sign in again.");
    }
    return new Resumed(
        new Authentication(new Caller("User:" + claims.user(), claims.groups(), host), false,
            () -> isValid(claims, identity), claims.endMs()),
        nowMs - claims.usedMs() < RENEW_AFTER_MS ? null
            : sign(new Claims(claims.user(), claims.groups(), claims.keyId(), claims.external(), nowMs, claims.endMs()),
                identity));
  }

  private boolean isValid(Claims claims, VerifiedIdentity identity) {
    long nowMs = wallClock.getAsLong();
    return nowMs < claims.endMs() && identity.isValid(image.get(), nowMs);
  }

  private static @Nullable Claims parse(String payload) {
    try {
      return WireJson.read(Base64.getUrlDecoder().decode(payload), Claims.class);
    } catch (IOException | IllegalArgumentException e) {
      return null;
    }
  }

  /** Returns the identity with the current state of the credential that the claims name, or null if it is gone. */
  private @Nullable VerifiedIdentity identity(Claims claims) {
    if (claims.external()) {
      return VerifiedIdentity.external(claims.user(), claims.groups(), claims.endMs());
    }
    SecurityImage now = image.get();
    User user = now.user(claims.user()).filter(User::enabled).orElse(null);
    if (user == null) {
      return null;
    }
    if (claims.keyId() == null) {
      return user.hasPassword() ? VerifiedIdentity.of(user) : null;
    }
    ApiKey key = now.keys().get(claims.keyId());
    return key != null && key.user().equals(user.name()) ? VerifiedIdentity.of(user, key) : null;
  }

  private String sign(Claims claims, VerifiedIdentity identity) {
    String payload = Base64.getUrlEncoder().withoutPadding().encodeToString(WireJson.write(claims));
    return payload + "." + Hmac.of(keys(identity).getFirst(), payload);
  }

  private List<SecretKey> keys(VerifiedIdentity identity) {
    ApiKey key = identity.key();
    User user = identity.user();
    String stored = key != null ? key.hash() : user != null ? user.verifier() : "";
    List<NodeSecret> shared = secrets.get();
    if (shared.isEmpty()) {
      return List.of(key(stored.isEmpty() ? localSecret : stored));
    }
    return shared.stream().map(secret -> key(Hmac.of(secret.key(), "console session", stored))).toList();
  }

  private static SecretKey key(String material) {
    return new SecretKeySpec(material.getBytes(StandardCharsets.UTF_8), "HmacSHA256");
  }
}
