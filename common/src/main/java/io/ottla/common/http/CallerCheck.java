package io.ottla.common.http;

import io.ottla.common.config.Role;
import io.ottla.common.random.SecureRandomSource;
import io.ottla.common.security.node.NodeAuthException;
import io.ottla.common.security.node.NodeAuthFailure;
import io.ottla.common.security.node.ServedSessions;
import io.ottla.common.tomcat.AnyHostProtocol;
import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.servlet.http.HttpServletResponseWrapper;
import java.io.IOException;
import java.security.cert.X509Certificate;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The authentication filter of the internal server. It admits requests from nodes of this cluster, and rejects all
 * other requests without revealing the reason. This class is thread-safe.
 */
final class CallerCheck {
  private static final Logger LOG = LoggerFactory.getLogger(CallerCheck.class);
  private static final String CALL = "io.ottla.call";
  private static final String CHECK = "io.ottla.check";
  /** The path prefix for requests between controllers. Brokers and tools may only send GET requests to these paths. */
  private static final String RAFT = "/raft/";
  /**
   * The path for stored credentials. Backups may GET it with any node secret; resetting or restoring users requires the
   * controllers' secret.
   */
  private static final String CREDENTIALS = "/cluster/v1/credentials";

  private final NodeCredentials credentials;
  private final ServedSessions sessions = new ServedSessions(new SecureRandomSource());
  private final Map<NodeAuthFailure, LongAdder> refused = new EnumMap<>(NodeAuthFailure.class);

  CallerCheck(NodeCredentials credentials) {
    this.credentials = credentials;
    for (NodeAuthFailure reason : NodeAuthFailure.COUNTED) {
      refused.put(reason, new LongAdder());
    }
  }

  long refused(NodeAuthFailure reason) {
    return Objects.requireNonNull(refused.get(reason)).sum();
  }

  /** Authenticates a request. Returns the response that the handler must use, or null if one has already been sent. */
  @Nullable
  HttpServletResponse admit(HttpServletRequest request, HttpServletResponse response) throws NodeAuthException {
    if (AllowedHosts.isBrowser(request)) {
      // Without secrets, a web page could otherwise change a node or, through DNS rebinding, read its metadata.
      throw new NodeAuthException(NodeAuthFailure.NO_CREDENTIAL);
    }
    if (!credentials.present()) {
      return response;
    }
    if (credentials.tls() != null) {
      request.setAttribute(CHECK, this);
      if (!AnyHostProtocol.isEncrypted(request)) {
        credentials.warnOfPlain(request.getRemoteAddr());
      } else if (expiryCheck(request).getAsBoolean()) {
        logCertificate(request.getRemoteAddr(), "renew the peer's certificate chain, which has expired");
        throw new NodeAuthException(NodeAuthFailure.CERTIFICATE);
      }
    }
    String shown = request.getHeader(NodeCredentials.HEADER);
    if (request.getRequestURI().equals(NodeCredentials.SESSION_PATH)) {
      response.setHeader(NodeCredentials.HEADER, sessions.begin(credentials.secrets(), credentials.clusterId(),
          shown == null ? "" : shown, nowMs()));
      response.setContentLength(0);
      return null;
    }
    if (shown == null && !credentials.required()) {
      if (credentials.shouldLog("open " + request.getRemoteAddr())) {
        LOG.warn("event=node_without_secret peer={} remedy=\"when this warning stops, all nodes have their secrets; "
            + "then restart them without secret.optional\"", request.getRemoteAddr());
      }
      return response;
    }
    String query = request.getQueryString();
    ServedSessions.Call call = sessions.check(credentials.secrets(), request.getMethod(),
        request.getRequestURI() + (query == null ? "" : "?" + query), shown == null ? "" : shown, nowMs());
    if (call.role() != Role.CONTROLLER && needsControllerSecret(request)) {
      throw new NodeAuthException(NodeAuthFailure.ROLE);
    }
    request.setAttribute(CALL, call);
    return new SignedResponse(response, call);
  }

  private static boolean needsControllerSecret(HttpServletRequest request) {
    String path = request.getRequestURI();
    return !request.getMethod().equals("GET") && (path.startsWith(RAFT) || path.equals(CREDENTIALS));
  }

  static boolean isSigned(HttpServletRequest request) {
    return request.getAttribute(CALL) != null;
  }

  /** Rejects a body that does not match the request's signature. */
  static void requireSigned(HttpServletRequest request, byte[] body) throws NodeAuthException {
    if (request.getAttribute(CALL) instanceof ServedSessions.Call call) {
      call.requireBody(body);
    }
  }

  /** Signs the response if the request was signed. */
  static void sign(HttpServletResponse response, byte[] body) {
    if (response instanceof SignedResponse signed) {
      signed.sign(body);
    }
  }

  /** Returns a check of whether the caller's certificate has expired, which stays usable after the request. */
  static BooleanSupplier expiryCheck(HttpServletRequest request) {
    Tls tls = request.getAttribute(CHECK) instanceof CallerCheck check ? check.credentials.tls() : null;
    return tls == null ? () -> false : tls.expiryCheck(Tls.peerChain(request));
  }

  /** Returns the caller's identity according to its certificate. */
  static CertifiedNode certified(HttpServletRequest request) {
    return request.getAttribute(CHECK) instanceof CallerCheck check
        ? Tls.peerChain(request).stream().findFirst().map(leaf -> check.certified(leaf, request.getRemoteAddr()))
            .orElse(CertifiedNode.ANY)
        : CertifiedNode.ANY;
  }

  private CertifiedNode certified(X509Certificate certificate, String peer) {
    return CertifiedNode.of(certificate, why -> {
      Objects.requireNonNull(refused.get(NodeAuthFailure.CERTIFICATE)).increment();
      logCertificate(peer, "give each node its own certificate: " + why);
    });
  }

  private void logCertificate(String peer, String remedy) {
    if (credentials.shouldLog("certificate " + peer)) {
      LOG.warn("event=node_auth_refused peer={} reason={} remedy=\"{}\"", peer, NodeAuthFailure.CERTIFICATE, remedy);
    }
  }

  void reject(HttpServletRequest request, HttpServletResponse response, NodeAuthFailure reason) {
    response.reset();
    response.setStatus(
        reason == NodeAuthFailure.ROLE ? HttpServletResponse.SC_FORBIDDEN : HttpServletResponse.SC_UNAUTHORIZED);
    response.setHeader("WWW-Authenticate", NodeCredentials.HEADER);
    response.setContentLength(0);
    if (reason == NodeAuthFailure.CERTIFICATE) {
      response.setHeader("Connection", "close"); // Only a new connection can present a renewed certificate.
    }
    LongAdder counter = refused.get(reason);
    if (counter == null) {
      return;
    }
    counter.increment();
    if (credentials.shouldLog(request.getRemoteAddr())) {
      LOG.warn("event=node_auth_refused peer={} reason={} path={}", request.getRemoteAddr(), reason,
          request.getRequestURI());
    }
  }

  private static long nowMs() {
    return System.nanoTime() / 1_000_000;
  }

  /** A response that carries this node's signature. */
  private static final class SignedResponse extends HttpServletResponseWrapper {
    private final ServedSessions.Call call;
    private boolean signed;

    SignedResponse(HttpServletResponse response, ServedSessions.Call call) {
      super(response);
      this.call = call;
    }

    void sign(byte @Nullable [] body) {
      setHeader(NodeCredentials.HEADER, call.signResponse(getStatus(), body));
      signed = true;
    }

    /** Signs the response without covering its streamed body, which is not buffered. Record batches have checksums. */
    @Override
    public ServletOutputStream getOutputStream() throws IOException {
      if (!signed) {
        sign(null);
      }
      return super.getOutputStream();
    }
  }
}
