package io.ottla.broker.security;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.ottla.broker.security.Credentials.Bearer;
import io.ottla.broker.security.Credentials.Certificate;
import io.ottla.broker.security.Credentials.Malformed;
import io.ottla.broker.security.Credentials.Password;
import io.ottla.common.config.CertificateNames;
import io.ottla.common.config.ClientSecurity;
import io.ottla.common.config.Mechanism;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.security.ApiKey;
import io.ottla.common.security.Caller;
import io.ottla.common.security.ScramMechanism;
import io.ottla.common.security.SecurityImage;
import io.ottla.common.security.User;
import io.ottla.common.security.access.Audit;
import io.ottla.common.time.MonotonicClock;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import javax.crypto.KeyGenerator;
import javax.crypto.Mac;
import org.jspecify.annotations.Nullable;

/**
 * Authenticates requests. Every request carries its credentials, so a verified credential is cached by its HMAC until
 * it expires or its user or API key changes. Thread-safe; callers may block.
 */
public final class Authenticator implements AutoCloseable {
  private static final long CACHE_BYTES = 8L << 20;
  private static final int MAX_NAME = 256;
  private static final String BASIC = name(Mechanism.BASIC);
  private static final String BEARER = name(Mechanism.BEARER);
  private static final String MTLS = name(Mechanism.MTLS);
  private static final String SCRAM = "scram";
  private static final String NAME_TOO_LONG = "The user name is longer than " + MAX_NAME + " characters.";

  private final ClientSecurity settings;
  private final Supplier<SecurityImage> image;
  private final @Nullable AccessTokens tokens;
  private final LongSupplier wallClock;
  private final MeterRegistry meters;
  private final PasswordAuthenticator passwords;
  private final CertificateNames certificateNames;
  private final Mac hmac = newHmac();
  private final IdentityCache cache = new IdentityCache(CACHE_BYTES);

  /** The parts that identify credentials. Only the mechanism and the name may be logged. */
  private record Claim(String mechanism, String name, String secret) {
    static Claim of(Credentials credentials) {
      return switch (credentials) {
        case Password(String name, String secret) -> new Claim(BASIC, name, secret);
        case Bearer(String token) -> new Claim(BEARER, "", token);
        case Certificate(X509Certificate certificate, long expiresMs) ->
            new Claim(MTLS, certificate.getSubjectX500Principal().getName(),
                certificate.getSerialNumber() + " " + expiresMs);
        case Malformed malformed -> new Claim(malformed.mechanism(), "", "");
      };
    }
  }

  /**
   * @param tokens verifies access tokens; null if no issuer is configured
   * @param wallClock milliseconds since the epoch
   */
  public Authenticator(ClientSecurity settings, Supplier<SecurityImage> image, @Nullable AccessTokens tokens,
      MonotonicClock clock, LongSupplier wallClock, MeterRegistry meters) {
    this.settings = settings;
    this.certificateNames = settings.certificateNames();
    this.image = image;
    this.tokens = tokens;
    this.passwords = new PasswordAuthenticator(new Passwords(Runtime.getRuntime().availableProcessors()), clock);
    this.wallClock = wallClock;
    this.meters = meters;
    settings.mechanisms().forEach(mechanism -> {
      counter(name(mechanism), true);
      counter(name(mechanism), false);
    });
    if (settings.mechanisms().contains(Mechanism.BASIC)) {
      counter(SCRAM, true);
      counter(SCRAM, false);
    }
  }

  private static Mac newHmac() {
    try {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(KeyGenerator.getInstance("HmacSHA256").generateKey());
      return mac;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("HmacSHA256 is not available in this JDK", e);
    }
  }

  /**
   * Authenticates a new request. A long-lived request checks its credentials again with
   * {@link Authentication#revalidate}.
   *
   * @param credentials null if the client has presented none
   * @param host the client's address
   * @param connection an object that is the same for all requests of one connection, and unreachable after the
   *     connection is closed
   * @throws OttlaException AUTHENTICATION_FAILED; THROTTLED after repeated failures; BUSY if the credentials cannot be
   *     verified at the moment
   */
  public Authentication authenticate(@Nullable Credentials credentials, String host, Object connection) {
    if (credentials == null || settings.mechanisms().isEmpty()) {
      if (!settings.anonymousAllowed()) {
        throw new OttlaException(ErrorCode.AUTHENTICATION_FAILED, "Authentication is required to use this API.");
      }
      return new Authentication(Caller.anonymous(host), false, () -> true);
    }
    return authentication(identity(credentials, host, connection), host);
  }

  /**
   * Starts a SCRAM exchange for a user name or the ID of an API key. The result does not reveal whether the name
   * exists.
   *
   * @throws OttlaException AUTHENTICATION_FAILED if the name is too long
   */
  public ScramChallenge scramChallenge(ScramMechanism mechanism, String name, String host) {
    if (name.length() > MAX_NAME) {
      throw rejectScram(host, NAME_TOO_LONG);
    }
    return new ScramChallenge(image.get(), mechanism, name);
  }

  /**
   * Completes a SCRAM exchange. A proof is valid for only one exchange, so it is never cached.
   *
   * @param authMessage the transcript of the exchange that the client has signed ({@code AuthMessage} in RFC 5802)
   * @throws OttlaException AUTHENTICATION_FAILED; THROTTLED after repeated failures
   */
  public Authentication authenticate(ScramChallenge challenge, byte[] authMessage, byte[] proof, String host) {
    Supplier<VerifiedIdentity> verification =
        () -> challenge.verify(authMessage, proof, image.get(), wallClock.getAsLong());
    return authentication(recorded(SCRAM, challenge.name(), host, () -> {
      if (challenge.isForApiKey()) {
        return verification.get();
      }
      requirePasswordsEnabled();
      return passwords.withBackOff(challenge.name(), host, verification);
    }), host);
  }

  /** Counts and audits a SCRAM message that the adapter cannot accept, and returns the exception to throw. */
  public OttlaException rejectScram(String host, String reason) {
    return recordFailure(SCRAM, "", host, new RejectedCredentials(reason));
  }

  private Authentication authentication(VerifiedIdentity identity, String host) {
    return new Authentication(caller(identity, host), identity.isByPassword(), () -> isValid(identity),
        identity.endMs());
  }

  private static Caller caller(VerifiedIdentity identity, String host) {
    return new Caller("User:" + identity.name(), identity.groups(), host);
  }

  private boolean isValid(VerifiedIdentity identity) {
    return identity.isValid(image.get(), wallClock.getAsLong());
  }

  /** Returns the cached result, or verifies the credentials and updates the cache, the metrics and the audit log. */
  VerifiedIdentity identity(Credentials credentials, String host, Object connection) {
    Claim claim = Claim.of(credentials);
    ByteBuffer fingerprint = fingerprint(claim);
    VerifiedIdentity identity = cache.get(fingerprint);
    if (identity != null && isValid(identity)
        && (!identity.isByPassword() || passwords.admits(identity.name(), fingerprint, host, connection))) {
      return identity;
    }
    identity = recorded(claim.mechanism(), claim.name(), host, () -> switch (credentials) {
      case Password password -> password(password, fingerprint, host, connection);
      case Bearer bearer -> bearer(bearer.token());
      case Certificate certificate -> certificate(claim.name(), certificate.expiresMs());
      case Malformed malformed -> throw new RejectedCredentials(malformed.reason());
    });
    cache.put(fingerprint, identity);
    return identity;
  }

  /** Runs a verification, and records its outcome in the metrics and the audit log. */
  private VerifiedIdentity recorded(String mechanism, String name, String host,
      Supplier<VerifiedIdentity> verification) {
    VerifiedIdentity identity;
    try {
      identity = verification.get();
    } catch (OttlaException e) {
      throw recordFailure(mechanism, name, host, e);
    }
    counter(mechanism, true).increment();
    Audit.authenticated(caller(identity, host), mechanism);
    return identity;
  }

  private OttlaException recordFailure(String mechanism, String name, String host, OttlaException failure) {
    counter(mechanism, false).increment();
    if (failure instanceof RejectedCredentials rejected) {
      Audit.authenticationFailed(rejected.user().isEmpty() ? name : rejected.user(), host, mechanism,
          rejected.reason());
    } else {
      Audit.authenticationFailed(name, host, mechanism, failure.getMessage());
    }
    return failure;
  }

  private ByteBuffer fingerprint(Claim claim) {
    try {
      Mac mac = (Mac) hmac.clone();
      // The length prefix prevents different pairs of name and secret from producing the same text.
      String text = claim.mechanism() + " " + claim.name().length() + " " + claim.name() + claim.secret();
      return ByteBuffer.wrap(mac.doFinal(text.getBytes(StandardCharsets.UTF_8)));
    } catch (CloneNotSupportedException e) {
      throw new IllegalStateException("the HmacSHA256 implementation does not support cloning", e);
    }
  }

  /** Returns the user that a certificate names, without authenticating that user. */
  public Optional<String> userOf(Certificate credentials) {
    return certificateNames.user(credentials.certificate().getSubjectX500Principal().getName());
  }

  private VerifiedIdentity certificate(String subject, long expiresMs) {
    if (wallClock.getAsLong() >= expiresMs) {
      throw new RejectedCredentials("The client certificate or its issuer expired at " + Instant.ofEpochMilli(expiresMs)
          + ". Connect with a renewed certificate, without resuming the TLS session.");
    }
    String user = certificateNames.user(subject).orElseThrow(() -> new RejectedCredentials(
        "No rule in ssl.principal.mapping.rules matches the subject of this certificate."));
    return enabled(VerifiedIdentity.external(user, Set.of(), expiresMs));
  }

  private VerifiedIdentity password(Password given, ByteBuffer fingerprint, String host, Object connection) {
    String name = given.name();
    if (name.length() > MAX_NAME) {
      throw new RejectedCredentials(NAME_TOO_LONG);
    }
    ApiKey key = image.get().keys().get(name);
    if (key != null) {
      return apiKey(key, given.secret());
    }
    requirePasswordsEnabled();
    User user = image.get().user(name).filter(User::enabled).orElse(null);
    return passwords.verify(name, user, given.secret(), fingerprint, host, connection);
  }

  private void requirePasswordsEnabled() {
    if (!settings.mechanisms().contains(Mechanism.BASIC)) {
      throw new RejectedCredentials("Password authentication is not enabled on this broker.");
    }
  }

  private VerifiedIdentity bearer(String value) {
    int dot = value.indexOf('.');
    ApiKey key = dot < 0 ? null : image.get().keys().get(value.substring(0, dot));
    if (key != null) {
      return apiKey(key, value.substring(dot + 1));
    }
    if (tokens == null) {
      throw new RejectedCredentials("This is not a valid API key, and access tokens are not enabled on this broker.");
    }
    return enabled(tokens.check(value, wallClock.getAsLong()));
  }

  private VerifiedIdentity enabled(VerifiedIdentity external) {
    if (image.get().user(external.name()).filter(user -> !user.enabled()).isPresent()) {
      throw new RejectedCredentials("User " + external.name() + " is disabled.", external.name(),
          "the user is disabled");
    }
    return external;
  }

  private VerifiedIdentity apiKey(ApiKey key, String secret) {
    if (!key.matches(secret)) {
      throw new RejectedCredentials(PasswordAuthenticator.WRONG, key.id(), "wrong secret for the API key");
    }
    VerifiedIdentity identity =
        image.get().user(key.user()).filter(User::enabled).map(user -> VerifiedIdentity.of(user, key)).orElseThrow(
            () -> new RejectedCredentials(PasswordAuthenticator.WRONG, key.id(),
                "user " + key.user() + " is disabled"));
    if (!isValid(identity)) {
      throw new RejectedCredentials(PasswordAuthenticator.WRONG, key.id(), "the API key has expired");
    }
    return identity;
  }

  private Counter counter(String mechanism, boolean success) {
    return Counter.builder("ottla.auth").description("Authentication attempts, excluding cache hits")
        .tag("mechanism", mechanism).tag("result", success ? "success" : "failure").register(meters);
  }

  private static String name(Mechanism mechanism) {
    return mechanism.name().toLowerCase(Locale.ROOT);
  }

  @Override
  public void close() {
    passwords.close();
  }
}
