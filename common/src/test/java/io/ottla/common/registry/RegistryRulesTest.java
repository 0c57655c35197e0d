package io.ottla.common.registry;

import static io.ottla.common.registry.TestRegistry.schema;
import static io.ottla.common.registry.TestRegistry.to;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataFixtures;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.NextSchemaId;
import io.ottla.common.metadata.MetadataRecord.SubjectVersionRecord;
import io.ottla.common.metadata.registry.CompatibilityLevel;
import io.ottla.common.metadata.registry.CompatibilityPolicy;
import io.ottla.common.metadata.registry.EffectiveConfig;
import io.ottla.common.metadata.registry.RegistryConfig;
import io.ottla.common.metadata.registry.RegistryLimits;
import io.ottla.common.metadata.registry.RegistryMode;
import io.ottla.common.metadata.registry.SchemaContent;
import io.ottla.common.metadata.registry.SchemaReference;
import io.ottla.common.metadata.registry.SchemaType;
import io.ottla.common.metadata.registry.StoredSchema;
import io.ottla.common.metadata.registry.SubjectNames;
import io.ottla.common.metadata.registry.SubjectVersion;
import io.ottla.common.wire.admin.AlterRegistryConfigRequest;
import io.ottla.common.wire.admin.DeleteSubjectRequest;
import io.ottla.common.wire.admin.RaiseSchemaIdRequest;
import io.ottla.common.wire.admin.RegisterSchemaRequest;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class RegistryRulesTest {
  private static final String DENIED = "NOT_PERMITTED_IN_MODE";
  private static final String TOO_LARGE = "SCHEMA_TOO_LARGE";

  private final TestRegistry registry = new TestRegistry();

  @Test
  void anIdIdentifiesItsContentAcrossSubjects() {
    assertThat(List.of(registry.register("a", "x"), registry.register("a", "y"), registry.register("b", "y"),
        registry.register("b", "y", to("a", 1)),
        registry.send(registry.registration("b", new SchemaContent(SchemaType.JSON, "y", List.of(), null))),
        registry.send(registry.registration("b", new SchemaContent(SchemaType.JSON, "y", List.of(), "{}"))),
        registry.register("c", "\ud800"), registry.register("c", "\ud801")))
        .containsExactly("1/1", "2/2", "2/1", "3/2", "4/3", "5/4", "6/1", "7/2");

    long index = registry.image.index();
    assertThat(registry.register("a", "x")).isEqualTo("1/1");
    assertThat(registry.image.index()).isEqualTo(index);
  }

  @Test
  void theGuidIsTheMd5OfTheTextAndTheReferences() throws NoSuchAlgorithmException {
    ByteBuffer md5 = ByteBuffer.wrap(MessageDigest.getInstance("MD5").digest("äns\0\0\0\2".getBytes(UTF_8)));
    assertThat(schema("ä", new SchemaReference("n", "s", 2)).guid()).isEqualTo(new UUID(md5.getLong(), md5.getLong()));
  }

  @Test
  void aRegistrationConflictsWithAChangeOfAnythingThatItWasCheckedAgainst() {
    registry.register("ref", "r");
    List<Runnable> changes = List.of(() -> registry.register("a", "other"),
        () -> registry.level("a", CompatibilityLevel.FULL), () -> registry.level(null, CompatibilityLevel.FULL),
        () -> registry.send(new AlterRegistryConfigRequest(null, null)), () -> registry.delete("a", null),
        () -> registry.purge("a", null), () -> {
          registry.delete("ref", null);
          registry.purge("ref", null);
          registry.register("ref", "replaced");
        });
    for (Runnable change : changes) {
      RegisterSchemaRequest checked = registry.registration("a", schema("x", to("ref", 1)));
      change.run();
      assertThat(registry.send(checked)).isEqualTo("INVALID_UPDATE_VERSION");
    }

    RegisterSchemaRequest checked = registry.registration("a", schema("x", to("ref", 1)));
    registry.register("unrelated", "u");
    assertThat(registry.send(checked)).isEqualTo("5/1");
    assertThat(registry.send(checked)).as("a retry").isEqualTo("5/1");
  }

  @Test
  void aSoftDeletedSchemaResolvesAndKeepsItsIdAfterARestart() throws IOException {
    registry.register("a", "x");
    registry.register("a", "y");
    assertThat(registry.delete("a", DeleteSubjectRequest.LATEST)).isEqualTo("[2]");
    registry.restart();

    assertThat(registry.state().schema(2)).isPresent();
    assertThat(registry.state().latest("a")).contains(new SubjectVersion("a", 1, 1, false));
    assertThat(registry.state().isLive("a", 2)).isFalse();
    assertThat(registry.state().find("a", schema("y"), false)).isEmpty();
    assertThat(registry.register("a", "y")).isEqualTo("2/3");
    assertThat(registry.state().versionsOf(2))
        .containsExactly(new SubjectVersion("a", 2, 2, true), new SubjectVersion("a", 3, 2, false));
  }

  @Test
  void aPermanentDeletionRestartsTheVersionsButReusesNoId() throws IOException {
    registry.register("a", "shared");
    registry.register("b", "shared");
    registry.register("a", "own");
    registry.level("a", CompatibilityLevel.NONE);
    assertThat(registry.delete("a", null)).isEqualTo("[1, 2]");
    assertThat(registry.state().effectiveConfig("a").compatibility()).isEqualTo(CompatibilityLevel.NONE);
    assertThat(registry.purge("a", null)).isEqualTo("[1, 2]");
    registry.restart();

    assertThat(registry.state().subjects()).containsOnlyKeys("b");
    assertThat(registry.state().schemas()).containsOnlyKeys(1);
    assertThat(registry.state().schemas(schema("own").guid())).isEmpty();
    assertThat(registry.register("a", "own")).isEqualTo("3/1");
  }

  @Test
  void eachInvalidDeletionHasItsOwnError() {
    registry.level("a", CompatibilityLevel.NONE);
    assertThat(registry.delete("a", null)).isEqualTo("SUBJECT_NOT_FOUND");
    registry.register("a", "x");
    assertThat(List.of(registry.delete("a", 2), registry.delete("a", 0), registry.purge("a", 1),
        registry.purge("a", null), registry.delete("a", 1), registry.delete("a", 1), registry.delete("a", null),
        registry.delete("a", -1), registry.purge("a", -1), registry.purge("a", 1)))
        .containsExactly("SUBJECT_VERSION_NOT_FOUND", "INVALID_SUBJECT_VERSION", "VERSION_NOT_SOFT_DELETED",
            "SUBJECT_NOT_SOFT_DELETED", "[1]", "VERSION_SOFT_DELETED", "SUBJECT_SOFT_DELETED",
            "SUBJECT_VERSION_NOT_FOUND", "[1]", "SUBJECT_NOT_FOUND");
  }

  @Test
  void aReferencedVersionRemainsWhileTheReferrersIdResolves() {
    registry.register("a", "x");
    registry.register("b", "y", to("a", 1));
    assertThat(List.of(registry.delete("a", 1), registry.delete("a", null))).containsOnly("SCHEMA_REFERENCED");

    registry.delete("b", null);
    assertThat(registry.delete("a", null)).isEqualTo("[1]");
    assertThat(registry.register("c", "z", to("a", 1))).isEqualTo("INVALID_REGISTRY_SCHEMA");
    assertThat(registry.purge("a", null)).isEqualTo("SCHEMA_REFERENCED");

    registry.purge("b", null);
    assertThat(registry.purge("a", null)).isEqualTo("[1]");
    assertThat(registry.state().bytes()).isZero();
  }

  @Test
  void aSubjectThatOnlyRefersToItselfCanBeDeleted() {
    registry.register("a", "x");
    registry.register("a", "y", to("a", 1));
    assertThat(List.of(registry.delete("a", null), registry.purge("a", null))).containsOnly("[1, 2]");
  }

  @Test
  void dependenciesPrecedeTheirReferrersAndOccurOnce() {
    registry.register("a", "a");
    registry.register("b", "b", to("a", 1));
    registry.register("c", "c", to("a", 1));
    assertThat(registry.state().dependencies(List.of(to("c", 1), to("b", 1)))).extracting(one -> one.schema().text())
        .containsExactly("a", "c", "b");
  }

  @Test
  void readOnlyRejectsChangesButReturnsKnownSchemas() {
    registry.register("a", "x");
    registry.mode(null, RegistryMode.READONLY, false);
    assertThat(List.of(registry.register("a", "y"), registry.register("b", "x"), registry.delete("a", null),
        registry.level("a", CompatibilityLevel.NONE), registry.level(null, CompatibilityLevel.NONE)))
        .containsOnly(DENIED);
    assertThat(registry.register("a", "x")).isEqualTo("1/1");

    registry.mode("a", RegistryMode.READWRITE, false);
    assertThat(registry.register("a", "y")).isEqualTo("2/2");
    registry.mode("a", null, false);
    assertThat(registry.register("a", "z")).isEqualTo(DENIED);
  }

  @Test
  void aConfigIsMergedAndFallsBackFieldByField() {
    registry.send(new AlterRegistryConfigRequest(null, new RegistryConfig(null, null, CompatibilityPolicy.LENIENT)));
    registry.level("a", CompatibilityLevel.FULL);
    registry.send(new AlterRegistryConfigRequest("a", new RegistryConfig(null, true, null)));
    assertThat(registry.state().effectiveConfig("a"))
        .isEqualTo(new EffectiveConfig(CompatibilityLevel.FULL, true, CompatibilityPolicy.LENIENT));

    registry.send(new AlterRegistryConfigRequest("a", null));
    assertThat(registry.state().subjects()).isEmpty();
    assertThat(registry.state().effectiveConfig("a"))
        .isEqualTo(new EffectiveConfig(CompatibilityLevel.BACKWARD, false, CompatibilityPolicy.LENIENT));
  }

  @Test
  void theImportModeNeedsAnEmptyScopeOrForce() {
    registry.register("a", "x");
    assertThat(List.of(registry.mode(null, RegistryMode.IMPORT, false), registry.mode("a", RegistryMode.IMPORT, false),
        registry.mode("b", RegistryMode.IMPORT, false), registry.mode(null, RegistryMode.IMPORT, true),
        registry.mode(null, RegistryMode.IMPORT, false))).containsExactly(DENIED, DENIED, "ok", "ok", "ok");
  }

  @Test
  void anImportKeepsIdsVersionsAndGuidsAndCanBeRepeated() throws IOException {
    UUID guid = new UUID(1, 2);
    assertThat(registry.importAs("a", schema("x"), 50, 7, guid)).isEqualTo(DENIED);
    registry.mode(null, RegistryMode.IMPORT, false);
    for (int round = 0; round < 2; round++) {
      assertThat(List.of(registry.importAs("a", schema("x"), 50, 7, guid),
          registry.importAs("a", schema("y"), 9, 2, null), registry.importAs("a", schema("x"), 20, null, guid)))
          .containsExactly("50/7", "9/2", "20/8");
      registry.restart();
    }
    assertThat(registry.state().schemas(guid)).extracting(StoredSchema::id).containsExactly(20, 50);
    assertThat(List.of(registry.register("a", "z"), registry.importAs("b", schema("z"), 50, 1, null),
        registry.importAs("a", schema("z"), 51, 7, null), registry.importAs("b", schema("z"), 51, 1, guid)))
        .containsOnly(DENIED);
    assertThat(registry.importAs("a", schema("y"), 10, 2, null)).isEqualTo("SCHEMA_ID_MISMATCH");

    registry.mode(null, null, false);
    assertThat(registry.register("a", "z")).isEqualTo("51/9");
    registry.delete("a", 8);
    registry.delete("a", 7);
    assertThat(registry.register("a", "x")).as("the id of the last deleted version").isEqualTo("20/10");
  }

  @Test
  void schemasThatDifferOnlyInTheirTypeCanBeImportedWithTheirGuid() {
    registry.mode(null, RegistryMode.IMPORT, false);
    SchemaContent json = new SchemaContent(SchemaType.JSON, "x", List.of(), null);
    assertThat(List.of(registry.importAs("a", schema("x"), 1, 1, schema("x").guid()),
        registry.importAs("b", json, 2, 1, json.guid()))).containsExactly("1/1", "2/1");
  }

  @Test
  void anImportMayReferToASoftDeletedVersionAndRestoreIt() {
    registry.mode(null, RegistryMode.IMPORT, false);
    registry.importAs("a", schema("x"), 5, 1, null);
    registry.delete("a", 1);
    assertThat(registry.importAs("b", schema("y", to("a", 1)), 2, 1, null)).isEqualTo("2/1");
    assertThat(registry.importAs("a", schema("x"), 5, 1, null)).isEqualTo("5/1");
    assertThat(registry.state().isLive("a", 5)).isTrue();
  }

  @Test
  void aVersionOutsideAnImportMustBeTheNext() {
    assertThat(List.of(registry.importAs("a", schema("x"), null, 2, null),
        registry.importAs("a", schema("x"), null, 1, null))).containsExactly("INVALID_REGISTRY_SCHEMA", "1/1");
  }

  @Test
  void idsAndVersionsDoNotOverflow() {
    registry.mode("a", RegistryMode.IMPORT, false);
    registry.image = MetadataFixtures.next(registry.image, new NextSchemaId(Integer.MAX_VALUE + 1L));
    assertThat(registry.importAs("a", schema("x"), Integer.MAX_VALUE, Integer.MAX_VALUE, null))
        .isEqualTo("2147483647/2147483647");
    assertThat(List.of(registry.register("b", "y"), registry.importAs("a", schema("y"), 1, null, null)))
        .containsOnly(TOO_LARGE);
  }

  @Test
  void anImportCannotUseUpTheIdsOfNewSchemas() {
    registry.mode("a", RegistryMode.IMPORT, false);
    assertThat(Stream.of(Integer.MAX_VALUE, RegistryLimits.MAX_IMPORTED_ID + 1, RegistryLimits.MAX_IMPORTED_ID)
        .map(id -> registry.importAs("a", schema("x"), id, 1, null)))
        .containsExactly(TOO_LARGE, TOO_LARGE, "2000000000/1");
    assertThat(registry.send(new RaiseSchemaIdRequest(Integer.MAX_VALUE))).isEqualTo(TOO_LARGE);
    assertThat(registry.register("b", "y")).isEqualTo("2000000001/1");
  }

  @Test
  void aRestoreCanReserveAndImportTheIdsThatFollowTheHighestImportedId() {
    registry.mode("a", RegistryMode.IMPORT, false);
    registry.send(new RaiseSchemaIdRequest(2_000_000_002));
    assertThat(registry.importAs("a", schema("x"), 2_000_000_001, 1, null)).isEqualTo("2000000001/1");
    assertThat(registry.importAs("a", schema("y"), 2_000_000_002, 2, null)).as("not reserved").isEqualTo(TOO_LARGE);
    assertThat(registry.send(new RaiseSchemaIdRequest(RegistryLimits.MAX_NEXT_ID + 1))).isEqualTo(TOO_LARGE);
    assertThat(registry.register("b", "y")).isEqualTo("2000000002/1");
  }

  @Test
  void invalidNamesAndContextsAreRejected() {
    assertThat(Stream.of("", ":.prod:a", "a\nb", "\ud800", "a".repeat(SubjectNames.MAX_LENGTH + 1))
        .map(name -> registry.level(name, CompatibilityLevel.NONE))).containsOnly("INVALID_SUBJECT");
    assertThat(registry.register("shop/money.proto", "x")).isEqualTo("1/1");
  }

  @Test
  void aSchemaIsLimitedInItsOwnAndItsStoredSize() {
    String largest = "ä".repeat(RegistryLimits.MAX_SCHEMA_BYTES / 2);
    assertThat(List.of(registry.register("a", largest), registry.register("a", largest + "x"),
        registry.register("a", "\1".repeat(RegistryLimits.MAX_SCHEMA_BYTES))))
        .containsExactly("1/1", TOO_LARGE, TOO_LARGE);
  }

  @Test
  void indirectReferencesCountTowardsTheLimit() {
    registry.register("a", "1");
    for (int version = 1; version <= RegistryLimits.MAX_REFERENCES; version++) {
      assertThat(registry.register("a", "x", to("a", version))).endsWith("/" + (version + 1));
    }
    assertThat(registry.register("a", "x", to("a", RegistryLimits.MAX_REFERENCES + 1))).isEqualTo(TOO_LARGE);
  }

  @Test
  void softDeletedVersionsCountTowardsTheLimitOfASubject() {
    registry.register("a", "x");
    registry.image = MetadataFixtures.next(registry.image, IntStream.rangeClosed(2, RegistryLimits.MAX_VERSIONS)
        .mapToObj(version -> new SubjectVersionRecord("a", version, 1)).toArray(MetadataRecord[]::new));
    registry.delete("a", null);
    assertThat(registry.register("a", "y")).isEqualTo(TOO_LARGE);
    registry.purge("a", 1);
    assertThat(registry.register("a", "y")).isEqualTo("2/10001");
  }

  @Test
  void aFullRegistryAcceptsOnlyChangesThatDoNotEnlargeIt() {
    registry.register("a", "x");
    registry.image = MetadataFixtures.next(registry.image,
        new MetadataRecord.ConfigRecord(ConfigResource.CLUSTER, "schema.registry.max.bytes", "1"));
    assertThat(List.of(registry.register("a", "y"), registry.register("b", "x"),
        registry.level("c", CompatibilityLevel.NONE))).containsOnly(TOO_LARGE);
    assertThat(List.of(registry.register("a", "x"), registry.level("a", CompatibilityLevel.NONE),
        registry.mode(null, RegistryMode.READWRITE, false), registry.delete("a", 1), registry.purge("a", 1)))
        .containsExactly("1/1", "ok", "ok", "[1]", "[1]");
  }

  @Tag("schemas")
  @Test
  void theDefaultLimitHoldsTenThousandSchemasOfTwoKilobytes() throws IOException {
    for (int id = 1; id <= 10_000; id++) {
      assertThat(registry.register("shop.orders.topic-" + id + "-value", id + "x".repeat(2_048))).isEqualTo(id + "/1");
    }
    registry.restart();
    assertThat(registry.state().schemas()).hasSize(10_000);
  }
}
