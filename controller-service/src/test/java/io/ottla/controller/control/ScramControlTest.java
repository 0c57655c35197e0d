package io.ottla.controller.control;

import static io.ottla.common.security.ScramMechanism.SCRAM_SHA_256;
import static io.ottla.common.security.ScramMechanism.SCRAM_SHA_512;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.ApiKey;
import io.ottla.common.security.PatternType;
import io.ottla.common.security.Permission;
import io.ottla.common.security.ResourceType;
import io.ottla.common.security.ScramCredential;
import io.ottla.common.security.ScramMechanism;
import io.ottla.common.security.SecurityImage;
import io.ottla.common.security.User;
import io.ottla.common.wire.WireJson;
import io.ottla.common.wire.admin.AlterSecurityRequest;
import io.ottla.common.wire.admin.AlterSecurityRequest.ScramRemoval;
import io.ottla.common.wire.admin.AlterSecurityRequest.UserAction;
import io.ottla.common.wire.admin.AlterSecurityRequest.UserChange;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ScramControlTest {
  private static final AlterSecurityRequest NOTHING = AlterSecurityRequest.ofUsers(List.of());
  private static final ApiKey KEY = new ApiKey("k1", "alice", "h", "", 0, ApiKey.NEVER);
  private static final ScramCredential ALICE_256 = credential("alice", null, SCRAM_SHA_256, 1);
  private static final ScramCredential ALICE_512 = credential("alice", null, SCRAM_SHA_512, 1);
  private static final ScramCredential OF_KEY = credential("alice", "k1", SCRAM_SHA_256, 1);
  private static final AlterSecurityRequest CREATE_ALICE =
      user("alice", UserAction.CREATE, "v1", null).withScram(List.of(ALICE_256, ALICE_512), List.of());

  private final TestCluster cluster = new TestCluster();

  @BeforeEach
  void createAliceWithAnApiKey() {
    alter(CREATE_ALICE);
    alter(AlterSecurityRequest.ofKeys(List.of(KEY), List.of()).withScram(List.of(OF_KEY), List.of()));
  }

  private static ScramCredential credential(String user, @Nullable String key, ScramMechanism mechanism, int secret) {
    return ScramCredential.of(new ScramCredential.Id(user, key, mechanism), new byte[] {1}, 4096,
        new byte[] {(byte) secret});
  }

  private static AlterSecurityRequest user(String name, UserAction action, @Nullable String verifier,
      @Nullable Boolean enabled) {
    return AlterSecurityRequest.of(new UserChange(name, action, verifier, enabled));
  }

  /** Sends the request through JSON, as between nodes. */
  private Decision<?> alter(AlterSecurityRequest request) {
    try {
      return cluster.run(
          cluster.control.administer(WireJson.read(WireJson.write(request), AlterSecurityRequest.class)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void createWithoutPassword(String name) {
    assertThat(alter(user(name, UserAction.CREATE, User.NO_PASSWORD, true)
        .withScram(List.of(credential(name, null, SCRAM_SHA_256, 1)), List.of())).error()).isEmpty();
  }

  private Decision<?> remove(String user, ScramMechanism mechanism) {
    return alter(NOTHING.withScram(List.of(), List.of(new ScramRemoval(user, mechanism))));
  }

  private SecurityImage image() {
    return cluster.replayed().security();
  }

  private List<ScramCredential> stored() {
    return List.copyOf(image().scram().credentials().values());
  }

  @Test
  void aNewPasswordRemovesTheUsersCredentialsUnlessTheRequestReplacesThem() {
    ScramCredential replacement = credential("alice", null, SCRAM_SHA_512, 2);
    AlterSecurityRequest change =
        user("alice", UserAction.UPDATE, "v2", null).withScram(List.of(replacement), List.of());
    alter(change);
    assertThat(stored()).containsExactly(replacement, OF_KEY);
    assertThat(alter(change).records()).as("a retry").isEmpty();

    alter(user("alice", UserAction.UPDATE, "v3", true));
    assertThat(stored()).containsExactly(OF_KEY);
  }

  @Test
  void aDisabledUserKeepsCredentialsAndADeletedUserLosesThem() {
    alter(user("alice", UserAction.UPDATE, null, false));
    assertThat(stored()).containsExactly(ALICE_256, ALICE_512, OF_KEY);
    alter(user("alice", UserAction.DELETE, null, null));
    assertThat(stored()).isEmpty();
  }

  @Test
  void repeatedRequestsChangeNothingAndTheSeedIsWrittenOnce() {
    String seed = image().scram().seed();
    assertThat(alter(CREATE_ALICE).records()).isEmpty();
    assertThat(remove("alice", SCRAM_SHA_256).records()).hasSize(1);
    assertThat(remove("alice", SCRAM_SHA_256).records()).isEmpty();
    createWithoutPassword("bob");
    assertThat(image().scram().seed()).hasSize(64).isEqualTo(seed);
  }

  @Test
  void removingTheLastCredentialDeletesOnlyAnEnabledUserWhoHasNothingElse() {
    List.of("plain", "disabled", "keyed").forEach(this::createWithoutPassword);
    alter(user("disabled", UserAction.UPDATE, null, false));
    alter(AlterSecurityRequest.ofKeys(List.of(new ApiKey("k2", "keyed", "h", "", 0, ApiKey.NEVER)), List.of("k1")));
    List.of("plain", "disabled", "keyed", "alice").forEach(user -> remove(user, SCRAM_SHA_256));
    remove("alice", SCRAM_SHA_512);
    assertThat(stored()).isEmpty();
    assertThat(image().users()).containsOnlyKeys("alice", "disabled", "keyed");
  }

  @Test
  void theLastAdministratorKeepsTheLastCredential() {
    createWithoutPassword("root");
    alter(AlterSecurityRequest.ofKeys(List.of(new ApiKey("k2", "root", "h", "", 0, 1)), List.of()));
    alter(AlterSecurityRequest.ofAcls(List.of(new Acl(ResourceType.CLUSTER, Acl.CLUSTER_NAME, PatternType.LITERAL,
        "User:root", Acl.ANY, AclOperation.ALTER, Permission.ALLOW)), List.of()));
    assertThat(remove("root", SCRAM_SHA_256).error()).contains(ErrorCode.LAST_ADMINISTRATOR);
    assertThat(alter(NOTHING.withScram(List.of(credential("root", null, SCRAM_SHA_512, 1)),
        List.of(new ScramRemoval("root", SCRAM_SHA_256)))).error()).isEmpty();
  }

  @Test
  void anInvalidCredentialOrOneWithoutAnOwnerIsRejected() {
    createWithoutPassword("bob");
    for (ScramCredential orphan : List.of(credential("eve", null, SCRAM_SHA_256, 1),
        credential("alice", "k9", SCRAM_SHA_256, 1), credential("bob", "k1", SCRAM_SHA_256, 1))) {
      assertThat(alter(NOTHING.withScram(List.of(orphan), List.of())).error()).contains(ErrorCode.UNKNOWN_USER);
    }
    ScramCredential weak = ScramCredential.of(ALICE_256.id(), new byte[1], 1, new byte[1]);
    assertThat(alter(NOTHING.withScram(List.of(weak), List.of())).error()).contains(ErrorCode.INVALID_CONFIG);
  }

  @Test
  void aBackupRecreatesAllCredentials() {
    createWithoutPassword("bob");
    SecurityImage before = image();
    List.of("alice", "bob").forEach(name -> alter(user(name, UserAction.DELETE, null, null)));
    alter(AlterSecurityRequest.recreating(before).asRestore());
    assertThat(image().scram()).isEqualTo(before.scram());
    assertThat(image().users()).isEqualTo(before.users());
  }

  @Test
  void aRequestWithoutScramCredentialsOmitsTheirFields() {
    assertThat(WireJson.mapper().valueToTree(NOTHING).propertyNames())
        .containsExactlyInAnyOrder("users", "newKeys", "removedKeys", "newAcls", "removedAcls", "quotas");
  }

  @Test
  void aUsersOwnPasswordChangeCannotCarryOtherCredentials() {
    AlterSecurityRequest change = user("alice", UserAction.UPDATE, "v2", null);
    assertThat(change.withScram(List.of(ALICE_256), List.of()).isPasswordChangeOf("User:alice")).isTrue();
    assertThat(List.of(change.withScram(List.of(credential("root", null, SCRAM_SHA_256, 1)), List.of()),
        change.withScram(List.of(OF_KEY), List.of()),
        change.withScram(List.of(), List.of(new ScramRemoval("root", SCRAM_SHA_256))),
        NOTHING.withScram(List.of(ALICE_256), List.of()))).noneMatch(one -> one.isPasswordChangeOf("User:alice"));
  }
}
