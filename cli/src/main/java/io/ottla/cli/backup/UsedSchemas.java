package io.ottla.cli.backup;

import io.ottla.cli.produce.RecordLineParser;
import io.ottla.cli.schemas.RegistryCopy;
import io.ottla.cli.schemas.SchemaVersion;
import io.ottla.formats.text.Lines;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * The schemas that the records of a topic in a backup name. Binary data can resemble a schema id by chance.
 *
 * @param hasUnknownGuid whether a record's header has a guid that the registry lacks
 */
record UsedSchemas(NavigableSet<Integer> ids, boolean hasUnknownGuid) {
  /** @param candidates the ids to look for, which bounds the memory whatever the records contain */
  static UsedSchemas scan(BackupDirectory directory, String topic, RegistryCopy registry, Set<Integer> candidates)
      throws IOException {
    Map<String, Integer> idsByGuid =
        registry.versions().collect(Collectors.toMap(SchemaVersion::guid, SchemaVersion::id, Math::min));
    int unknown = 0;
    Set<Integer> byGuid = new HashSet<>();
    NavigableSet<Integer> ids = new TreeSet<>();
    try (InputStream records = directory.readRecords(topic)) {
      Lines lines = new Lines(records, false);
      for (byte[] line = lines.next(); line != null; line = lines.next()) {
        RecordLineParser.findSchemas(line, id -> {
          if (candidates.contains(id)) {
            ids.add(id);
          }
        }, guid -> byGuid.add(idsByGuid.getOrDefault(guid.toString(), unknown)));
      }
    }
    byGuid.stream().filter(candidates::contains).forEach(ids::add);
    return new UsedSchemas(ids, byGuid.contains(unknown));
  }
}
