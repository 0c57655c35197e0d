package io.ottla.common.security.access;

import io.ottla.common.process.NodeThreads;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.Caller;
import io.ottla.common.security.ResourceType;
import io.ottla.common.wire.admin.AdminRequest;
import io.ottla.common.wire.admin.AlterSecurityRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.helpers.MessageFormatter;

/**
 * The audit log. Changes are logged completely. Entries that a client can cause without any permission, or routinely,
 * are truncated and rate-limited, and the number of dropped entries is logged. Thread-safe.
 */
public final class Audit {
  private static final Logger LOG = LoggerFactory.getLogger("audit");
  private static final int MAX_NAME = 256;
  private static final int MAX_REASON = 512;
  private static final ScheduledExecutorService TIMER = NodeThreads.timer("ottla-audit");
  private static final AuditLimiter AUTHENTICATIONS = new AuditLimiter(500, 2_000);
  private static final AuditLimiter FAILED_AUTHENTICATIONS = new AuditLimiter(100, 300);
  private static final AuditLimiter CLIENT_SOFTWARE = new AuditLimiter(100, 300);
  private static final AuditLimiter COMMITS = new AuditLimiter(20, 200);
  private static final AuditLimiter DENIALS = new AuditLimiter(200, 600);

  private Audit() {
  }

  /** Logs that a client has authenticated for the first time with this password, API key, token or certificate. */
  public static void authenticated(Caller caller, String mechanism) {
    limited(AUTHENTICATIONS, "login", caller.host(), "principal=\"{}\" source={} mechanism={}",
        clean(caller.principal()),
        clean(caller.host()), clean(mechanism));
  }

  /** Logs the client library that a Kafka client has reported. */
  public static void clientSoftware(Caller caller, String clientId, String name, String version) {
    limited(CLIENT_SOFTWARE, "kafka_client", caller.host(),
        "principal=\"{}\" source={} client_id=\"{}\" software=\"{}\" version=\"{}\"", clean(caller.principal()),
        clean(caller.host()), clean(clientId), clean(name), clean(version));
  }

  public static void authenticationFailed(String name, String host, String mechanism, String reason) {
    limited(FAILED_AUTHENTICATIONS, "login_refused", host, "name=\"{}\" source={} mechanism={} "
        + "reason=\"{}\"", clean(name),
        clean(host), clean(mechanism), clean(reason, MAX_REASON));
  }

  /** Logs that the ACLs denied an operation. {@code by} is the DENY entry, or null if no entry allows the operation. */
  public static void denied(Caller caller, AclOperation operation, ResourceType type, String name, @Nullable Acl by) {
    limited(DENIALS, "denied", caller.host(),
        "principal=\"{}\" source={} operation={} resource=\"{}:{}\" rule=\"{}\"", clean(caller.principal()),
        clean(caller.host()), operation, type, clean(name), by == null ? "none" : whole(by.toString()));
  }

  /** Logs a change by a client, such as creating a topic, or deleting records or a consumer group. */
  public static void changed(Caller caller, String change) {
    LOG.info("event=changed principal=\"{}\" source={} change=\"{}\"", whole(caller.principal()),
        clean(caller.host()), whole(change));
  }

  /** Logs a change that a client has requested and whose outcome is unknown to the broker. */
  public static void mayHaveChanged(Caller caller, String change) {
    LOG.info("event=changed principal=\"{}\" source={} change=\"{}\" outcome=unknown", whole(caller.principal()),
        clean(caller.host()), whole(change));
  }

  /**
   * Logs an offset commit by a Kafka client that is not a member of the group. The request is the same for a reset by
   * an administrator and for the periodic commits of a consumer with a manual assignment.
   */
  public static void offsetsCommitted(Caller caller, String group, String offsets, boolean isCertain) {
    limited(COMMITS, "offsets_committed", caller.host(), "principal=\"{}\" source={} group=\"{}\" offsets=\"{}\"{}",
        clean(caller.principal()), clean(caller.host()), clean(group), clean(offsets, MAX_REASON),
        isCertain ? "" : " outcome=unknown");
  }

  /** Logs that a holder of a node secret has read the password hashes and API key hashes. */
  public static void credentialsRead(String host) {
    LOG.info("event=credentials_read source={}", host);
  }

  /**
   * Logs that a holder of the controllers' secret is changing users or ACLs. The entry is written before the change is
   * executed, because its outcome may remain unknown.
   */
  public static void changedWithNodeSecret(String host, AlterSecurityRequest change) {
    describe(change).forEach(
        one -> LOG.warn("event=alarm kind=CHANGED_WITHOUT_LOGIN source={} change=\"{}\"", host, whole(one)));
  }

  /**
   * Returns the audit entries for a request: one for each user, API key, SCRAM credential, ACL and quota of a batch.
   */
  public static List<String> describe(AdminRequest<?> request) {
    if (!(request instanceof AlterSecurityRequest change)) {
      return List.of(request.toString());
    }
    List<String> entries = new ArrayList<>();
    change.users().forEach(one -> entries.add("user " + one));
    change.newKeys().forEach(one -> entries.add("new key " + one));
    change.removedKeys().forEach(one -> entries.add("removed key " + one));
    change.newScramCredentials().forEach(one -> entries.add("new credential " + one));
    change.removedScramCredentials().forEach(one -> entries.add("removed credential " + one.id()));
    change.newAcls().forEach(one -> entries.add("new entry " + one));
    change.removedAcls().forEach(one -> entries.add("removed entry " + one));
    change.quotas().forEach(one -> entries.add("quota " + one));
    return entries;
  }

  private static void limited(AuditLimiter limiter, String event, String source, String format, Object... values) {
    String entry = MessageFormatter.arrayFormat(format, values).getMessage();
    switch (limiter.offer(source, entry, System.nanoTime() / 1_000_000)) {
      case WRITE -> LOG.info("event={} {}", event, entry);
      case DROP_FIRST -> {
        var _ = TIMER.schedule(() -> LOG.info("event=audit_dropped kind={} count={}", event, limiter.takeDropped()),
            AuditLimiter.WINDOW_MS, TimeUnit.MILLISECONDS);
      }
      case DROP -> {
        // The report that is already scheduled includes this entry.
      }
    }
  }

  /** Truncates text from a client, and replaces the characters that could end a log line or a quoted value. */
  public static String clean(String text) {
    return clean(text, MAX_NAME);
  }

  /** As {@link #clean(String)}, without truncation. */
  public static String whole(String text) {
    return clean(text, Integer.MAX_VALUE);
  }

  private static String clean(String text, int maxLength) {
    StringBuilder clean = new StringBuilder();
    text.codePoints().limit(maxLength).map(one -> isVisible(one) ? one : '?').forEach(clean::appendCodePoint);
    return clean.toString();
  }

  private static boolean isVisible(int character) {
    return switch (Character.getType(character)) {
      case Character.CONTROL, Character.FORMAT, Character.LINE_SEPARATOR, Character.PARAGRAPH_SEPARATOR,
          Character.SURROGATE, Character.UNASSIGNED ->
          false;
      default -> character != '"';
    };
  }
}
