package io.ottla.common.metadata;

import io.ottla.common.metadata.MetadataRecord.AclRecord;
import io.ottla.common.metadata.MetadataRecord.ApiKeyRecord;
import io.ottla.common.metadata.MetadataRecord.EndSessions;
import io.ottla.common.metadata.MetadataRecord.QuotaRecord;
import io.ottla.common.metadata.MetadataRecord.RemoveAcl;
import io.ottla.common.metadata.MetadataRecord.RemoveApiKey;
import io.ottla.common.metadata.MetadataRecord.RemoveScramCredential;
import io.ottla.common.metadata.MetadataRecord.RemoveUser;
import io.ottla.common.metadata.MetadataRecord.ScramCredentialRecord;
import io.ottla.common.metadata.MetadataRecord.ScramRecord;
import io.ottla.common.metadata.MetadataRecord.ScramSeed;
import io.ottla.common.metadata.MetadataRecord.SecurityRecord;
import io.ottla.common.metadata.MetadataRecord.UserRecord;
import io.ottla.common.security.ApiKey;
import io.ottla.common.security.ScramCredential;
import io.ottla.common.security.ScramImage;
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
    var scram = before.scram();
    var ended = before.endedSessions();
    switch (change) {
      case UserRecord(var user) -> users = users.plus(user.name(), user);
      case RemoveUser(String name) -> {
        users = users.minus(name);
        scram = scram.without(scram.ofUser(name));
        for (ApiKey key : keys.values().stream().filter(key -> key.user().equals(name)).toList()) {
          keys = keys.minus(key.id());
          scram = scram.without(scram.ofKey(key));
        }
      }
      case ApiKeyRecord(var key) -> {
        require(users.containsKey(key.user()), "unknown user", change);
        ApiKey replaced = keys.get(key.id());
        if (replaced != null && !replaced.equals(key)) {
          scram = scram.without(scram.ofKey(replaced));
        }
        keys = keys.plus(key.id(), key);
      }
      case RemoveApiKey(String id) -> {
        scram = scram.without(before.key(id).map(scram::ofKey).orElse(List.of()));
        keys = keys.minus(id);
      }
      case AclRecord(var acl) -> acls = acls.plus(acl);
      case RemoveAcl(var acl) -> acls = acls.minus(acl);
      case QuotaRecord(var entity, String key, var value) -> {
        TreePMap<String, Double> old = quotas.getOrDefault(entity, TreePMap.empty());
        TreePMap<String, Double> updated = value == null ? old.minus(key) : old.plus(key, value);
        quotas = updated.isEmpty() ? quotas.minus(entity) : quotas.plus(entity, updated);
      }
      case EndSessions(var userKey, long notBefore) -> ended = ended.with(userKey, notBefore);
      case ScramRecord part -> scram = applyScram(before, part);
    }
    return new SecurityImage(change instanceof EndSessions ? before.changedAt() : index, users, keys, acls, quotas,
        scram, ended);
  }

  private static ScramImage applyScram(SecurityImage before, ScramRecord change) {
    ScramImage scram = before.scram();
    return switch (change) {
      case ScramCredentialRecord(var credential) -> {
        require(before.hasOwnerOf(credential), "unknown user or API key", change);
        yield scram.with(credential);
      }
      case RemoveScramCredential(String user, var mechanism) ->
          new ScramImage(scram.seed(), scram.credentials().minus(new ScramCredential.Id(user, null, mechanism)));
      case ScramSeed(String seed) -> new ScramImage(seed, scram.credentials());
    };
  }

  /** Returns the records that rebuild the given image from an empty image, in canonical order. */
  public static List<SecurityRecord> of(SecurityImage image) {
    List<SecurityRecord> records = new ArrayList<>();
    image.users().values().forEach(user -> records.add(new UserRecord(user)));
    image.keys().values().forEach(key -> records.add(new ApiKeyRecord(key)));
    image.acls().forEach(acl -> records.add(new AclRecord(acl)));
    image.quotas().forEach(
        (entity, values) -> values.forEach((key, value) -> records.add(new QuotaRecord(entity, key, value))));
    if (!image.scram().seed().isEmpty()) {
      records.add(new ScramSeed(image.scram().seed()));
    }
    image.scram().credentials().values().forEach(credential -> records.add(new ScramCredentialRecord(credential)));
    if (image.endedSessions().forAll() > 0) {
      records.add(new EndSessions(null, image.endedSessions().forAll()));
    }
    image.endedSessions().byUser().forEach((userKey, notBefore) -> records.add(new EndSessions(userKey, notBefore)));
    return records;
  }

  private static void require(boolean holds, String violation, SecurityRecord change) {
    if (!holds) {
      throw new MetadataReplayException(violation + " in " + change);
    }
  }
}
