package io.ottla.broker.access;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.ottla.common.access.Audit;
import io.ottla.common.config.CertificateNames;
import io.ottla.common.config.ClientSecurity;
import io.ottla.common.config.Mechanism;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.security.ApiKey;
import io.ottla.common.security.Caller;
import io.ottla.common.security.SecurityImage;
import io.ottla.common.security.User;
import io.ottla.common.time.MonotonicClock;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.Locale;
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
public final class Logins implements AutoCloseable {
  private static final long CACHE_BYTES = 8L << 20;
  private static final int MAX_NAME = 256;
  private static final String BASIC = name(Mechanism.BASIC);
  private static final String BEARER = name(Mechanism.BEARER);
  private static final String MTLS = name(Mechanism.MTLS);
  private static final String OTHER = "other";
  private static final byte FROM_HEADER = 0;
  private static final byte FROM_CERTIFICATE = 1;

  private final ClientSecurity settings;
  private final Supplier<SecurityImage> image;
  private final @Nullable AccessTokens tokens;
  private final LongSupplier wallClock;
  private final MeterRegistry meters;
  private final PasswordLogins passwords;
  private final CertificateNames certificateNames;
  private final Mac hmac = newHmac();
  private final LoginCache cache = new LoginCache(CACHE_BYTES);

  /**
   * @param image the current users and API keys
   * @param tokens verifies access tokens; null if no issuer is configured
   * @param wallClock milliseconds since the epoch
   */
  public Logins(ClientSecurity settings, Supplier<SecurityImage> image, @Nullable AccessTokens tokens,
      MonotonicClock clock, LongSupplier wallClock, MeterRegistry meters) {
    this.settings = settings;
    this.certificateNames = settings.certificateNames();
    this.image = image;
    this.tokens = tokens;
    this.passwords = new PasswordLogins(new Passwords(Runtime.getRuntime().availableProcessors()), clock);
    this.wallClock = wallClock;
    this.meters = meters;
    settings.mechanisms().forEach(mechanism -> {
      counter(name(mechanism), true);
      counter(name(mechanism), false);
    });
  }

  private static Mac newHmac() {
    try {
      Mac mac = Mac.getInstance("HmacSHA256");
      mac.init(KeyGenerator.getInstance("HmacSHA256").generateKey());
      return mac;
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has HMAC", e);
    }
  }

  /**
   * Authenticates a new request. A long-lived request checks its credentials again with
   * {@link Authentication#revalidate}.
   *
   * @param credentials the value of the {@code Authorization} header, or null
   * @param host the client's address
   * @param certificate the client's verified certificate, or null; it is used only if there are no other credentials
   * @param connection an object that is the same for all requests of one connection, and unreachable after the
   *     connection is closed
   * @throws OttlaException AUTHENTICATION_FAILED; THROTTLED after repeated failures; BUSY if the credentials cannot be
   *     verified at the moment
   */
  public Authentication authenticate(@Nullable String credentials, String host, @Nullable X509Certificate certificate,
      Object connection) {
    Login login;
    if (credentials == null && certificate != null) {
      login = byCertificate(certificate, host);
    } else if (credentials != null && !settings.mechanisms().isEmpty()) {
      login = byHeader(credentials, host, connection);
    } else if (settings.anonymousAllowed()) {
      return new Authentication(Caller.anonymous(host), false, () -> true);
    } else {
      throw new OttlaException(ErrorCode.AUTHENTICATION_FAILED, "Log in to use this API.");
    }
    return new Authentication(caller(login, host), login.isByPassword(), () -> isValid(login));
  }

  private static Caller caller(Login login, String host) {
    return new Caller("User:" + login.name(), login.groups(), host);
  }

  private boolean isValid(Login login) {
    return login.isValid(image.get(), wallClock.getAsLong());
  }

  private Login byCertificate(X509Certificate certificate, String host) {
    String subject = certificate.getSubjectX500Principal().getName();
    ByteBuffer fingerprint = fingerprint(FROM_CERTIFICATE, certificate.getSerialNumber() + " " + subject);
    Login cached = cache.get(fingerprint);
    if (cached != null && isValid(cached)) {
      return cached;
    }
    return verify(MTLS, subject, host, fingerprint,
        () -> enabled(Login.external(certificateNames.user(subject).orElseThrow(() -> new RejectedCredentials(
            "No rule in ssl.principal.mapping.rules matches the subject of this certificate.")), Set.of(),
            Long.MAX_VALUE)));
  }

  private Login byHeader(String credentials, String host, Object connection) {
    ByteBuffer fingerprint = fingerprint(FROM_HEADER, credentials);
    Login cached = cache.get(fingerprint);
    if (cached != null && isValid(cached)
        && (!cached.isByPassword() || passwords.admits(cached.name(), fingerprint, host, connection))) {
      return cached;
    }
    int space = credentials.indexOf(' ');
    String scheme = credentials.substring(0, Math.max(0, space));
    String value = credentials.substring(space + 1).strip();
    if (scheme.equalsIgnoreCase(BASIC)) {
      String[] pair = decodeBasic(value);
      return verify(BASIC, pair.length == 0 ? "" : pair[0], host, fingerprint,
          () -> basic(pair, fingerprint, host, connection));
    }
    if (scheme.equalsIgnoreCase(BEARER)) {
      return verify(BEARER, "", host, fingerprint, () -> bearer(value));
    }
    return verify(OTHER, "", host, fingerprint, () -> {
      throw new RejectedCredentials("The scheme of the Authorization header must be Basic or Bearer.");
    });
  }

  /** Runs a verification, and records its outcome in the cache, the metrics and the audit log. */
  private Login verify(String mechanism, String claimedName, String host, ByteBuffer fingerprint,
      Supplier<Login> verification) {
    Login login;
    try {
      login = verification.get();
    } catch (OttlaException e) {
      counter(mechanism, false).increment();
      if (e instanceof RejectedCredentials rejected) {
        Audit.notLoggedIn(rejected.user().isEmpty() ? claimedName : rejected.user(), host, mechanism,
            rejected.reason());
      } else {
        Audit.notLoggedIn(claimedName, host, mechanism, e.getMessage());
      }
      throw e;
    }
    counter(mechanism, true).increment();
    Audit.loggedIn(caller(login, host), mechanism);
    cache.put(fingerprint, login);
    return login;
  }

  /** @param source keeps the text of a header from matching the cache entry of a certificate */
  private ByteBuffer fingerprint(byte source, String text) {
    try {
      Mac mac = (Mac) hmac.clone();
      mac.update(source);
      return ByteBuffer.wrap(mac.doFinal(text.getBytes(StandardCharsets.UTF_8)));
    } catch (CloneNotSupportedException e) {
      throw new IllegalStateException("the JDK's own HMAC can be cloned", e);
    }
  }

  /** Returns the name and the password, or an empty array if the value is malformed. */
  private static String[] decodeBasic(String value) {
    String text;
    try {
      text = new String(Base64.getDecoder().decode(value), StandardCharsets.UTF_8);
    } catch (IllegalArgumentException e) {
      return new String[0];
    }
    int colon = text.indexOf(':');
    return colon < 0 || colon > MAX_NAME || text.chars().anyMatch(Character::isISOControl)
        ? new String[0]
        : new String[] {text.substring(0, colon), text.substring(colon + 1)};
  }

  private Login basic(String[] pair, ByteBuffer fingerprint, String host, Object connection) {
    if (pair.length == 0) {
      throw new RejectedCredentials("Basic credentials must be the Base64 encoding of user:password,"
          + " without a line break or other control character.");
    }
    String name = pair[0];
    ApiKey key = image.get().keys().get(name);
    if (key != null) {
      return apiKey(key, pair[1]);
    }
    if (!settings.mechanisms().contains(Mechanism.BASIC)) {
      throw new RejectedCredentials("Password authentication is not enabled on this broker.");
    }
    User user = image.get().user(name).filter(User::enabled).orElse(null);
    return passwords.verify(name, user, pair[1], fingerprint, host, connection);
  }

  private Login bearer(String value) {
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

  private Login enabled(Login external) {
    if (image.get().user(external.name()).filter(user -> !user.enabled()).isPresent()) {
      throw new RejectedCredentials("User " + external.name() + " is disabled.", external.name(),
          "the user is disabled");
    }
    return external;
  }

  private Login apiKey(ApiKey key, String secret) {
    if (!key.matches(secret)) {
      throw new RejectedCredentials(PasswordLogins.WRONG, key.id(), "wrong secret for the API key");
    }
    Login login = image.get().user(key.user()).filter(User::enabled).map(user -> Login.of(user, key)).orElseThrow(
        () -> new RejectedCredentials(PasswordLogins.WRONG, key.id(), "user " + key.user() + " is disabled"));
    if (!isValid(login)) {
      throw new RejectedCredentials(PasswordLogins.WRONG, key.id(), "the API key has expired");
    }
    return login;
  }

  private Counter counter(String mechanism, boolean success) {
    return Counter.builder("ottla.auth").description("Logins that were checked, without those known from before")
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
