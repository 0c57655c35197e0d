package io.ottla.common.registry;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.MetadataDelta;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.metadata.MetadataRecord.RegistrySettingsRecord;
import io.ottla.common.metadata.registry.RegistryConfig;
import io.ottla.common.metadata.registry.RegistryImage;
import io.ottla.common.metadata.registry.RegistryLimits;
import io.ottla.common.metadata.registry.RegistryMode;
import io.ottla.common.metadata.registry.Subject;
import io.ottla.common.metadata.registry.SubjectNames;
import io.ottla.common.metadata.settings.ClusterConfigs;
import io.ottla.common.wire.admin.AdminResponse;
import io.ottla.common.wire.admin.AlterRegistryConfigRequest;
import io.ottla.common.wire.admin.AlterRegistryModeRequest;
import io.ottla.common.wire.admin.AlterTopicConfigsResponse;
import io.ottla.common.wire.admin.DeleteSubjectRequest;
import io.ottla.common.wire.admin.RaiseSchemaIdRequest;
import io.ottla.common.wire.admin.RegisterSchemaRequest;
import io.ottla.common.wire.admin.RegistryRequest;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Validates a change to the schema registry against the metadata, and generates its records. Parses no schema. */
public final class RegistryRules {
  private RegistryRules() {
  }

  /** @throws OttlaException if the change is rejected */
  @SuppressWarnings("unchecked") // each case returns the response type that its request declares
  public static <R extends AdminResponse> RegistryChange<R> decide(MetadataImage image, RegistryRequest<R> request) {
    Optional.ofNullable(request.subject()).flatMap(SubjectNames::problem).ifPresent(problem -> {
      throw ErrorCode.INVALID_SUBJECT.exception(problem);
    });
    RegistryChange<?> change = switch (request) {
      case RegisterSchemaRequest register -> new Registration(image, register).decide();
      case DeleteSubjectRequest delete -> new Deletion(image, delete).decide();
      case AlterRegistryConfigRequest alter -> alterConfig(image, alter);
      case AlterRegistryModeRequest alter -> alterMode(image, alter);
      case RaiseSchemaIdRequest raise -> raiseNextId(image, raise.nextId());
    };
    if (!change.records().isEmpty() && !(request instanceof DeleteSubjectRequest)) {
      requireWithinTotal(image, change.records());
    }
    return (RegistryChange<R>) change;
  }

  private static RegistryChange<AlterTopicConfigsResponse> alterConfig(MetadataImage image,
      AlterRegistryConfigRequest request) {
    requireWritable(image.registry(), request.subject());
    Subject scope = image.registry().scope(request.subject());
    RegistryConfig given = request.config();
    return configure(image, scope, given == null ? RegistryConfig.UNSET : given.orElse(scope.config()),
        scope.mode().orElse(null));
  }

  private static RegistryChange<AlterTopicConfigsResponse> alterMode(MetadataImage image,
      AlterRegistryModeRequest request) {
    RegistryImage registry = image.registry();
    String subject = request.subject();
    Subject scope = registry.scope(subject);
    if (request.mode() == RegistryMode.IMPORT && registry.effectiveMode(subject) != RegistryMode.IMPORT
        && !request.force()) {
      Collection<Subject> affected = subject == null ? registry.subjects().values() : List.of(scope);
      if (affected.stream().anyMatch(one -> one.latest().isPresent())) {
        throw ErrorCode.NOT_PERMITTED_IN_MODE.exception(describe(subject)
            + " has live versions, so its mode cannot become IMPORT. Delete them, or set force=true.");
      }
    }
    return configure(image, scope, scope.config(), request.mode());
  }

  private static RegistryChange<AlterTopicConfigsResponse> raiseNextId(MetadataImage image, long nextId) {
    if (nextId <= image.registry().nextId()) {
      return new RegistryChange<>(List.of(), new AlterTopicConfigsResponse(image.index()));
    }
    requireWritable(image.registry(), null);
    if (nextId > RegistryLimits.MAX_NEXT_ID) {
      throw ErrorCode.SCHEMA_TOO_LARGE.exception("The next id " + nextId + " is above the limit, "
          + RegistryLimits.MAX_NEXT_ID + ". Too few ids would remain for new schemas. Use a lower id.");
    }
    return new RegistryChange<>(List.of(new MetadataRecord.NextSchemaId(nextId)),
        new AlterTopicConfigsResponse(image.index() + 1));
  }

  private static RegistryChange<AlterTopicConfigsResponse> configure(MetadataImage image, Subject scope,
      RegistryConfig config, @Nullable RegistryMode mode) {
    return config.equals(scope.config()) && mode == scope.mode().orElse(null)
        ? new RegistryChange<>(List.of(), new AlterTopicConfigsResponse(image.index()))
        : new RegistryChange<>(List.of(RegistrySettingsRecord.of(scope.name(), config, mode)),
            new AlterTopicConfigsResponse(image.index() + 1));
  }

  /** A registry above a lowered limit still accepts the changes that do not enlarge it. */
  private static void requireWithinTotal(MetadataImage image, List<MetadataRecord> records) {
    long limit = Long.parseLong(image.clusterSetting(ClusterConfigs.SCHEMA_REGISTRY_MAX_BYTES));
    long bytes = MetadataDelta.apply(image, image.index() + 1, image.term(), records).registry().bytes();
    if (bytes > limit && bytes > image.registry().bytes()) {
      throw ErrorCode.SCHEMA_TOO_LARGE.exception("The schema registry would have " + bytes + " bytes, and "
          + ClusterConfigs.SCHEMA_REGISTRY_MAX_BYTES.name() + " is " + limit
          + ". Permanently delete unused schemas, or raise the setting and the heap of every node.");
    }
  }

  /** Rejects an id chosen by a client if it would raise the counter so far that few ids remain. */
  static void requireIdsRemain(RegistryImage registry, long id) {
    if (id > RegistryLimits.MAX_IMPORTED_ID && id >= registry.nextId()) {
      throw ErrorCode.SCHEMA_TOO_LARGE.exception("The id " + id + " is above the limit for imports, "
          + RegistryLimits.MAX_IMPORTED_ID + ". New schemas get higher ids than all imported ones, and too few would "
          + "remain. Use a lower id.");
    }
  }

  static void requireWritable(RegistryImage registry, @Nullable String subject) {
    if (registry.effectiveMode(subject) == RegistryMode.READONLY) {
      throw ErrorCode.NOT_PERMITTED_IN_MODE
          .exception(describe(subject) + " is in the mode READONLY. To change it, set the mode READWRITE first.");
    }
  }

  private static String describe(@Nullable String subject) {
    return subject == null ? "The schema registry" : "Subject " + subject;
  }
}
