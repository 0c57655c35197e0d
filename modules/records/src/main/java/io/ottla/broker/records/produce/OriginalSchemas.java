package io.ottla.broker.records.produce;

import io.ottla.broker.records.typed.Encoding;
import io.ottla.broker.records.typed.SchemaSelector;
import io.ottla.broker.records.typed.SelectedSchema;
import io.ottla.broker.registry.RegisteredSchemas;
import io.ottla.broker.registry.format.WireFormat;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.registry.RegistryImage;
import io.ottla.common.metadata.registry.SubjectVersion;
import io.ottla.common.metadata.settings.RecordPart;
import io.ottla.common.record.Record;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Finds the schemas that the original of a replayed request has used for its keys or its values. */
record OriginalSchemas(RegisteredSchemas schemas, TopicImage topic, ProduceCommand command, TypedProduce.Log log,
    RecordPart part) {
  private static final int MAX_SAMPLES = 8;
  private static final int PAGE_RECORDS = 1_000;

  /** Values with the same encoding can fit different versions. */
  private record Selection(Encoding encoding, @Nullable SelectedSchema schema) {}

  /** The schema of one original record, and whether the other records of its selection may have other schemas. */
  private record Sample(@Nullable SelectedSchema schema, boolean mayVary) {}

  /** Replaces each latest version with the schema of the original record, or with null if that is unknown. */
  void report(RecordResults results, EncodedRecords encoded) {
    ProducerRecords records = ProducerRecords.of(command.records());
    Map<Selection, Sample> samples = new HashMap<>();
    Map<Integer, NavigableMap<Long, Integer>> unread = new HashMap<>();
    for (int i = 0; i < records.size(); i++) {
      Encoding encoding = command.encodings().of(i, part);
      if (!encoding.isLatest() || (encoding.choice() == null && !topic.typing().rule(part).isTyped())) {
        continue;
      }
      ByteBuffer data = records.part(i, part);
      Selection selection = new Selection(encoding, encoded.schema(i, part));
      encoded.report(i, part, null);
      // The retry of a session's request may have more records than the original.
      if (data == null || !encoding.converts(part, data, records.headers(i)) || i >= results.size()
          || !results.isWritten(i)) {
        continue;
      }
      if (!samples.containsKey(selection) && samples.size() < MAX_SAMPLES) {
        samples.put(selection, sample(selection, results.partition(i), results.offset(i)));
      }
      Sample sample = samples.get(selection);
      if (sample == null || sample.mayVary()) {
        unread.computeIfAbsent(results.partition(i), _ -> new TreeMap<>()).put(results.offset(i), i);
      } else {
        encoded.report(i, part, sample.schema());
      }
    }
    unread.forEach((partition, indexes) -> readEach(partition, indexes, encoded));
  }

  private Sample sample(Selection selection, int partition, long offset) {
    SelectedSchema original = log.read(partition, offset, 1).stream().filter(record -> record.offset() == offset)
        .findFirst().map(record -> schemaOf(record, selection.encoding())).orElse(null);
    return new Sample(original, part == RecordPart.VALUE && original != null && mayVary(original, selection.schema()));
  }

  /** Values that had different versions can select the same version after a registration or a deletion. */
  private boolean mayVary(SelectedSchema original, @Nullable SelectedSchema current) {
    String subject = original.subject();
    Integer version = original.version();
    return current == null || current.id() != original.id() || subject == null || version == null
        || schemas.image().scope(subject).versions().values().stream()
            .anyMatch(one -> one.deleted() && one.version() > version);
  }

  /** Reads the records of one partition in pages. The map has the index in the request for each offset. */
  private void readEach(int partition, NavigableMap<Long, Integer> indexes, EncodedRecords encoded) {
    Long next = indexes.firstKey();
    while (next != null) {
      List<Record> page = log.read(partition, next, (int) Math.min(PAGE_RECORDS, indexes.lastKey() - next + 1));
      for (Record record : page) {
        Integer index = indexes.get(record.offset());
        if (index != null) {
          encoded.report(index, part, schemaOf(record, command.encodings().of(index, part)));
        }
      }
      next = page.isEmpty() ? null : indexes.higherKey(page.getLast().offset());
    }
  }

  private @Nullable SelectedSchema schemaOf(Record record, Encoding encoding) {
    byte[] stored = part == RecordPart.KEY ? record.key() : record.value();
    if (stored == null || !WireFormat.isFramed(ByteBuffer.wrap(stored), List.of(), false)) {
      return null;
    }
    int id = WireFormat.read(ByteBuffer.wrap(stored), List.of(), false).id();
    String subject = SchemaSelector.subject(topic, part, encoding);
    RegistryImage registry = schemas.image();
    Integer version = registry.versionsOf(id).stream().filter(one -> one.subject().equals(subject))
        .map(SubjectVersion::version).max(Integer::compare).orElse(null);
    return registry.schema(id)
        .map(schema -> new SelectedSchema(id, schema.type(), List.of(), version == null ? null : subject, version))
        .orElse(null);
  }
}
