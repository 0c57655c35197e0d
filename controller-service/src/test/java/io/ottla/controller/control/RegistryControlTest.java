package io.ottla.controller.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.registry.SchemaContent;
import io.ottla.common.metadata.registry.SchemaType;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.PatternType;
import io.ottla.common.security.Permission;
import io.ottla.common.security.ResourceType;
import io.ottla.common.wire.admin.AlterSecurityRequest;
import io.ottla.common.wire.admin.RegisterSchemaRequest;
import io.ottla.common.wire.admin.RegisterSchemaResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

class RegistryControlTest {
  private static final long NOW_SECONDS = 1_800_000_000;

  private final TestCluster cluster = TestCluster.withBrokers(1);

  private Decision<RegisterSchemaResponse> register(String subject, String text) {
    return cluster.run(cluster.control.administer(new RegisterSchemaRequest(subject,
        new SchemaContent(SchemaType.AVRO, text, List.of(), null),
        cluster.control.committed().registry().revisions(subject, List.of()))));
  }

  private int id(String subject, String text) {
    return register(subject, text).value().orElseThrow().id();
  }

  @Test
  void uncommittedRegistrationsCountAndDelayTheResponse() {
    cluster.holdCommits = true;
    assertThat(List.of(id("a", "x"), id("b", "y"))).containsExactly(1, 2);
    assertThat(register("a", "z").error()).contains(ErrorCode.INVALID_UPDATE_VERSION);

    Decision<RegisterSchemaResponse> retry = register("b", "y");
    assertThat(retry.hasRecords()).isFalse();
    assertThat(retry.waitForIndex()).isEqualTo(cluster.image().index());
  }

  @Test
  void aQuorumRecoverySkipsTheIdsThatLostEntriesMayHaveUsed() {
    MetadataImage empty = cluster.image();
    id("a", "x");
    MetadataImage copy = cluster.image();
    int lost = id("a", "y");

    cluster.startFrom(RecoveredImage.of(copy, NOW_SECONDS));
    assertThat(id("a", "x")).isEqualTo(1);
    int first = id("a", "z");
    assertThat(first).isGreaterThan(lost + 999_000);

    cluster.startFrom(RecoveredImage.of(cluster.image(), NOW_SECONDS + 1));
    assertThat(id("b", "w")).isGreaterThan(first + 999_000);
    assertThat(RecoveredImage.of(empty, NOW_SECONDS).registry().nextId()).isGreaterThan(1_000_000);
  }

  @Test
  void anAclCanApplyToSubjects() {
    Acl acl = new Acl(ResourceType.SUBJECT, Acl.ANY, PatternType.LITERAL, "User:admin", Acl.ANY, AclOperation.ALL,
        Permission.ALLOW);
    AlterSecurityRequest request = AlterSecurityRequest.ofAcls(List.of(acl), List.of());
    assertThat(cluster.control.administer(request).records()).containsExactly(new MetadataRecord.AclRecord(acl));
  }
}
