package io.ottla.common.metadata;

import io.ottla.common.metadata.MetadataRecord.AclRecord;
import io.ottla.common.metadata.MetadataRecord.ApiKeyRecord;
import io.ottla.common.metadata.MetadataRecord.QuotaRecord;
import io.ottla.common.metadata.MetadataRecord.RemoveAcl;
import io.ottla.common.metadata.MetadataRecord.RemoveApiKey;
import io.ottla.common.metadata.MetadataRecord.RemoveUser;
import io.ottla.common.metadata.MetadataRecord.SecurityRecord;
import io.ottla.common.metadata.MetadataRecord.UserRecord;
import io.ottla.common.security.ApiKey;
import io.ottla.common.security.SecurityImage;
import java.util.ArrayList;
import java.util.List;
import org.pcollections.TreePMap;

/** Applies security records to a {@link SecurityImage}, and converts such an image back into records. */
public final class SecurityRecords {
  private SecurityRecords() {
  }

  /** Returns the image that results from applying one record of the log entry at {@code index}. */
  static SecurityImage apply(SecurityImage before, SecurityRecord change, long index) {
    var users = before.users();
    var keys = before.keys();
    var acls = before.acls();
    var quotas = before.quotas();
    switch (change) {
      case UserRecord(var user) -> users = users.plus(user.name(), user);
      case RemoveUser(String name) -> {
        users = users.minus(name);
        keys = keys.minusAll(keys.values().stream().filter(key -> key.user().equals(name)).map(ApiKey::id).toList());
      }
      case ApiKeyRecord(var key) -> {
        require(users.containsKey(key.user()), "unknown user", change);
        keys = keys.plus(key.id(), key);
      }
      case RemoveApiKey(String id) -> keys = keys.minus(id);
      case AclRecord(var acl) -> acls = acls.plus(acl);
      case RemoveAcl(var acl) -> acls = acls.minus(acl);
      case QuotaRecord(var entity, String key, var value) -> {
        TreePMap<String, Double> old = quotas.getOrDefault(entity, TreePMap.empty());
        TreePMap<String, Double> updated = value == null ? old.minus(key) : old.plus(key, value);
        quotas = updated.isEmpty() ? quotas.minus(entity) : quotas.plus(entity, updated);
      }
    }
    return new SecurityImage(index, users, keys, acls, quotas);
  }

  /** Returns the records that rebuild the given image from an empty image, in canonical order. */
  public static List<SecurityRecord> of(SecurityImage image) {
    List<SecurityRecord> records = new ArrayList<>();
    image.users().values().forEach(user -> records.add(new UserRecord(user)));
    image.keys().values().forEach(key -> records.add(new ApiKeyRecord(key)));
    image.acls().forEach(acl -> records.add(new AclRecord(acl)));
    image.quotas().forEach(
        (entity, values) -> values.forEach((key, value) -> records.add(new QuotaRecord(entity, key, value))));
    return records;
  }

  private static void require(boolean holds, String violation, SecurityRecord change) {
    if (!holds) {
      throw new MetadataReplayException(violation + " in " + change);
    }
  }
}
