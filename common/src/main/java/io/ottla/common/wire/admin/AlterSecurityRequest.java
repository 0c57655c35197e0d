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
 * {@code POST /cluster/v1/security}: users, API keys, access control entries and quotas change together or not at all.
 * What is to be removed and is not there, or to be made and is there already, is as it should be.
 *
 * @param users users to make, change or remove
 * @param newKeys API keys to make
 * @param removedKeys ids of API keys to remove
 * @param newAcls access control entries to make
 * @param removedAcls access control entries to remove
 * @param quotas quotas to set or remove
 * @param restoring whether the entries come from a backup, which may hold ACLs and quotas that would be rejected as new
 *     ones
 */
public record AlterSecurityRequest(List<UserChange> users, List<ApiKey> newKeys, List<String> removedKeys,
    List<Acl> newAcls, List<Acl> removedAcls,
    List<QuotaChange> quotas,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) boolean restoring)
    implements
      AdminRequest<AlterTopicConfigsResponse> {
  /** Copies the lists. */
  public AlterSecurityRequest {
    users = List.copyOf(users);
    newKeys = List.copyOf(newKeys);
    removedKeys = List.copyOf(removedKeys);
    newAcls = List.copyOf(newAcls);
    removedAcls = List.copyOf(removedAcls);
    quotas = List.copyOf(quotas);
  }

  /** A change that does not come from a backup. */
  public AlterSecurityRequest(List<UserChange> users, List<ApiKey> newKeys, List<String> removedKeys, List<Acl> newAcls,
      List<Acl> removedAcls, List<QuotaChange> quotas) {
    this(users, newKeys, removedKeys, newAcls, removedAcls, quotas, false);
  }

  /** The same change, as part of restoring a backup. */
  public AlterSecurityRequest asRestore() {
    return new AlterSecurityRequest(users, newKeys, removedKeys, newAcls, removedAcls, quotas, true);
  }

  /** A change of one user. */
  public static AlterSecurityRequest of(UserChange user) {
    return new AlterSecurityRequest(List.of(user), List.of(), List.of(), List.of(), List.of(), List.of());
  }

  /** API keys to make and remove. */
  public static AlterSecurityRequest ofKeys(List<ApiKey> made, List<String> removed) {
    return new AlterSecurityRequest(List.of(), made, removed, List.of(), List.of(), List.of());
  }

  /** Access control entries to make and remove. */
  public static AlterSecurityRequest ofAcls(List<Acl> made, List<Acl> removed) {
    return new AlterSecurityRequest(List.of(), List.of(), List.of(), made, removed, List.of());
  }

  /** Quotas to set and remove. */
  public static AlterSecurityRequest ofQuotas(List<QuotaChange> quotas) {
    return new AlterSecurityRequest(List.of(), List.of(), List.of(), List.of(), List.of(), quotas);
  }

  /** What makes all of an image in a cluster that has nothing of it. */
  public static AlterSecurityRequest making(SecurityImage image) {
    List<QuotaChange> quotas = new ArrayList<>();
    image.quotas().forEach(
        (entity, values) -> values.forEach((key, value) -> quotas.add(new QuotaChange(entity, key, value))));
    return new AlterSecurityRequest(image.users().values().stream()
        .map(user -> new UserChange(user.name(), UserAction.CREATE, user.verifier(), user.enabled())).toList(),
        List.copyOf(image.keys().values()), List.of(), List.copyOf(image.acls()), List.of(), quotas);
  }

  /** Whether this is another password for one user, named as a principal, and nothing else. */
  public boolean isPasswordOf(String principal) {
    return users.size() == 1 && users.getFirst().isPasswordOf(principal) && equals(of(users.getFirst()));
  }

  /** What happens to a user. */
  public enum UserAction {
    /** The user is made, and must not be there. */
    CREATE,
    /** What is given changes; the user must be there. */
    UPDATE,
    /** The user is removed with its API keys. */
    DELETE
  }

  /**
   * A change of one user.
   *
   * @param name the user
   * @param action what happens
   * @param verifier of a new password, or null
   * @param enabled whether the user may log in, or null
   */
  public record UserChange(String name, UserAction action, @Nullable String verifier, @Nullable Boolean enabled) {
    private boolean isPasswordOf(String principal) {
      return action == UserAction.UPDATE && verifier != null && enabled == null && principal.equals("User:" + name);
    }

    /** Without the verifier: this text may end up in logs. */
    @Override
    public String toString() {
      return action + " " + name + (verifier == null ? "" : " password=set")
          + (enabled == null ? "" : " enabled=" + enabled);
    }
  }

  /**
   * A change of one quota.
   *
   * @param entity whom it is for
   * @param key what is limited
   * @param value the most of it, or null to remove the quota
   */
  public record QuotaChange(QuotaEntity entity, String key, @Nullable Double value) {}
}
