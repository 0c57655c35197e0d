package io.ottla.broker.records.typed;

import io.ottla.broker.registry.RegisteredSchemas;
import io.ottla.broker.registry.ResolvedSchema;
import io.ottla.broker.registry.SubjectSchema;
import io.ottla.broker.registry.format.InvalidPayloadException;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.registry.SchemaType;
import io.ottla.common.metadata.registry.SubjectVersion;
import io.ottla.common.metadata.settings.ClusterConfigs;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Searches the earlier versions of subjects for one request, so that a new version does not break unchanged producers.
 * Methods block. Not thread-safe.
 */
final class VersionHistory {
  /** Bounds the work of one search. */
  private static final int MAX_VERSIONS = 100;

  private final RegisteredSchemas schemas;
  private final Map<Integer, Optional<String>> firstMessages = new HashMap<>();

  VersionHistory(RegisteredSchemas schemas) {
    this.schemas = schemas;
  }

  /**
   * Returns the live versions below a version, newest first. The list ends where its schemas no longer fit into the
   * broker's cache together, because each invalid value would otherwise parse all of them again.
   *
   * @param select returns nothing for a version that the request cannot use
   */
  List<SelectedSchema> before(String subject, int version, Function<SubjectSchema, Optional<SelectedSchema>> select) {
    List<SelectedSchema> found = new ArrayList<>();
    long weight = 0;
    for (SubjectVersion one : schemas.image().scope(subject).liveVersions().reversed().stream()
        .filter(live -> live.version() < version).limit(MAX_VERSIONS).toList()) {
      ResolvedSchema schema = parsed(one.id());
      if (schema != null) {
        weight += schema.parsed().weight();
        if (!found.isEmpty() && weight > schemas.cacheBytes() / 2) {
          break;
        }
        select.apply(new SubjectSchema(subject, one.version(), schema)).ifPresent(found::add);
      }
    }
    return found;
  }

  /**
   * Returns the path of a Protobuf version's default message. That is the first message of the subject's oldest version
   * whose first message is still defined. Soft-deleted versions count, so that retiring one changes nothing. The
   * versions before the {@linkplain #firstDecidingVersion first deciding one} do not count.
   */
  List<Integer> defaultMessage(SubjectSchema current) {
    int searched = 0;
    NavigableMap<Integer, SubjectVersion> versions =
        schemas.image().scope(current.subject()).versions().headMap(current.version(), true);
    for (SubjectVersion one : versions.tailMap(firstDecidingVersion(versions), true).values()) {
      if (one.version() == current.version() || searched++ == MAX_VERSIONS) {
        break;
      }
      Optional<List<Integer>> path =
          firstMessages.computeIfAbsent(one.id(), this::firstMessage).flatMap(name -> path(current.schema(), name));
      if (path.isPresent()) {
        return path.get();
      }
    }
    return current.schema().parsed().messagePath(null);
  }

  /**
   * Up to the id {@link ClusterConfigs#FIRST_MESSAGE_MAX_ID}, the default is the first message of the latest live
   * version. Producers can rely on that, so the newest such version keeps deciding. Returns 0 if there is none.
   */
  private int firstDecidingVersion(NavigableMap<Integer, SubjectVersion> versions) {
    int maxId = Integer.parseInt(schemas.metadata().clusterSetting(ClusterConfigs.FIRST_MESSAGE_MAX_ID));
    if (maxId == 0) {
      return 0;
    }
    int deleted = 0;
    for (SubjectVersion one : versions.descendingMap().values()) {
      if (one.id() <= maxId) {
        if (!one.deleted()) {
          return one.version();
        }
        deleted = Math.max(deleted, one.version());
      }
    }
    return deleted;
  }

  private static Optional<List<Integer>> path(ResolvedSchema schema, String message) {
    try {
      return Optional.of(schema.parsed().messagePath(message));
    } catch (InvalidPayloadException e) {
      return Optional.empty();
    }
  }

  private Optional<String> firstMessage(int id) {
    ResolvedSchema schema = parsed(id);
    try {
      return schema == null || schema.type() != SchemaType.PROTOBUF ? Optional.empty()
          : Optional.ofNullable(schema.parsed().codec(schema.parsed().messagePath(null)).recordName());
    } catch (InvalidPayloadException e) {
      return Optional.empty();
    }
  }

  /** Returns null if the schema has been deleted permanently or no longer parses. */
  private @Nullable ResolvedSchema parsed(int id) {
    try {
      return schemas.known(id);
    } catch (OttlaException e) {
      if (e.code().retriable()) {
        throw e;
      }
      return null;
    }
  }
}
