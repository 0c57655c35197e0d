package io.ottla.broker.admin;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.ApiKey;
import io.ottla.common.security.QuotaEntity;
import io.ottla.common.security.ScramCredential;
import io.ottla.common.security.ScramMechanism;
import io.ottla.common.security.SecurityImage;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Admin operations that read users, API keys, ACLs and quotas. The constructor requires DESCRIBE on the cluster. */
public final class SecurityView {
  private final SecurityImage image;

  public SecurityView(AuthorizedAdmin cluster) {
    cluster.requireOnCluster(AclOperation.DESCRIBE);
    this.image = cluster.image().security();
  }

  /** A user, without any hash. */
  public record UserSummary(String name, boolean enabled, boolean hasPassword, List<ScramMechanism> scramMechanisms) {}

  public List<UserSummary> users() {
    return image.users().keySet().stream().map(this::user).toList();
  }

  public UserSummary user(String name) {
    return user(image, name);
  }

  static UserSummary user(SecurityImage image, String name) {
    return image.user(name)
        .map(user -> new UserSummary(name, user.enabled(), user.hasPassword(),
            image.scram().ofUser(name).stream().map(ScramCredential::mechanism).toList()))
        .orElseThrow(() -> ErrorCode.NOT_FOUND.exception("User " + name + " cannot be found."));
  }

  /** Returns the iteration count of each of the user's own SCRAM credentials. An unknown user has none. */
  public SortedMap<ScramMechanism, Integer> scramIterations(String user) {
    SortedMap<ScramMechanism, Integer> iterations = new TreeMap<>();
    image.scram().ofUser(user).forEach(credential -> iterations.put(credential.mechanism(), credential.iterations()));
    return iterations;
  }

  public List<ApiKey> keys() {
    return List.copyOf(image.keys().values());
  }

  public ApiKey key(String id) {
    return key(image, id);
  }

  static ApiKey key(SecurityImage image, String id) {
    return image.key(id)
        .orElseThrow(() -> ErrorCode.NOT_FOUND.exception("API key " + id + " cannot be found."));
  }

  public List<Acl> acls(AclFilter filter) {
    return image.acls().stream().filter(filter::matches).toList();
  }

  /** Returns the quotas, sorted by entity and name. */
  public List<Quota> quotas() {
    List<Quota> quotas = new ArrayList<>();
    image.quotas()
        .forEach((entity, values) -> values.forEach((name, value) -> quotas.add(new Quota(entity, name, value))));
    return quotas;
  }

  /** A quota. The value is a rate per second, which each broker enforces separately. */
  public record Quota(QuotaEntity entity, String name, double value) {}
}
