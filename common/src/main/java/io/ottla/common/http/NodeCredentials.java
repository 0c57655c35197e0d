package io.ottla.common.http;

import io.netty.handler.ssl.NotSslRecordException;
import io.netty.handler.ssl.SslContext;
import io.ottla.common.config.ConfigException;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.config.SecretFiles;
import io.ottla.common.process.NodeThreads;
import io.ottla.common.random.RandomSource;
import io.ottla.common.random.SecureRandomSource;
import io.ottla.common.security.node.NodeAuthException;
import io.ottla.common.security.node.ServedSessions;
import io.ottla.formats.security.CallerSession;
import io.ottla.formats.security.NodeSecret;
import io.ottla.formats.security.NodeSecrets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.web.server.Ssl.ClientAuth;

/**
 * The shared secrets and the certificate with which this node authenticates to other nodes and verifies them. The
 * secret files are reloaded every few seconds; if a reload fails, the previous secrets stay in use. This class is
 * thread-safe.
 */
public final class NodeCredentials implements AutoCloseable {
  /** The credentials of a node without secrets, which neither signs requests nor requires signatures. */
  public static final NodeCredentials NONE = new NodeCredentials(null, null, "", false, null, false);
  /** The path of the handshake that starts a session. */
  public static final String SESSION_PATH = "/session";
  /** The header that carries the handshake and the signatures of requests and responses. */
  public static final String HEADER = "Ottla-Session";
  private static final Logger LOG = LoggerFactory.getLogger(NodeCredentials.class);
  private static final long RELOAD_INTERVAL_MS = 5_000;
  /** How long plaintext is used for a peer without TLS before TLS is tried again. */
  private static final long PLAIN_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final long LOG_EVERY_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final int MAX_LOGGED = 1_000;
  private static final Set<PosixFilePermission> TOO_OPEN = PosixFilePermissions.fromString("----wxrwx");

  private final @Nullable Path controllerFile;
  private final @Nullable Path brokerFile;
  private final boolean required;
  private final @Nullable Tls tls;
  private final boolean tlsRequired;
  /** For each peer, the {@code nanoTime} at which it was last found not to support TLS. */
  private final Map<String, Long> plainPeers = new ConcurrentHashMap<>();
  private final RandomSource random = new SecureRandomSource();
  private final CountDownLatch closed = new CountDownLatch(1);
  private volatile NodeSecrets secrets;
  private volatile String clusterId;
  private final Map<Peer, PeerSession.State> sessions = new ConcurrentHashMap<>();
  private String lastReloadError = "";
  private final Map<String, Long> logged = new LinkedHashMap<>() {
    private static final long serialVersionUID = 1L;

    @Override
    protected boolean removeEldestEntry(Map.Entry<String, Long> eldest) {
      return size() > MAX_LOGGED;
    }
  };

  /** Identifies a session: the peer's address, and whether the peer must have the controllers' secret. */
  private record Peer(String address, boolean asController) {}

  private NodeCredentials(@Nullable Path controllerFile, @Nullable Path brokerFile, String clusterId, boolean required,
      @Nullable Tls tls, boolean tlsRequired) {
    this.tls = tls;
    this.tlsRequired = tlsRequired;
    this.controllerFile = controllerFile;
    this.brokerFile = brokerFile;
    this.clusterId = clusterId;
    this.required = required;
    this.secrets = read();
  }

  /** Loads the credentials without any SSL bundles. */
  public static NodeCredentials of(NodeConfig config) {
    return of(config, new DefaultSslBundleRegistry());
  }

  /** Loads the configured secrets and certificate. Throws {@link ConfigException} if they are unreadable or invalid. */
  public static NodeCredentials of(NodeConfig config, SslBundles bundles) {
    return load(config, bundle -> new Tls("ssl.bundle.internal", bundle, bundles, ClientAuth.NEED));
  }

  static NodeCredentials load(NodeConfig config, Function<String, Tls> tlsOfBundle) {
    NodeConfig.Secrets settings = config.secrets();
    if (settings.brokerFile() == null) {
      return NONE;
    }
    NodeCredentials credentials = new NodeCredentials(settings.controllerFile(), settings.brokerFile(),
        Objects.requireNonNullElse(config.clusterId(), ""), !settings.optional(),
        settings.sslBundle() == null ? null : tlsOfBundle.apply(settings.sslBundle()),
        !settings.sslOptional());
    NodeThreads.start("ottla-secrets", credentials::follow);
    return credentials;
  }

  private NodeSecrets read() {
    NodeSecrets read = new NodeSecrets(read(controllerFile), read(brokerFile));
    if (!Collections.disjoint(read.controllers(), read.brokers())) {
      throw new ConfigException(controllerFile + " and " + brokerFile
          + " hold the same secret; brokers could vote with it, so give the controllers a different secret");
    }
    return read;
  }

  /** Returns the secrets in a file, or none without a file. Throws {@link ConfigException} if it is invalid. */
  public static List<NodeSecret> read(@Nullable Path file) {
    if (file == null) {
      return List.of();
    }
    try {
      return NodeSecret.parse(SecretFiles.text(file));
    } catch (IOException e) {
      throw new ConfigException("cannot read the secret in " + file + ": " + e);
    } catch (IllegalArgumentException e) {
      throw new ConfigException(file + " " + e.getMessage());
    }
  }

  private void follow() {
    try {
      warmUp();
      report("node_secrets_read");
      warnIfExposed(controllerFile);
      warnIfExposed(brokerFile);
      while (!closed.await(RELOAD_INTERVAL_MS, TimeUnit.MILLISECONDS)) {
        reload();
      }
    } catch (InterruptedException e) {
      LOG.debug("event=secrets_thread_interrupted"); // Not expected; if it happens, the thread exits.
    }
  }

  private static void warnIfExposed(@Nullable Path file) {
    try {
      if (file != null && !Collections.disjoint(Files.getPosixFilePermissions(file), TOO_OPEN)) {
        LOG.warn("event=node_secret_exposed file={} remedy=\"other users can read it; chmod 0640\"", file);
      }
    } catch (IOException | UnsupportedOperationException e) {
      LOG.debug("event=permissions_unknown file={}", file, e);
    }
  }

  void reload() {
    try {
      NodeSecrets now = read();
      lastReloadError = "";
      if (!now.equals(secrets)) {
        secrets = now;
        report("node_secrets_changed");
      }
    } catch (ConfigException e) {
      if (!lastReloadError.equals(e.getMessage())) {
        lastReloadError = String.valueOf(e.getMessage());
        LOG.error("event=node_secrets_unreadable remedy=\"{}; the previously loaded secrets remain in use\"",
            lastReloadError);
      }
    }
  }

  /** Loads the signing classes in advance, so that the first requests after start-up do not wait for class loading. */
  private void warmUp() {
    CallerSession.Hello hello = hello();
    ServedSessions served = new ServedSessions(random);
    try {
      CallerSession session = hello.complete(served.begin(secrets, clusterId, hello.text(), 0));
      if (session != null) {
        String signature = session.sign("GET", "/", new byte[0]).text();
        served.check(secrets, "GET", "/", signature, 0).signResponse(200, new byte[0]);
      }
    } catch (NodeAuthException e) {
      LOG.debug("event=warm_up_failed", e); // The secrets changed during the warm-up.
    }
  }

  /** Logs the fingerprints of the secrets, so that an operator can see which nodes already have a new secret. */
  private void report(String event) {
    LOG.info("event={} controllers={} brokers={}", event, fingerprints(secrets.controllers()),
        fingerprints(secrets.brokers()));
  }

  private static List<String> fingerprints(List<NodeSecret> secrets) {
    return secrets.stream().map(NodeSecret::fingerprint).toList();
  }

  PeerSession.State sessionWith(String address, boolean asController) {
    return sessions.computeIfAbsent(new Peer(address, asController), _ -> new PeerSession.State());
  }

  NodeSecrets secrets() {
    return secrets;
  }

  /** Returns the secrets that all brokers share. */
  public List<NodeSecret> brokerSecrets() {
    return secrets.brokers();
  }

  /** Returns whether this node has secrets. */
  public boolean present() {
    return brokerFile != null;
  }

  /** Returns whether this node exchanges requests only with nodes that have a secret. */
  boolean required() {
    return required;
  }

  /** Returns the TLS configuration for connections between nodes, or null if TLS is disabled. */
  public @Nullable Tls tls() {
    return tls;
  }

  /** Returns whether this node rejects plaintext connections when TLS is enabled. */
  boolean tlsRequired() {
    return tlsRequired;
  }

  /** Returns the SSL context for a new connection to the peer, or null if the connection should use plaintext. */
  public @Nullable SslContext tlsWith(String peer) {
    Long plain = plainPeers.get(peer);
    return tls == null || (plain != null && System.nanoTime() - plain < PLAIN_NANOS) ? null : tls.clientContext();
  }

  /**
   * Handles a failed TLS handshake and returns whether to fall back to plaintext. The fallback applies only if the peer
   * does not support TLS and the cluster is still migrating to TLS.
   */
  public boolean handshakeFailed(String peer, SSLException failure) {
    boolean plain = failure instanceof NotSslRecordException;
    if (plain && !tlsRequired) {
      plainPeers.put(peer, System.nanoTime());
      warnOfPlain(peer);
      return true;
    }
    if ((plain || failure instanceof SSLHandshakeException) && shouldLog("handshake " + peer)) {
      LOG.warn("event=node_tls_failed peer={} reason=\"{}\" remedy=\"compare the certificates and CAs of both nodes, "
          + "and the host names in the certificates\"", peer, failure.getMessage());
    }
    return false;
  }

  void warnOfPlain(String peer) {
    if (shouldLog("plain " + peer)) {
      LOG.warn("event=node_without_tls peer={} remedy=\"when this warning stops, all nodes use TLS; then restart them "
          + "without ssl.internal.optional\"", peer);
    }
  }

  String clusterId() {
    return clusterId;
  }

  /** Sets the cluster id. Afterwards, nodes of other clusters are rejected even if they have the same secret. */
  public void belongTo(String cluster) {
    clusterId = cluster;
  }

  /** Returns the handshake message that starts a session with a peer. */
  public CallerSession.Hello hello() {
    return hello(secrets);
  }

  /** Returns the handshake message for a controller, which must prove the controllers' secret if this node has it. */
  CallerSession.Hello helloToController() {
    NodeSecrets known = secrets;
    return hello(known.controllers().isEmpty() ? known : new NodeSecrets(known.controllers(), List.of()));
  }

  private CallerSession.Hello hello(NodeSecrets shown) {
    return CallerSession.Hello.of(shown, random.nextUuid().toString(), clusterId);
  }

  /**
   * Completes the handshake and returns the session. Returns null if the peer has no secrets yet and secrets are
   * optional.
   *
   * @param responseHeader the value of the session header in the peer's response
   * @throws PeerException if either node cannot authenticate the other
   */
  public @Nullable CallerSession completeHandshake(CallerSession.Hello hello, String peer, int status,
      @Nullable String responseHeader)
      throws PeerException {
    if (status == 404 && !required) {
      return null;
    }
    CallerSession session = status == 200 && responseHeader != null ? hello.complete(responseHeader) : null;
    if (session == null) {
      String reason = peer + switch (status) {
        case 400 -> " requires TLS";
        case 404 -> " has no secret";
        default -> " has a different secret or cluster.id";
      };
      if (shouldLog("called " + peer)) {
        LOG.warn("event=node_auth_failed reason=\"{}\" remedy=\"compare the fingerprints in event=node_secrets_read on"
            + " both nodes\"", reason);
      }
      throw PeerException.notSent(false, reason, null);
    }
    return session;
  }

  /** Rate-limits warnings that can occur many times per second. Returns true at most once a minute for each key. */
  synchronized boolean shouldLog(String key) {
    Long last = logged.get(key);
    if (last != null && System.nanoTime() - last < LOG_EVERY_NANOS) {
      return false;
    }
    logged.put(key, System.nanoTime());
    return true;
  }

  @Override
  public void close() {
    closed.countDown();
  }
}
