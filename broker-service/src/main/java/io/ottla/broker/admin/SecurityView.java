package io.ottla.broker.admin;

import io.ottla.broker.security.AuthorizedAdmin;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.ApiKey;
import io.ottla.common.security.QuotaEntity;
import io.ottla.common.security.SecurityImage;
import io.ottla.common.security.User;
import java.util.ArrayList;
import java.util.List;

/** Admin operations that read users, API keys, ACLs and quotas. The constructor requires DESCRIBE on the cluster. */
public final class SecurityView {
  private final SecurityImage image;

  public SecurityView(AuthorizedAdmin cluster) {
    cluster.requireOnCluster(AclOperation.DESCRIBE);
    this.image = cluster.image().security();
  }

  public List<User> users() {
    return List.copyOf(image.users().values());
  }

  public User user(String name) {
    return user(image, name);
  }

  static User user(SecurityImage image, String name) {
    return image.user(name)
        .orElseThrow(() -> ErrorCode.NOT_FOUND.exception("User " + name + " cannot be found."));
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
