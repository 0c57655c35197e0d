package io.ottla.controller.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.json.ImageSnapshot;
import io.ottla.common.metadata.registry.RegistryConfig;
import io.ottla.common.metadata.registry.RegistryImage;
import io.ottla.common.metadata.registry.RegistryMode;
import io.ottla.common.metadata.registry.Revisions;
import io.ottla.common.metadata.registry.SchemaContent;
import io.ottla.common.metadata.registry.SchemaReference;
import io.ottla.common.metadata.registry.SchemaType;
import io.ottla.common.metadata.registry.StoredSchema;
import io.ottla.common.metadata.registry.SubjectVersion;
import io.ottla.common.wire.admin.AlterRegistryConfigRequest;
import io.ottla.common.wire.admin.AlterRegistryModeRequest;
import io.ottla.common.wire.admin.DeleteSubjectRequest;
import io.ottla.common.wire.admin.RegisterSchemaRequest;
import io.ottla.common.wire.admin.RegistryRequest;
import io.ottla.seeds.SeedRange;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Random registrations, imports, deletions and changes of settings. */
class RegistryHistoryTest {
  private static final List<String> SUBJECTS = List.of("a", "b", "c");

  /** A controller that restarts from a snapshot after every request must decide as one that never restarts. */
  @Tag("simulation")
  @Test
  void snapshotsChangeNoDecisionAndEveryIdRemainsDecodable() {
    SeedRange.configured().forEach(seed -> {
      Random random = new Random(seed);
      TestCluster running = new TestCluster();
      TestCluster restarting = new TestCluster();
      for (int step = 0; step < 150; step++) {
        RegistryImage before = running.image().registry();
        RegistryRequest<?> request = draw(random, before);
        Decision<?> expected = running.run(running.control.administer(request));
        Decision<?> actual = restarting.run(restarting.control.administer(request));
        assertThat(actual).isEqualTo(expected);
        restarting.startFrom(throughSnapshot(restarting.replayed()));
        assertThat(restarting.image().digest()).isEqualTo(running.image().digest());
        assertThat(restarting.image().registry().bytes()).isEqualTo(running.image().registry().bytes());
        check(before, request, running.image().registry());
      }
    });
  }

  private static MetadataImage throughSnapshot(MetadataImage image) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    ImageSnapshot.write(image, bytes);
    return ImageSnapshot.read(new ByteArrayInputStream(bytes.toByteArray()), image.index(), image.term());
  }

  private static RegistryRequest<?> draw(Random random, RegistryImage registry) {
    String subject = SUBJECTS.get(random.nextInt(SUBJECTS.size()));
    Integer version = random.nextInt(3) == 0 ? null : Integer.valueOf(1 + random.nextInt(4));
    SchemaReference reference =
        new SchemaReference("r", SUBJECTS.get(random.nextInt(SUBJECTS.size())), 1 + random.nextInt(2));
    SchemaContent content = random.nextBoolean()
        ? new SchemaContent(SchemaType.AVRO, "s" + random.nextInt(6), List.of(), null)
        : new SchemaContent(SchemaType.AVRO, "s", List.of(reference), null);
    Revisions revisions = registry.revisions(subject, content.references());
    return switch (random.nextInt(12)) {
      case 0, 1, 2, 3 -> new RegisterSchemaRequest(subject, content, revisions);
      case 4, 5 -> new RegisterSchemaRequest(subject, content, revisions, 1 + random.nextInt(30), version, null);
      case 6, 7 -> new DeleteSubjectRequest(subject, version, false);
      case 8, 9 -> new DeleteSubjectRequest(subject, version, true);
      case 10 -> new AlterRegistryModeRequest(subject, random.nextInt(3) == 0 ? RegistryMode.IMPORT : null, true);
      default -> new AlterRegistryConfigRequest(random.nextBoolean() ? null : subject,
          random.nextBoolean() ? null : new RegistryConfig(null, random.nextBoolean(), null));
    };
  }

  private static void check(RegistryImage before, RegistryRequest<?> request, RegistryImage after) {
    boolean imports = request instanceof RegisterSchemaRequest register && register.id() != null;
    assertThat(after.nextId()).isGreaterThanOrEqualTo(before.nextId());
    for (StoredSchema schema : after.schemas().values()) {
      if (before.schema(schema.id()).isPresent()) {
        assertThat(before.schema(schema.id())).contains(schema);
        assertThat(dependencies(after, schema)).isEqualTo(dependencies(before, schema));
      } else if (!imports) {
        assertThat((long) schema.id()).isEqualTo(before.nextId());
      }
      List<SubjectVersion> versions = after.subjects().values().stream()
          .flatMap(one -> one.versions().values().stream()).filter(one -> one.id() == schema.id()).toList();
      assertThat(after.versionsOf(schema.id())).isNotEmpty().containsExactlyElementsOf(versions);
    }
  }

  private static List<StoredSchema> dependencies(RegistryImage registry, StoredSchema schema) {
    return registry.dependencies(schema.references()).stream().map(RegistryImage.Dependency::schema).toList();
  }
}
