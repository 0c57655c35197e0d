package io.ottla.cluster.mirror;

import static io.ottla.cluster.mirror.KafkaSide.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.cli.terminal.ExitCode;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Operator;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Follows the migration guide between clusters with {@code allow.everyone.if.no.acl.found=true}. */
@Tag("mirror")
class OpenKafkaMigrationIT {
  static final String SECTION = "Kafka that allows everyone";
  private static final String NAME = "OpenKafkaMigrationIT";
  private static final String SETTING = "allow.everyone.if.no.acl.found";

  @RegisterExtension
  static final ApacheKafka KAFKA = new ApacheKafka(1).with(SETTING, "true");

  /** Its anonymous clients are not super users, and have only an ACL to read the payments. */
  @RegisterExtension
  final ClusterHarness cluster = ClusterHarness.combined(1).withKafka().with("min.insync.replicas", "1")
      .with("authentication.mechanisms", "basic").with("allow.anonymous", "true").with("authorizer", "acl")
      .with("super.users", "User:admin").with(SETTING, "true");
  private final MirrorApi mirrors = new MirrorApi(cluster, NAME);
  @TempDir
  private Path home = Path.of(".");

  @Test
  @Timeout(600)
  void anApplicationWithoutAclsIsLockedOutOnlyFromKafkaAndOnlyByTheSwitch() throws Exception {
    Operator operator = new Operator(cluster, Map.of());
    try (var admin = new KafkaSide(KAFKA.bootstrapServers());
        var inKafka = new KafkaSide(application());
        var inOttla = new KafkaSide(cluster.bootstrapServers());
        var guide = new GuideSteps("migrating-from-kafka.md", home, Map.of("", operator))) {
      admin.create("orders", 1, Map.of());
      admin.create("payments", 1, Map.of());
      admin.produce("payments", 0, 3, "paid");
      get(admin.admin()
          .createAcls(List.of(new AclBinding(new ResourcePattern(ResourceType.TOPIC, "payments", PatternType.LITERAL),
              new AccessControlEntry("User:ANONYMOUS", "*", AclOperation.READ, AclPermissionType.ALLOW))))
          .all());
      MigrationGuideIT.prepare(guide, home, KAFKA, mirrors, NAME);

      guide.nextIn(SECTION);
      work(inKafka, 1);
      runSection(guide, "Copy ACLs, topics and offsets");
      work(inKafka, 2);
      assertThat(inOttla.records("orders")).isNotEmpty();

      guide.nextIn(SECTION);
      assertThat(operator.attempt("mirrors import-acls move").exitCode()).isEqualTo(ExitCode.CONFLICT);
      runSection(guide, "Switch the applications");
      assertThatThrownBy(() -> inKafka.produce("orders", 0, 1, "late"))
          .hasRootCauseInstanceOf(TopicAuthorizationException.class);
      assertThat(inOttla.committed("shop", "orders").offset()).isEqualTo(2);
      work(inOttla, 3);
      assertThatThrownBy(() -> inOttla.produce("payments", 0, 1, "unpaid"))
          .hasRootCauseInstanceOf(TopicAuthorizationException.class);

      guide.nextIn(SECTION);
      work(inKafka, 3);
      assertThat(guide.hasNextIn(SECTION)).isFalse();
    }
  }

  private static void runSection(GuideSteps guide, String heading) throws IOException, InterruptedException {
    do {
      guide.nextIn(heading);
    } while (guide.hasNextIn(heading));
  }

  /** Produces an order, consumes all orders, and commits. */
  private static void work(KafkaSide side, int total) {
    side.produce("orders", 0, 1, "order");
    assertThat(side.records("orders")).hasSize(total);
    side.commit("shop", "orders", new OffsetAndMetadata(total));
  }

  private static Map<String, Object> application() throws IOException {
    Properties settings = new Properties();
    settings.load(new StringReader(KAFKA.secureSource(ApacheKafka.PASSWORD, KAFKA.certificate())
        .replace('"' + ApacheKafka.USER + '"', '"' + ApacheKafka.APPLICATION + '"')));
    return settings.stringPropertyNames().stream().collect(Collectors.toMap(name -> name, settings::getProperty));
  }
}
