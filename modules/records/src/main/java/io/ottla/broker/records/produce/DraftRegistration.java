package io.ottla.broker.records.produce;

import io.ottla.broker.records.produce.EncodedRecords.Problem;
import io.ottla.broker.records.typed.SchemaSelector;
import io.ottla.broker.records.typed.SelectedSchema;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.settings.RecordPart;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.IntFunction;

/**
 * Registers the new schemas of a produce request after a dry run. A new version changes how the broker encodes the
 * records of other clients, so a schema is registered only for a record that can be written.
 */
record DraftRegistration(SchemaSelector selector, Validation validation) {
  /** Reports the records of a dry run that match their schemas, but that their topics would reject. */
  void checkRules(EncodedRecords dryRun, MetadataImage image, IntFunction<TopicImage> topics,
      BiConsumer<Integer, Problem> rejections) {
    Map<String, ProduceRules> rules = new HashMap<>();
    ProducerRecords records = dryRun.records();
    for (int i = 0; i < records.size(); i++) {
      TopicImage topic = topics.apply(i);
      long partition = records.partition(i);
      boolean exists = partition == ProducerRecords.NONE || (partition >= 0 && partition < topic.partitions().size());
      RecordResult.Failed failed = rules.computeIfAbsent(topic.name(), _ -> ProduceRules.of(image, topic))
          .rejection(records, i, exists ? 0 : PartitionChooser.UNKNOWN, SchemaCheck.PASSED, Handling.STANDARD);
      if (failed != null && dryRun.problem(i) == null) {
        rejections.accept(i,
            new Problem(failed.code(), failed.message(), RecordPart.VALUE, null, validation != Validation.ALL_FIRST));
      }
    }
  }

  /** Registers the drafts of the records that have no problem. Returns false if the request fails as a whole. */
  boolean register(EncodedRecords dryRun, Map<Integer, Problem> problems) {
    boolean failsWhole = validation == Validation.SCHEMA_FIRST || validation == Validation.ALL_FIRST;
    if (failsWhole && !problems.values().stream().allMatch(Problem::failsAlone)) {
      return false;
    }
    for (int i = 0; i < dryRun.records().size(); i++) {
      if (problems.containsKey(i)) {
        continue;
      }
      for (RecordPart part : RecordPart.values()) {
        SelectedSchema schema = dryRun.schema(i, part);
        if (schema != null && schema.isDraft()) {
          selector.register(schema);
        }
      }
    }
    return true;
  }
}
