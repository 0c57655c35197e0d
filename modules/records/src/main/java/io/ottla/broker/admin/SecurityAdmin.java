package io.ottla.broker.admin;

import io.ottla.broker.admin.SecurityView.UserSummary;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclMistakes;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.ApiKey;
import io.ottla.common.security.ScramCredential;
import io.ottla.common.security.ScramMechanism;
import io.ottla.common.wire.admin.AlterSecurityRequest;
import io.ottla.common.wire.admin.AlterSecurityRequest.QuotaChange;
import io.ottla.common.wire.admin.AlterSecurityRequest.UserAction;
import io.ottla.common.wire.admin.AlterSecurityRequest.UserChange;
import io.ottla.formats.security.PasswordRules;
import io.ottla.formats.security.PasswordVerifier;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Admin operations that change users, API keys, ACLs and quotas.
 *
 * <p>The constructor requires ALTER on the cluster, so an HTTP handler rejects unauthorized callers before it reads
 * their input. They can neither probe for names nor make the broker hash a password. Passwords and secrets stay on this
 * broker: the controllers receive only their hashes.
 */
public final class SecurityAdmin {
  private static final int KEY_ID_BYTES = 8;
  private static final int SECRET_BYTES = 32;
  private static final SecureRandom RANDOM = new SecureRandom();

  private final AuthorizedAdmin cluster;

  public SecurityAdmin(AuthorizedAdmin cluster) {
    cluster.requireOnCluster(AclOperation.ALTER);
    this.cluster = cluster;
  }

  /** Creates a user, with a SCRAM credential for each of the given mechanisms. */
  public UserSummary createUser(String name, String password, Set<ScramMechanism> scram) {
    UserChange user = new UserChange(name, UserAction.CREATE, verifier(password), true);
    cluster.administer(AlterSecurityRequest.of(user).withScram(
        scramCredentials(cluster, name, null, password, scram), List.of()));
    return new UserSummary(name, true, true, scram.stream().sorted().toList());
  }

  public UserSummary setEnabled(String name, boolean enabled) {
    cluster.administer(AlterSecurityRequest.of(new UserChange(name, UserAction.UPDATE, null, enabled)));
    return SecurityView.user(cluster.image().security(), name);
  }

  public void deleteUser(String name) {
    SecurityView.user(cluster.image().security(), name);
    cluster.administer(AlterSecurityRequest.of(new UserChange(name, UserAction.DELETE, null, null)));
  }

  /** Changes a user's password. The constructor requires the caller to be that user or to have ALTER on the cluster. */
  public static final class PasswordChange {
    private final AuthorizedAdmin cluster;
    private final String user;

    public PasswordChange(AuthorizedAdmin cluster, String user) {
      if (!cluster.caller().principal().equals("User:" + user)) {
        cluster.requireOnCluster(AclOperation.ALTER);
      }
      this.cluster = cluster;
      this.user = user;
    }

    /**
     * Replaces the password and all of the user's own SCRAM credentials.
     *
     * @param scram the mechanisms for which the new password is valid, or null for those that the user has now
     */
    public void set(String password, @Nullable Set<ScramMechanism> scram) {
      UserSummary known = SecurityView.user(cluster.image().security(), user);
      Set<ScramMechanism> mechanisms = scram == null ? Set.copyOf(known.scramMechanisms()) : scram;
      UserChange change = new UserChange(user, UserAction.UPDATE, verifier(password), null);
      cluster.administer(AlterSecurityRequest.of(change).withScram(
          scramCredentials(cluster, user, null, password, mechanisms), List.of()));
    }
  }

  /** Derives credentials with new salts. A credential that replaces another keeps its iteration count. */
  private static List<ScramCredential> scramCredentials(AuthorizedAdmin cluster, String user, @Nullable String keyId,
      String secret, Set<ScramMechanism> mechanisms) {
    return mechanisms.stream().sorted().map(mechanism -> {
      ScramCredential.Id id = new ScramCredential.Id(user, keyId, mechanism);
      ScramCredential old = cluster.image().security().scram().credentials().get(id);
      int iterations = old == null ? ScramCredential.MIN_ITERATIONS : old.iterations();
      byte[] salt = ScramCredential.saltOf(random(ScramCredential.SALT_ENTROPY_BYTES));
      return ScramCredential.of(id, salt, iterations, mechanism.saltedPassword(secret, salt, iterations));
    }).toList();
  }

  private static String verifier(String password) {
    PasswordRules.problem(password).ifPresent(problem -> {
      throw ErrorCode.MALFORMED_BODY.exception("'password' " + problem + ".");
    });
    return PasswordVerifier.of(password, RANDOM);
  }

  /**
   * Creates an API key for a user. If {@code lifetimeMs} is null, the key never expires. The key always gets SCRAM
   * credentials, because a random secret cannot be guessed from them.
   */
  public NewKey createKey(String user, String description, @Nullable Long lifetimeMs) {
    // The URL-safe alphabet needs no escaping in a header.
    String secret = Base64.getUrlEncoder().withoutPadding().encodeToString(random(SECRET_BYTES));
    long nowMs = System.currentTimeMillis();
    ApiKey key = new ApiKey(HexFormat.of().formatHex(random(KEY_ID_BYTES)), user, ApiKey.hashOf(secret), description,
        nowMs, lifetimeMs == null ? ApiKey.NEVER : nowMs + lifetimeMs);
    cluster.administer(AlterSecurityRequest.ofKeys(List.of(key), List.of())
        .withScram(scramCredentials(cluster, user, key.id(), secret, Set.of(ScramMechanism.values())), List.of()));
    return new NewKey(key, secret);
  }

  /** A newly created API key with its plaintext secret, which the cluster does not store. */
  public record NewKey(ApiKey key, String secret) {
    /** Omits the secret, because this text may be logged. */
    @Override
    public String toString() {
      return key.id();
    }
  }

  private static byte[] random(int length) {
    byte[] bytes = new byte[length];
    RANDOM.nextBytes(bytes);
    return bytes;
  }

  public void deleteKey(String id) {
    SecurityView.key(cluster.image().security(), id);
    cluster.administer(AlterSecurityRequest.ofKeys(List.of(), List.of(id)));
  }

  /** Creates the ACLs atomically. */
  public void createAcls(List<Acl> acls) {
    acls.stream().flatMap(acl -> AclMistakes.inOperation(acl).stream()).findFirst().ifPresent(mistake -> {
      cluster.requireOnCluster(AclOperation.ALTER);
      throw ErrorCode.INVALID_CONFIG.exception(mistake);
    });
    importAcls(acls);
  }

  /** Like {@link #createAcls}, but as Kafka does, also stores ALLOW entries for an operation that has no effect. */
  public void importAcls(List<Acl> acls) {
    cluster.administer(AlterSecurityRequest.ofAcls(acls, List.of()));
  }

  /** Deletes the matching ACLs and returns them. */
  public List<Acl> deleteAcls(AclFilter filter) {
    List<Acl> found = findAcls(filter);
    deleteAcls(found);
    return found;
  }

  /** Deletes the ACLs atomically. */
  public void deleteAcls(List<Acl> acls) {
    if (!acls.isEmpty()) {
      cluster.administer(AlterSecurityRequest.ofAcls(List.of(), acls));
    }
  }

  public List<Acl> findAcls(AclFilter filter) {
    return cluster.image().security().acls().stream().filter(filter::matches).toList();
  }

  /** Applies the quota changes atomically. */
  public void alterQuotas(List<QuotaChange> changes) {
    cluster.administer(AlterSecurityRequest.ofQuotas(changes));
  }
}
