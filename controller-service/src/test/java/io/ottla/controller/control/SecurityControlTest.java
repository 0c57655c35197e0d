package io.ottla.controller.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.ApiKey;
import io.ottla.common.security.PatternType;
import io.ottla.common.security.Permission;
import io.ottla.common.security.QuotaEntity;
import io.ottla.common.security.ResourceType;
import io.ottla.common.security.SecurityImage;
import io.ottla.common.security.User;
import io.ottla.common.wire.WireJson;
import io.ottla.common.wire.admin.AlterSecurityRequest;
import io.ottla.common.wire.admin.AlterSecurityRequest.QuotaChange;
import io.ottla.common.wire.admin.AlterSecurityRequest.UserAction;
import io.ottla.common.wire.admin.AlterSecurityRequest.UserChange;
import io.ottla.common.wire.admin.AlterTopicConfigsResponse;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Users, API keys, access control entries and quotas. */
class SecurityControlTest {
  private static final Acl CHANGE_CLUSTER = acl(ResourceType.CLUSTER, Acl.CLUSTER_NAME, "User:root", "*",
      AclOperation.ALTER, Permission.ALLOW);

  private final TestCluster cluster = new TestCluster();

  @BeforeEach
  void twoUsersOfWhomOneMayChangeTheCluster() {
    user("root", UserAction.CREATE, "v1", null);
    user("alice", UserAction.CREATE, "v1", null);
    acls(List.of(CHANGE_CLUSTER), List.of());
  }

  private static Acl acl(ResourceType type, String name, String principal, String host, AclOperation operation,
      Permission permission) {
    return new Acl(type, name, PatternType.LITERAL, principal, host, operation, permission);
  }

  /** Through JSON, as between nodes. */
  private Decision<AlterTopicConfigsResponse> alter(AlterSecurityRequest request) {
    try {
      return cluster.run(
          cluster.control.administer(WireJson.read(WireJson.write(request), AlterSecurityRequest.class)));
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private Decision<AlterTopicConfigsResponse> user(String name, UserAction action, @Nullable String verifier,
      @Nullable Boolean enabled) {
    return alter(AlterSecurityRequest.of(new UserChange(name, action, verifier, enabled)));
  }

  private Decision<AlterTopicConfigsResponse> acls(List<Acl> made, List<Acl> removed) {
    return alter(AlterSecurityRequest.ofAcls(made, removed));
  }

  private SecurityImage image() {
    return cluster.replayed().security();
  }

  @Test
  void usersAreMadeChangedAndRemovedWithTheirKeys() {
    alter(AlterSecurityRequest.ofKeys(List.of(new ApiKey("k1", "alice", "h", "", 0, ApiKey.NEVER)), List.of()));
    user("alice", UserAction.UPDATE, null, false);
    assertThat(image().user("alice")).contains(new User("alice", "v1", false));
    user("alice", UserAction.UPDATE, "v2", null);
    assertThat(image().user("alice")).contains(new User("alice", "v2", false));
    user("alice", UserAction.DELETE, null, null);
    assertThat(image().users()).containsOnlyKeys("root");
    assertThat(image().keys()).isEmpty();
  }

  /** An answer may be lost: the same request again is answered alike and changes nothing. */
  @Test
  void repetitionsChangeNothing() {
    assertThat(user("alice", UserAction.CREATE, "v1", null).records()).isEmpty();
    assertThat(acls(List.of(CHANGE_CLUSTER), List.of()).records()).isEmpty();
    assertThat(user("nobody", UserAction.DELETE, null, null).records()).isEmpty();
    assertThat(alter(AlterSecurityRequest.ofKeys(List.of(), List.of("k9"))).error()).isEmpty();
  }

  @Test
  void whatIsThereOrMissingIsRefused() {
    assertThat(user("alice", UserAction.CREATE, "v2", null).error()).contains(ErrorCode.USER_EXISTS);
    assertThat(user("bob", UserAction.UPDATE, "v2", null).error()).contains(ErrorCode.UNKNOWN_USER);
    assertThat(alter(AlterSecurityRequest.ofKeys(List.of(new ApiKey("k1", "bob", "h", "", 0, 1)), List.of())).error())
        .contains(ErrorCode.UNKNOWN_USER);
    assertThat(user("carol", UserAction.CREATE, null, null).error()).contains(ErrorCode.INVALID_REQUEST);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", ".", "..", "a:b", "a/b", "*", "a b", "a\u0000", "<default>", "a\u202e"})
  void namesFitIntoUrlsAndLogins(String name) {
    assertThat(user(name, UserAction.CREATE, "v", null).error()).contains(ErrorCode.INVALID_CONFIG);
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', textBlock = """
      CLUSTER | other         | User:a  | *         | ALTER | ALLOW
      CLUSTER | kafka-cluster | User:a  | *         | READ  | DENY
      TOPIC   | ''            | User:a  | *         | READ  | ALLOW
      TOPIC   | t             | a       | *         | READ  | ALLOW
      TOPIC   | t             | User:   | *         | READ  | ALLOW
      TOPIC   | t             | User:a  | localhost | READ  | ALLOW
      TOPIC   | t             | User:a  | ''        | READ  | ALLOW
      GROUP   | g             | User:a  | *         | WRITE | DENY
      """)
  void entriesThatCouldNeverFitAreRefusedWithAllOthers(ResourceType type, String name, String principal, String host,
      AclOperation operation, Permission permission) {
    Acl good = acl(ResourceType.TOPIC, "*", "User:*", "::1", AclOperation.ALL, Permission.DENY);
    Acl bad = acl(type, name, principal, host, operation, permission);
    assertThat(acls(List.of(good, bad), List.of()).error()).contains(ErrorCode.INVALID_CONFIG);
    assertThat(image().acls()).containsExactly(CHANGE_CLUSTER);
    assertThat(acls(List.of(good), List.of()).error()).isEmpty();
  }

  @Test
  void aclsAndQuotasWithMistakesAreRejectedButCanBeRestoredAndRemoved() {
    List<Acl> mistaken = List.of(acl(ResourceType.TOPIC, "pay-*", "User:eve", "*", AclOperation.READ, Permission.DENY),
        acl(ResourceType.TOPIC, "t", "User:eve,User:amy", "*", AclOperation.READ, Permission.DENY),
        acl(ResourceType.TOPIC, "t", "User:eve", "999.1.1.1", AclOperation.READ, Permission.ALLOW));
    for (Acl acl : mistaken) {
      assertThat(acls(List.of(acl), List.of()).error()).contains(ErrorCode.INVALID_CONFIG);
    }
    QuotaEntity qa = new QuotaEntity("User:qa", null, null);
    AlterSecurityRequest quota = AlterSecurityRequest.ofQuotas(List.of(new QuotaChange(qa, "request_rate", 1.0)));
    assertThat(alter(quota).error()).contains(ErrorCode.INVALID_CONFIG);

    alter(AlterSecurityRequest.ofAcls(mistaken, List.of()).asRestore());
    alter(quota.asRestore());
    assertThat(image().acls()).containsAll(mistaken);
    assertThat(image().quotas()).containsOnlyKeys(qa);

    acls(List.of(), mistaken);
    alter(AlterSecurityRequest.ofQuotas(List.of(new QuotaChange(qa, "request_rate", null))));
    assertThat(image().acls()).containsExactly(CHANGE_CLUSTER);
    assertThat(image().quotas()).isEmpty();
  }

  @Test
  void theFormatOfBackupsHasNoRestoreFlag() {
    assertThat(WireJson.mapper().valueToTree(AlterSecurityRequest.recreating(image())).has("restoring")).isFalse();
  }

  @Test
  void quotasAreSetAndRemoved() {
    QuotaEntity all = new QuotaEntity(QuotaEntity.DEFAULT, null, null);
    alter(AlterSecurityRequest.ofQuotas(List.of(new QuotaChange(all, "request_rate", 5.5))));
    assertThat(Objects.requireNonNull(image().quotas().get(all))).containsEntry("request_rate", 5.5);
    for (QuotaChange wrong : List.of(new QuotaChange(all, "request_rate", 0.0), new QuotaChange(all, "beer", 1.0),
        new QuotaChange(all, "request_rate", Double.NaN),
        new QuotaChange(new QuotaEntity(null, "app", null), "request_rate", 1.0))) {
      assertThat(cluster.control.administer(AlterSecurityRequest.ofQuotas(List.of(wrong))).error())
          .contains(ErrorCode.INVALID_CONFIG);
    }
    alter(AlterSecurityRequest.ofQuotas(List.of(new QuotaChange(all, "request_rate", null))));
    assertThat(image().quotas()).isEmpty();
  }

  /** Else the cluster could only be changed by those who can change its files. */
  @Test
  void theLastAdministratorStays() {
    Acl deny = acl(ResourceType.CLUSTER, Acl.CLUSTER_NAME, "User:*", "*", AclOperation.ALL, Permission.DENY);
    List<Decision<AlterTopicConfigsResponse>> refused = List.of(user("root", UserAction.DELETE, null, null),
        user("root", UserAction.UPDATE, null, false), acls(List.of(), List.of(CHANGE_CLUSTER)),
        acls(List.of(deny), List.of()));
    assertThat(refused).allSatisfy(one -> assertThat(one.error()).contains(ErrorCode.LAST_ADMINISTRATOR));

    Acl group = acl(ResourceType.CLUSTER, Acl.CLUSTER_NAME, "Group:ops", "*", AclOperation.ALL, Permission.ALLOW);
    acls(List.of(group), List.of());
    assertThat(user("root", UserAction.DELETE, null, null).error()).isEmpty();
    assertThat(acls(List.of(), List.of(group)).error()).contains(ErrorCode.LAST_ADMINISTRATOR);
  }

  @Test
  void thereIsRoomForTenThousandEntries() {
    List<Acl> many = IntStream.range(0, 9_999)
        .mapToObj(at -> acl(ResourceType.TOPIC, "t" + at, "User:a", "*", AclOperation.READ, Permission.ALLOW)).toList();
    assertThat(acls(many, List.of()).error()).isEmpty();
    assertThat(acls(List.of(acl(ResourceType.TOPIC, "t", "User:a", "*", AclOperation.READ, Permission.ALLOW)),
        List.of()).error()).contains(ErrorCode.INVALID_CONFIG);
  }

  @Test
  void aNewClusterBeginsWithItsAdministrator() {
    ControlSettings plain = ControlSettings.of(TestCluster.CLUSTER, new TreeMap<>(Map.of("durability", "sync")),
        TestCluster.SESSION_MS);
    ControlSettings settings = new ControlSettings(plain.clusterId(), plain.clusterConfigs(), plain.sessionTimeoutMs(),
        plain.quietMs(), plain.stallThresholdMs(), 0, 10, 0, plain.balanceStableMs(), plain.degradedAfterMs(),
        new User("admin", "v", true));
    ClusterControl control = new ClusterControl(settings, new SeededSource(1));
    control.activate(0);
    var records = control.nextPeriodicTask(0).orElseThrow().records();
    control.appended(1, 1, records, 0);

    assertThat(control.speculative().level()).isEqualTo(MetadataLevel.SUPPORTED.max());
    assertThat(control.speculative().security().users()).containsOnlyKeys("admin");
    assertThat(SecurityRules.hasAdministrator(control.speculative().security())).isTrue();
    assertThat(control.nextPeriodicTask(1)).isEmpty();
  }
}
