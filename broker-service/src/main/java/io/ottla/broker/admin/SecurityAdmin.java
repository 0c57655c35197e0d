package io.ottla.broker.admin;

import io.ottla.broker.security.AuthorizedAdmin;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.ApiKey;
import io.ottla.common.security.User;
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

  public User createUser(String name, String password) {
    cluster.administer(AlterSecurityRequest.of(new UserChange(name, UserAction.CREATE, verifier(password), true)));
    return new User(name, "", true);
  }

  public User setEnabled(String name, boolean enabled) {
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

    public void set(String password) {
      SecurityView.user(cluster.image().security(), user);
      cluster.administer(AlterSecurityRequest.of(new UserChange(user, UserAction.UPDATE, verifier(password), null)));
    }
  }

  private static String verifier(String password) {
    PasswordRules.problem(password).ifPresent(problem -> {
      throw ErrorCode.MALFORMED_BODY.exception("'password' " + problem + ".");
    });
    return PasswordVerifier.of(password, RANDOM);
  }

  /** Creates an API key for a user. If {@code lifetimeMs} is null, the key never expires. */
  public NewKey createKey(String user, String description, @Nullable Long lifetimeMs) {
    // The URL-safe alphabet needs no escaping in a header.
    String secret = Base64.getUrlEncoder().withoutPadding().encodeToString(random(SECRET_BYTES));
    long nowMs = System.currentTimeMillis();
    ApiKey key = new ApiKey(HexFormat.of().formatHex(random(KEY_ID_BYTES)), user, ApiKey.hashOf(secret), description,
        nowMs, lifetimeMs == null ? ApiKey.NEVER : nowMs + lifetimeMs);
    cluster.administer(AlterSecurityRequest.ofKeys(List.of(key), List.of()));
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
