package io.ottla.common.registry;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataFixtures;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.json.ImageSnapshot;
import io.ottla.common.metadata.json.MetadataJson;
import io.ottla.common.metadata.registry.CompatibilityLevel;
import io.ottla.common.metadata.registry.RegistryConfig;
import io.ottla.common.metadata.registry.RegistryImage;
import io.ottla.common.metadata.registry.RegistryMode;
import io.ottla.common.metadata.registry.SchemaContent;
import io.ottla.common.metadata.registry.SchemaReference;
import io.ottla.common.metadata.registry.SchemaType;
import io.ottla.common.wire.WireJson;
import io.ottla.common.wire.admin.AdminCall;
import io.ottla.common.wire.admin.AdminResponse;
import io.ottla.common.wire.admin.AlterRegistryConfigRequest;
import io.ottla.common.wire.admin.AlterRegistryModeRequest;
import io.ottla.common.wire.admin.DeleteSubjectRequest;
import io.ottla.common.wire.admin.DeleteSubjectResponse;
import io.ottla.common.wire.admin.RegisterSchemaRequest;
import io.ottla.common.wire.admin.RegisterSchemaResponse;
import io.ottla.common.wire.admin.RegistryRequest;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** A registry whose requests, responses and log entries pass through their stored and transmitted forms. */
final class TestRegistry {
  MetadataImage image =
      MetadataFixtures.next(MetadataImage.EMPTY, new MetadataRecord.FeatureLevel(MetadataLevel.FEATURE, 4));

  static SchemaContent schema(String text, SchemaReference... references) {
    return new SchemaContent(SchemaType.AVRO, text, List.of(references), null);
  }

  static SchemaReference to(String subject, int version) {
    return new SchemaReference(subject + version, subject, version);
  }

  RegistryImage state() {
    return image.registry();
  }

  /** Returns "id/version", the deleted versions, "ok", or the name of the error code. */
  String send(RegistryRequest<?> request) {
    try {
      AdminCall call = AdminCall.of(request);
      RegistryChange<?> change =
          RegistryRules.decide(image, (RegistryRequest<?>) WireJson.read(WireJson.write(request), call.request()));
      if (!change.records().isEmpty()) {
        image = MetadataDelta.apply(image, image.index() + 1, image.term(),
            MetadataJson.decode(MetadataJson.encode(change.records())));
      }
      AdminResponse response = WireJson.read(WireJson.write(change.response()), call.response());
      assertThat(response.metadataIndex()).isEqualTo(image.index());
      return switch (response) {
        case RegisterSchemaResponse registered -> registered.id() + "/" + registered.version();
        case DeleteSubjectResponse deleted -> deleted.versions().toString();
        default -> "ok";
      };
    } catch (OttlaException e) {
      return e.code().name();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  RegisterSchemaRequest registration(String subject, SchemaContent content) {
    return new RegisterSchemaRequest(subject, content, state().revisions(subject, content.references()));
  }

  String register(String subject, String text, SchemaReference... references) {
    return send(registration(subject, schema(text, references)));
  }

  String importAs(String subject, SchemaContent content, @Nullable Integer id, @Nullable Integer version,
      @Nullable UUID guid) {
    return send(new RegisterSchemaRequest(subject, content, state().revisions(subject, content.references()), id,
        version, guid));
  }

  String delete(String subject, @Nullable Integer version) {
    return send(new DeleteSubjectRequest(subject, version, false));
  }

  String purge(String subject, @Nullable Integer version) {
    return send(new DeleteSubjectRequest(subject, version, true));
  }

  String mode(@Nullable String subject, @Nullable RegistryMode mode, boolean force) {
    return send(new AlterRegistryModeRequest(subject, mode, force));
  }

  String level(@Nullable String subject, CompatibilityLevel level) {
    return send(new AlterRegistryConfigRequest(subject, new RegistryConfig(level, null, null)));
  }

  byte[] snapshot() throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    ImageSnapshot.write(image, bytes);
    return bytes.toByteArray();
  }

  /** Replaces the image by the one that a node loads from a snapshot. */
  void restart() throws IOException {
    image = ImageSnapshot.read(new ByteArrayInputStream(snapshot()), image.index(), image.term());
  }
}
