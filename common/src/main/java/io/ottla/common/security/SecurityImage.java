package io.ottla.common.security;

import java.util.Optional;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * All that the metadata say about security after one entry. Immutable.
 *
 * @param changedAt index of the entry that last changed it, or of the snapshot that it was loaded from; 0 for none.
 *     What was derived from an image holds as long as this stays the same
 * @param users by name
 * @param keys API keys by id
 * @param acls access control entries
 * @param quotas values by key, by whom they are for
 */
public record SecurityImage(long changedAt, TreePMap<String, User> users, TreePMap<String, ApiKey> keys,
    TreePSet<Acl> acls, TreePMap<QuotaEntity, TreePMap<String, Double>> quotas) {
  /** Nothing yet. */
  public static final SecurityImage EMPTY = new SecurityImage(0, TreePMap.empty(), TreePMap.empty(), TreePSet.empty(),
      TreePMap.empty());

  public Optional<User> user(String name) {
    return Optional.ofNullable(users.get(name));
  }

  public Optional<ApiKey> key(String id) {
    return Optional.ofNullable(keys.get(id));
  }
}
