package io.ottla.common.registry;

import static io.ottla.common.registry.TestRegistry.schema;
import static io.ottla.common.registry.TestRegistry.to;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.common.metadata.MetadataFixtures;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.DeleteSubjectVersions;
import io.ottla.common.metadata.MetadataRecord.NextSchemaId;
import io.ottla.common.metadata.MetadataRecord.RegisteredSchemaRecord;
import io.ottla.common.metadata.MetadataRecord.SubjectVersionRecord;
import io.ottla.common.metadata.MetadataReplayException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

class RegistrySnapshotTest {
  private static final String GOLDEN = "common/src/test/resources/io/ottla/common/metadata/registry-snapshot.jsonl";

  /** Snapshots with these bytes and this digest exist, so the sample is never regenerated. */
  @Test
  void theStoredFormIsFixed() throws IOException {
    TestRegistry registry = new TestRegistry();
    registry.image =
        MetadataFixtures.next(registry.image, MetadataFixtures.oneOfEachOfRegistry().toArray(MetadataRecord[]::new));
    registry.restart();
    assertThat(new String(registry.snapshot(), UTF_8))
        .isEqualTo(Files.readString(Path.of(System.getProperty("ottla.root", "..")).resolve(GOLDEN)));
  }

  @Test
  void anEntryThatBreaksAnInvariantIsNotApplied() {
    TestRegistry registry = new TestRegistry();
    registry.register("a", "x");
    registry.register("b", "y", to("a", 1));
    UUID guid = new UUID(1, 1);
    List<List<MetadataRecord>> entries = List.of(
        List.of(RegisteredSchemaRecord.of(1, guid, schema("z")), new SubjectVersionRecord("c", 1, 1)),
        List.of(RegisteredSchemaRecord.of(3, guid, schema("z"))),
        List.of(RegisteredSchemaRecord.of(3, guid, schema("z", to("c", 1))), new SubjectVersionRecord("c", 1, 3)),
        List.of(new SubjectVersionRecord("a", 1, 2)), List.of(new SubjectVersionRecord("a", 2, 9)),
        List.of(new DeleteSubjectVersions("b", List.of(1), true)),
        List.of(new DeleteSubjectVersions("a", List.of(1), false), new DeleteSubjectVersions("a", List.of(1), true)),
        List.of(new NextSchemaId(2)));
    for (List<MetadataRecord> entry : entries) {
      assertThatThrownBy(() -> MetadataFixtures.next(registry.image, entry.toArray(MetadataRecord[]::new)), "%s", entry)
          .isInstanceOf(MetadataReplayException.class);
    }
  }
}
