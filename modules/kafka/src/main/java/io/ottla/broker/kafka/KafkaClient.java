package io.ottla.broker.kafka;

import io.ottla.broker.admission.ThrottledException;
import io.ottla.broker.admission.UserLimits;
import io.ottla.broker.coordinator.core.RequestOrigin;
import io.ottla.broker.kafka.sasl.SaslSession;
import io.ottla.broker.security.Authentication;
import io.ottla.broker.security.Credentials;
import io.ottla.common.config.KafkaSecurity;
import io.ottla.common.error.OttlaException;
import io.ottla.common.security.Caller;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

/**
 * What the broker knows about the client of one connection: its identity, its software, and the state that handlers
 * keep for it. Only the connection's reader changes the identity and the software.
 */
final class KafkaClient {
  private static final AtomicLong ACCEPTED = new AtomicLong();

  private final long number = ACCEPTED.incrementAndGet();
  private final KafkaServices services;
  private final KafkaListener listener;
  private final String host;
  private final Handle handle = new Handle();
  private final ConnectionState connectionState;
  private final SaslSession sasl;
  private final Map<Class<?>, Object> state = new ConcurrentHashMap<>(2);
  private Credentials.@Nullable Certificate certificate;
  private volatile boolean countedByCertificate;
  private ClientSoftware.Library library = ClientSoftware.Library.UNKNOWN;
  private @Nullable Runnable uncountLibrary;
  private long requests;
  private long handshakeMs = RequestOrigin.NO_HANDSHAKE;

  /** Stands for the connection in tables that outlive it, so that they do not retain its buffers. */
  private static final class Handle implements UserLimits.Connection {
    private volatile boolean open = true;

    @Override
    public boolean isOpen() {
      return open;
    }
  }

  KafkaClient(KafkaServices services, KafkaListener listener, String host) {
    this.services = services;
    this.listener = listener;
    this.host = host;
    this.connectionState = new ConnectionState(services.retryMemory(), services.clock());
    this.sasl = new SaslSession(listener.mechanisms(), host, handle, services.wallClock());
  }

  /** Returns the position of the connection in the order in which this process has accepted its connections. */
  long number() {
    return number;
  }

  String host() {
    return host;
  }

  String listenerName() {
    return listener.address().name();
  }

  UserLimits.Connection connection() {
    return handle;
  }

  /** Records that the reader is about to send an ApiVersions response. */
  void onHandshake() {
    if (handshakeMs == RequestOrigin.NO_HANDSHAKE && requests == 0) {
      handshakeMs = services.clock().millis();
    }
  }

  /** Returns the origin of the request that the reader has just read. */
  RequestOrigin nextOrigin() {
    return new RequestOrigin(handle, ++requests, handshakeMs);
  }

  ConnectionState connectionState() {
    return connectionState;
  }

  SaslSession sasl() {
    return sasl;
  }

  <T> T state(Class<T> type, Supplier<T> factory) {
    return type.cast(state.computeIfAbsent(type, _ -> factory.get()));
  }

  void setCertificate(Credentials.@Nullable Certificate certificate) {
    this.certificate = certificate;
    if (certificate != null && listener.security().certificates()) {
      services.authenticator().userOf(certificate).ifPresent(this::countFor);
    }
  }

  private void countFor(String user) {
    try {
      services.admission().claim(Caller.user(user, host), handle);
      countedByCertificate = true;
    } catch (ThrottledException e) {
      // The client may still authenticate as another user with SASL.
    }
  }

  /**
   * Returns whether the connection counts towards the limit of its certificate's user, so that it may stay idle before
   * its first request. Thread-safe.
   */
  boolean isCountedByCertificate() {
    return countedByCertificate;
  }

  void setLibrary(ClientSoftware.Library library) {
    this.library = library;
    connectionState.onLibrary(library);
  }

  /**
   * Returns the authentication for a request that needs one. As over HTTP, a client that has sent no other credentials
   * is identified by its certificate, or is anonymous.
   */
  Authentication authenticate(ApiKeys key) throws CloseException {
    KafkaSecurity security = listener.security();
    Credentials credentials = security.certificates() ? certificate : null;
    Authentication authentication = sasl.authentication();
    if (sasl.isInProgress() || (authentication == null && credentials == null && !security.anonymous())) {
      throw CloseReason.NOT_AUTHENTICATED.because("the client sent a " + key.name
          + " request before it had authenticated; this listener uses " + security.protocol());
    }
    if (authentication == null) {
      try {
        authentication = services.authenticator().authenticate(credentials, host, handle);
      } catch (OttlaException e) {
        throw CloseReason.AUTHENTICATION_FAILED.because(String.valueOf(e.getMessage()));
      }
      sasl.skip(authentication);
      claimConnection();
    }
    if (!authentication.stillValid().getAsBoolean()) {
      throw CloseReason.CREDENTIALS_INVALID.because("the credentials have expired or were revoked");
    }
    return authentication;
  }

  /** Counts the connection towards the limit of its user, if the client has authenticated. */
  void claimConnection() throws CloseException {
    Authentication authentication = sasl.authentication();
    if (authentication != null) {
      try {
        services.admission().claim(authentication.caller(), handle);
      } catch (ThrottledException e) {
        throw CloseReason.CONNECTION_LIMIT.because(String.valueOf(e.getMessage()));
      }
    }
  }

  /** Reports the client's software once. Only an authenticated client may create time series and audit entries. */
  void reportLibrary(Authentication authentication, @Nullable String clientId) {
    if (uncountLibrary == null) {
      uncountLibrary =
          services.software().connected(library, authentication.caller(), Objects.requireNonNullElse(clientId, ""));
    }
  }

  void close() {
    handle.open = false;
    connectionState.close();
    if (uncountLibrary != null) {
      uncountLibrary.run();
    }
    for (Object one : state.values()) {
      if (one instanceof AutoCloseable closeable) {
        try {
          closeable.close();
        } catch (Exception e) {
          throw new IllegalStateException("cannot close the state of a connection", e);
        }
      }
    }
  }
}
