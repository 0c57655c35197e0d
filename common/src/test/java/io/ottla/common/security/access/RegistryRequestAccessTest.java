package io.ottla.common.security.access;

import static io.ottla.common.security.AclOperation.ALTER_CONFIGS;
import static io.ottla.common.security.AclOperation.DESCRIBE;
import static io.ottla.common.security.AclOperation.WRITE;
import static io.ottla.common.security.Permission.ALLOW;
import static io.ottla.common.security.Permission.DENY;
import static io.ottla.common.security.ResourceType.SUBJECT;
import static io.ottla.common.security.ResourceType.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.config.ClientSecurity;
import io.ottla.common.config.NodeSettings;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.registry.RegistryMode;
import io.ottla.common.metadata.registry.Revisions;
import io.ottla.common.metadata.registry.SchemaContent;
import io.ottla.common.metadata.registry.SchemaReference;
import io.ottla.common.metadata.registry.SchemaType;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.Authorizer;
import io.ottla.common.security.Caller;
import io.ottla.common.security.PatternType;
import io.ottla.common.security.Permission;
import io.ottla.common.security.ResourceType;
import io.ottla.common.wire.admin.AlterRegistryConfigRequest;
import io.ottla.common.wire.admin.AlterRegistryModeRequest;
import io.ottla.common.wire.admin.DeleteSubjectRequest;
import io.ottla.common.wire.admin.RegisterSchemaRequest;
import io.ottla.common.wire.admin.RegistryRequest;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** How ACLs apply to subjects, and how the active controller authorizes a forwarded change of the registry. */
class RegistryRequestAccessTest {
  private static final Caller AMY = new Caller("User:amy", Set.of(), "10.0.0.1");
  private static final Revisions NONE = new Revisions(0, 0, List.of(0L));
  private static final SchemaContent SCHEMA =
      new SchemaContent(SchemaType.AVRO, "secret", List.of(new SchemaReference("n", "money", 1)), null);

  private static Acl acl(Permission permission, AclOperation operation, ResourceType type, String name) {
    return new Acl(type, name, PatternType.LITERAL, "User:amy", Acl.ANY, operation, permission);
  }

  private static boolean mayWrite(String subject, Acl... acls) {
    return new Authorizer(List.of(acls), Set.of(), false).decide(AMY, WRITE, SUBJECT, subject).allowed();
  }

  private static boolean allows(RegistryRequest<?> request, List<Acl> acls) {
    MetadataImage image = MetadataDelta.apply(MetadataImage.EMPTY, 1, 1,
        Stream.<MetadataRecord>concat(
            Stream.of(new MetadataRecord.FeatureLevel(MetadataLevel.FEATURE, MetadataLevel.RELEASE_0_4)),
            acls.stream().map(MetadataRecord.AclRecord::new)).toList());
    try {
      new AclEnforcer(Settings.WITH_ACLS, _ -> {}).require(image, AMY, request);
      return true;
    } catch (OttlaException e) {
      assertThat(e.code()).isEqualTo(ErrorCode.NOT_AUTHORIZED);
      return false;
    }
  }

  private static final class Settings {
    static final ClientSecurity WITH_ACLS = NodeSettings.read(Map.of("process.roles", "broker", "node.id", "1",
        "controller.quorum.bootstrap.servers", "127.0.0.1:1", "authentication.mechanisms", "basic", "authorizer", "acl",
        "super.users", "User:admin", "listener.security.protocol.map", "CLIENT:PLAINTEXT")).security();
  }

  private static void assertNeedsExactly(RegistryRequest<?> request, Acl... needed) {
    assertThat(allows(request, List.of(needed))).as("%s", request).isTrue();
    for (Acl missing : needed) {
      assertThat(allows(request, Stream.of(needed).filter(acl -> !acl.equals(missing)).toList()))
          .as("%s without %s", request, missing).isFalse();
    }
    assertThat(Audit.describe(request).toString()).doesNotContain("secret");
  }

  @Test
  void aTopicsAclsApplyOnlyToItsKeyAndValueSubjects() {
    Acl topic = acl(ALLOW, WRITE, TOPIC, "a-b");
    assertThat(Stream.of("a-b-key", "a-b-value", "a-b", "a-b-Order", "a-value").filter(name -> mayWrite(name, topic)))
        .containsExactly("a-b-key", "a-b-value");
    Acl all = acl(ALLOW, WRITE, TOPIC, Acl.ANY);
    assertThat(Stream.of("t-value", "-value", "a/b-value", "t").filter(name -> mayWrite(name, all)))
        .containsExactly("t-value");
  }

  @Test
  void aDenyOnEitherResourceWins() {
    assertThat(mayWrite("t-key", acl(ALLOW, WRITE, TOPIC, "t"), acl(DENY, WRITE, SUBJECT, "t-key"))).isFalse();
    assertThat(mayWrite("t-key", acl(DENY, WRITE, TOPIC, "t"), acl(ALLOW, WRITE, SUBJECT, "t-key"))).isFalse();
  }

  @Test
  void aSubjectIsNotOpenToEveryoneIfItsTopicHasAcls() {
    Authorizer open = new Authorizer(List.of(acl(ALLOW, AclOperation.READ, TOPIC, "t")), Set.of(), true);
    assertThat(open.decide(AMY, WRITE, SUBJECT, "t-value").allowed()).isFalse();
    assertThat(open.decide(AMY, DESCRIBE, SUBJECT, "t-value").allowed()).isTrue();
    assertThat(open.decide(AMY, WRITE, SUBJECT, "u-value").allowed()).isTrue();
  }

  @Test
  void aCallerThatMayCreateAclsHasAccessToAllSubjectsUnlessItIsDenied() {
    Acl everyone = new Acl(ResourceType.CLUSTER, Acl.CLUSTER_NAME, PatternType.LITERAL, "User:*", Acl.ANY,
        AclOperation.ALL, ALLOW);
    assertThat(mayWrite("s", acl(ALLOW, AclOperation.ALTER, ResourceType.CLUSTER, Acl.CLUSTER_NAME))).isTrue();
    assertThat(mayWrite("s", everyone)).isTrue();
    assertThat(mayWrite("s", everyone, acl(DENY, AclOperation.ALTER, ResourceType.CLUSTER, Acl.CLUSTER_NAME)))
        .isFalse();
    assertThat(mayWrite("s", everyone, acl(DENY, WRITE, SUBJECT, "s"))).isFalse();
    assertThat(mayWrite("t-key", everyone, acl(DENY, WRITE, TOPIC, "t"))).isFalse();
    assertThat(mayWrite("s", acl(ALLOW, ALTER_CONFIGS, ResourceType.CLUSTER, Acl.CLUSTER_NAME))).isFalse();
  }

  @Test
  void eachChangeNeedsItsPermissions() {
    Acl cluster = acl(ALLOW, ALTER_CONFIGS, ResourceType.CLUSTER, Acl.CLUSTER_NAME);
    Acl settings = acl(ALLOW, ALTER_CONFIGS, SUBJECT, "s");
    assertNeedsExactly(new RegisterSchemaRequest("s", SCHEMA, NONE), acl(ALLOW, WRITE, SUBJECT, "s"),
        acl(ALLOW, DESCRIBE, SUBJECT, "money"));
    assertNeedsExactly(new DeleteSubjectRequest("s", 1, false), acl(ALLOW, AclOperation.DELETE, SUBJECT, "s"));
    assertNeedsExactly(new AlterRegistryConfigRequest("s", null), settings);
    assertNeedsExactly(new AlterRegistryModeRequest("s", RegistryMode.IMPORT, true), settings);

    for (RegistryRequest<?> request : List.<RegistryRequest<?>>of(new AlterRegistryConfigRequest(null, null),
        new AlterRegistryModeRequest(null, null, false), new RegisterSchemaRequest("s", SCHEMA, NONE, 5, 1, null))) {
      assertNeedsExactly(request, cluster);
      assertThat(allows(request, List.of(acl(ALLOW, AclOperation.ALL, SUBJECT, Acl.ANY)))).isFalse();
    }
  }
}
