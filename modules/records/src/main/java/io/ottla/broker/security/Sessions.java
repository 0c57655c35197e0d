package io.ottla.broker.security;

import io.ottla.common.config.ClientSecurity;
import io.ottla.common.config.Mechanism;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.security.ApiKey;
import io.ottla.common.security.Caller;
import io.ottla.common.security.EndedSessions;
import io.ottla.common.security.SecurityImage;
import io.ottla.common.security.User;
import io.ottla.common.wire.WireJson;
import io.ottla.common.wire.admin.EndSessionsRequest;
import io.ottla.formats.security.Hmac;
import io.ottla.formats.security.NodeSecret;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;
import org.jspecify.annotations.Nullable;

/**
 * Stateless sessions for browsers: a signed token names the user and the credential that was verified at sign-in. Every
 * broker accepts the token until it expires, its credential or mechanism is no longer accepted, or the metadata lists
 * it as {@link EndedSessions ended}. Thread-safe.
 *
 * <p>The signing key depends on the stored hash of the credential, and on the brokers' shared secret or the cluster's
 * random secret. Backups have neither. A broker that has neither uses a secret of its own, so no other broker accepts
 * its sessions.
 */
public final class Sessions {
  public static final long MAX_AGE_MS = Duration.ofHours(8).toMillis();
  static final long MAX_IDLE_MS = Duration.ofMinutes(30).toMillis();
  private static final long RENEW_AFTER_MS = Duration.ofMinutes(1).toMillis();
  /** Browsers discard a cookie of more than 4,096 bytes, including its name. */
  private static final int MAX_TOKEN_LENGTH = 4_000;
  private static final String PURPOSE = "console session";

  private final Authenticator authenticator;
  private final ClientSecurity settings;
  private final String issuer;
  private final Supplier<MetadataImage> image;
  private final Supplier<List<NodeSecret>> secrets;
  private final LongSupplier wallClock;
  private final String localSecret = UUID.randomUUID().toString();

  /**
   * @param keyId the API key that the user signed in with, if any
   * @param external whether the user signed in with an access token
   * @param issuer for an access token, the digest of the settings that it was accepted with
   * @param signInIndex the broker's metadata index at sign-in
   */
  record Claims(String user, Set<String> groups, @Nullable String keyId, boolean external, @Nullable String issuer,
      long signInIndex, long usedMs, long endMs) {
    Claims {
      Objects.requireNonNull(user);
      groups = Set.copyOf(groups);
    }

    Claims usedAt(long nowMs) {
      return new Claims(user, groups, keyId, external, issuer, signInIndex, nowMs, endMs);
    }
  }

  /** @param renewal a token with a later idle timeout, or null if the presented token is recent */
  public record Resumed(Authentication authentication, @Nullable String renewal) {}

  private record Verified(Claims claims, VerifiedIdentity identity, BooleanSupplier stillValid) {}

  /** @param secrets returns the brokers' shared secrets; the first one signs, and all of them verify */
  public Sessions(Authenticator authenticator, ClientSecurity settings, Supplier<MetadataImage> image,
      Supplier<List<NodeSecret>> secrets,
      LongSupplier wallClock) {
    this.authenticator = authenticator;
    this.settings = settings;
    ClientSecurity.Issuer accepted = settings.issuer();
    this.issuer = Hmac.digest(WireJson.write(
        List.of(accepted.name(), accepted.audience(), accepted.principalClaim(), accepted.groupsClaim())));
    this.image = image;
    this.secrets = secrets;
    this.wallClock = wallClock;
  }

  /**
   * Verifies a password, an API key or an access token like {@link Authenticator#authenticate}, and returns a token.
   */
  public String start(Credentials credentials, String host, Object connection) {
    long index = image.get().index(); // Read first, so that a revocation during the verification counts.
    VerifiedIdentity identity = authenticator.identity(credentials, host, connection);
    long nowMs = wallClock.getAsLong();
    ApiKey key = identity.key();
    boolean external = identity.user() == null;
    String token = sign(new Claims(identity.name(), identity.groups(), key == null ? null : key.id(),
        external, external ? issuer : null, index, nowMs, Math.min(identity.endMs(), nowMs + MAX_AGE_MS)), identity);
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
    Verified session = verify(token)
        .orElseThrow(() -> ErrorCode.AUTHENTICATION_FAILED.exception("The session has ended. Sign in again."));
    Claims claims = session.claims();
    long nowMs = wallClock.getAsLong();
    return new Resumed(
        new Authentication(new Caller("User:" + claims.user(), claims.groups(), host), false, session.stillValid(),
            claims.endMs()),
        nowMs - claims.usedMs() < RENEW_AFTER_MS ? null : sign(claims.usedAt(nowMs), session.identity()));
  }

  /** Returns the request that ends a token's session, or empty if the token is not valid. */
  public Optional<EndSessionsRequest> signOut(String token) {
    return verify(token).map(Verified::claims)
        .map(claims -> new EndSessionsRequest(claims.user(), claims.signInIndex()));
  }

  private Optional<Verified> verify(String token) {
    int dot = token.indexOf('.');
    String payload = token.substring(0, Math.max(0, dot));
    Claims claims = token.length() > MAX_TOKEN_LENGTH ? null : parse(payload);
    VerifiedIdentity identity = claims == null ? null : identity(claims);
    if (claims == null || identity == null
        || keys(identity).stream().noneMatch(key -> Hmac.matches(token.substring(dot + 1), key, payload))
        || wallClock.getAsLong() - claims.usedMs() >= MAX_IDLE_MS) {
      return Optional.empty();
    }
    String userKey = EndedSessions.keyOf(claims.user());
    BooleanSupplier stillValid = () -> {
      SecurityImage now = image.get().security();
      long nowMs = wallClock.getAsLong();
      return nowMs < claims.endMs() && identity.isValid(now, nowMs)
          && !now.endedSessions().includes(userKey, claims.signInIndex());
    };
    return stillValid.getAsBoolean() ? Optional.of(new Verified(claims, identity, stillValid)) : Optional.empty();
  }

  private static @Nullable Claims parse(String payload) {
    try {
      return WireJson.read(Base64.getUrlDecoder().decode(payload), Claims.class);
    } catch (IOException | IllegalArgumentException e) {
      return null;
    }
  }

  /** Returns the identity with the current state of the credential that the claims name, or null if not accepted. */
  private @Nullable VerifiedIdentity identity(Claims claims) {
    if (claims.external()) {
      return settings.mechanisms().contains(Mechanism.BEARER) && issuer.equals(claims.issuer())
          ? VerifiedIdentity.external(claims.user(), claims.groups(), claims.endMs())
          : null;
    }
    SecurityImage now = image.get().security();
    User user = now.user(claims.user()).filter(User::enabled).orElse(null);
    if (user == null) {
      return null;
    }
    if (claims.keyId() == null) {
      return user.hasPassword() && settings.mechanisms().contains(Mechanism.BASIC) ? VerifiedIdentity.of(user) : null;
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
    String seed = image.get().security().scram().seed();
    List<NodeSecret> shared = secrets.get();
    if (shared.isEmpty()) {
      return List.of(key(Hmac.of(key(seed.isEmpty() ? localSecret : seed), PURPOSE, stored)));
    }
    // The seed ties a session to the cluster whose metadata can end it: a restored cluster may have the same users and
    // the same shared secret.
    return shared.stream().map(secret -> key(Hmac.of(secret.key(), PURPOSE, seed + stored))).toList();
  }

  private static SecretKey key(String material) {
    return new SecretKeySpec(material.getBytes(StandardCharsets.UTF_8), "HmacSHA256");
  }
}
