package io.ottla.common.security;

import java.util.Optional;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * The immutable part of the metadata image that holds users, API keys, SCRAM credentials, ACLs and quotas.
 *
 * @param changedAt the index of the log entry that last changed this image or of the snapshot that it was loaded from,
 *     or 0 if there is none; state derived from the image stays valid while this index is unchanged. Ending
 *     sessions does not count as a change, because any user can do that.
 * @param users the users by name
 * @param keys the API keys by id
 * @param acls the access control entries
 * @param quotas for each entity, the quota values by key
 */
public record SecurityImage(long changedAt, TreePMap<String, User> users, TreePMap<String, ApiKey> keys,
    TreePSet<Acl> acls, TreePMap<QuotaEntity, TreePMap<String, Double>> quotas, ScramImage scram,
    EndedSessions endedSessions) {
  public static final SecurityImage EMPTY = new SecurityImage(0, TreePMap.empty(), TreePMap.empty(), TreePSet.empty(),
      TreePMap.empty());

  /** Creates an image without SCRAM credentials and ended sessions. */
  public SecurityImage(long changedAt, TreePMap<String, User> users, TreePMap<String, ApiKey> keys, TreePSet<Acl> acls,
      TreePMap<QuotaEntity, TreePMap<String, Double>> quotas) {
    this(changedAt, users, keys, acls, quotas, ScramImage.EMPTY, EndedSessions.NONE);
  }

  public Optional<User> user(String name) {
    return Optional.ofNullable(users.get(name));
  }

  public Optional<ApiKey> key(String id) {
    return Optional.ofNullable(keys.get(id));
  }

  /** Returns whether the credential's user exists and, if the credential names an API key, has that key. */
  public boolean hasOwnerOf(ScramCredential credential) {
    String keyId = credential.keyId();
    return keyId == null
        ? users.containsKey(credential.user())
        : key(keyId).filter(key -> key.user().equals(credential.user())).isPresent();
  }
}
