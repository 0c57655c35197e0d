package io.ottla.common.wire.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.ottla.common.security.Acl;
import io.ottla.common.security.ApiKey;
import io.ottla.common.security.QuotaEntity;
import io.ottla.common.security.SecurityImage;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The request body of {@code POST /cluster/v1/security}. Changes users, API keys, ACLs and quotas atomically. Removing
 * an item that does not exist, or creating an item that already exists with the same values, is a no-op.
 *
 * @param removedKeys the ids of the API keys to remove
 * @param restoring whether the items come from a backup, whose ACLs and quotas are not checked for likely mistakes
 */
public record AlterSecurityRequest(List<UserChange> users, List<ApiKey> newKeys, List<String> removedKeys,
    List<Acl> newAcls, List<Acl> removedAcls,
    List<QuotaChange> quotas,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean restoring)
    implements
      AdminRequest<AlterTopicConfigsResponse> {
  public AlterSecurityRequest {
    users = List.copyOf(users);
    newKeys = List.copyOf(newKeys);
    removedKeys = List.copyOf(removedKeys);
    newAcls = List.copyOf(newAcls);
    removedAcls = List.copyOf(removedAcls);
    quotas = List.copyOf(quotas);
  }

  public AlterSecurityRequest(List<UserChange> users, List<ApiKey> newKeys, List<String> removedKeys, List<Acl> newAcls,
      List<Acl> removedAcls, List<QuotaChange> quotas) {
    this(users, newKeys, removedKeys, newAcls, removedAcls, quotas, false);
  }

  /** Returns a copy of this request that is marked as restoring a backup. */
  public AlterSecurityRequest asRestore() {
    return new AlterSecurityRequest(users, newKeys, removedKeys, newAcls, removedAcls, quotas, true);
  }

  public static AlterSecurityRequest of(UserChange user) {
    return new AlterSecurityRequest(List.of(user), List.of(), List.of(), List.of(), List.of(), List.of());
  }

  public static AlterSecurityRequest ofKeys(List<ApiKey> created, List<String> removed) {
    return new AlterSecurityRequest(List.of(), created, removed, List.of(), List.of(), List.of());
  }

  public static AlterSecurityRequest ofAcls(List<Acl> created, List<Acl> removed) {
    return new AlterSecurityRequest(List.of(), List.of(), List.of(), created, removed, List.of());
  }

  public static AlterSecurityRequest ofQuotas(List<QuotaChange> quotas) {
    return new AlterSecurityRequest(List.of(), List.of(), List.of(), List.of(), List.of(), quotas);
  }

  /** Returns a request that re-creates the contents of the given image in an empty cluster. */
  public static AlterSecurityRequest recreating(SecurityImage image) {
    List<QuotaChange> quotas = new ArrayList<>();
    image.quotas().forEach(
        (entity, values) -> values.forEach((key, value) -> quotas.add(new QuotaChange(entity, key, value))));
    return new AlterSecurityRequest(image.users().values().stream()
        .map(user -> new UserChange(user.name(), UserAction.CREATE, user.verifier(), user.enabled())).toList(),
        List.copyOf(image.keys().values()), List.of(), List.copyOf(image.acls()), List.of(), quotas);
  }

  public boolean changesOnlyQuotas() {
    return !quotas.isEmpty() && equals(ofQuotas(quotas));
  }

  /** Returns whether this request does nothing but change the password of the given principal. */
  public boolean isPasswordChangeOf(String principal) {
    return users.size() == 1 && users.getFirst().isPasswordChangeOf(principal) && equals(of(users.getFirst()));
  }

  public enum UserAction {
    /** Creates the user, who must not already exist. */
    CREATE,
    /** Changes the non-null fields of an existing user. */
    UPDATE,
    /** Deletes the user and the user's API keys. */
    DELETE
  }

  /**
   * A change to one user.
   *
   * @param verifier the hash of the new password, or null to keep the current password
   * @param enabled whether the user may authenticate; null keeps the current state, or enables a new user
   */
  public record UserChange(String name, UserAction action, @Nullable String verifier, @Nullable Boolean enabled) {
    private boolean isPasswordChangeOf(String principal) {
      return action == UserAction.UPDATE && verifier != null && enabled == null && principal.equals("User:" + name);
    }

    /** Omits the password hash, because the result may be logged. */
    @Override
    public String toString() {
      return action + " " + name + (verifier == null ? "" : " password=set")
          + (enabled == null ? "" : " enabled=" + enabled);
    }
  }

  /** Sets the entity's quota of type {@code key}, or removes that quota if {@code value} is null. */
  public record QuotaChange(QuotaEntity entity, String key, @Nullable Double value) {}
}
