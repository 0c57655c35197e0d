package io.ottla.common.wire.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import io.ottla.common.security.Acl;
import io.ottla.common.security.ApiKey;
import io.ottla.common.security.QuotaEntity;
import io.ottla.common.security.ScramCredential;
import io.ottla.common.security.ScramMechanism;
import io.ottla.common.security.SecurityImage;
import io.ottla.common.security.User;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The request body of {@code POST /cluster/v1/security}. Changes users, API keys, SCRAM credentials, ACLs and quotas
 * atomically. Removing an item that does not exist, or creating an item that already exists with the same values, is a
 * no-op.
 *
 * @param removedKeys the ids of the API keys to remove
 * @param newScramCredentials the SCRAM credentials to create or replace
 * @param restoring whether the items come from a backup, whose ACLs and quotas are not checked for likely mistakes
 */
public record AlterSecurityRequest(List<UserChange> users, List<ApiKey> newKeys, List<String> removedKeys,
    List<Acl> newAcls, List<Acl> removedAcls,
    List<QuotaChange> quotas,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) @JsonSetter(
        nulls = Nulls.AS_EMPTY) List<ScramCredential> newScramCredentials,
    @JsonInclude(JsonInclude.Include.NON_EMPTY) @JsonSetter(
        nulls = Nulls.AS_EMPTY) List<ScramRemoval> removedScramCredentials,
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
    newScramCredentials = List.copyOf(newScramCredentials);
    removedScramCredentials = List.copyOf(removedScramCredentials);
  }

  public AlterSecurityRequest(List<UserChange> users, List<ApiKey> newKeys, List<String> removedKeys, List<Acl> newAcls,
      List<Acl> removedAcls, List<QuotaChange> quotas) {
    this(users, newKeys, removedKeys, newAcls, removedAcls, quotas, List.of(), List.of(), false);
  }

  /** Returns a copy of this request that is marked as restoring a backup. */
  public AlterSecurityRequest asRestore() {
    return new AlterSecurityRequest(users, newKeys, removedKeys, newAcls, removedAcls, quotas, newScramCredentials,
        removedScramCredentials, true);
  }

  /** Returns a copy of this request with the given changes to SCRAM credentials. */
  public AlterSecurityRequest withScram(List<ScramCredential> created, List<ScramRemoval> removed) {
    return new AlterSecurityRequest(users, newKeys, removedKeys, newAcls, removedAcls, quotas, created, removed,
        restoring);
  }

  public static AlterSecurityRequest of(UserChange user) {
    return ofUsers(List.of(user));
  }

  public static AlterSecurityRequest ofUsers(List<UserChange> users) {
    return new AlterSecurityRequest(users, List.of(), List.of(), List.of(), List.of(), List.of());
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
        List.copyOf(image.keys().values()), List.of(), List.copyOf(image.acls()), List.of(), quotas)
        .withScram(List.copyOf(image.scram().credentials().values()), List.of());
  }

  public boolean changesOnlyQuotas() {
    return !quotas.isEmpty() && equals(ofQuotas(quotas));
  }

  /** Returns whether this request only changes the principal's password and the SCRAM credentials that go with it. */
  public boolean isPasswordChangeOf(String principal) {
    return users.size() == 1 && users.getFirst().isPasswordChangeOf(principal)
        && newScramCredentials.stream().allMatch(one -> one.keyId() == null && principal.equals("User:" + one.user()))
        && equals(of(users.getFirst()).withScram(newScramCredentials, List.of()));
  }

  public enum UserAction {
    /** Creates the user, who must not already exist. */
    CREATE,
    /**
     * Changes the non-null fields of an existing user. A new password also removes the user's own SCRAM credentials,
     * unless the request replaces them.
     */
    UPDATE,
    /** Deletes the user with the user's API keys and SCRAM credentials. */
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
      return action + " " + name + (verifier == null || verifier.equals(User.NO_PASSWORD) ? "" : " password=set")
          + (enabled == null ? "" : " enabled=" + enabled);
    }
  }

  /**
   * Removes one of a user's own SCRAM credentials. An enabled user who is left without any password, SCRAM credential
   * or API key is deleted, because Kafka's tools have no other way to delete a user.
   */
  public record ScramRemoval(String user, ScramMechanism mechanism) {
    public ScramRemoval {
      Objects.requireNonNull(user, "user");
      Objects.requireNonNull(mechanism, "mechanism");
    }

    public ScramCredential.Id id() {
      return new ScramCredential.Id(user, null, mechanism);
    }
  }

  /** Sets the entity's quota of type {@code key}, or removes that quota if {@code value} is null. */
  public record QuotaChange(QuotaEntity entity, String key, @Nullable Double value) {}
}
