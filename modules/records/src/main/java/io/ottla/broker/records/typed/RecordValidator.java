package io.ottla.broker.records.typed;

import io.ottla.broker.registry.RegisteredSchemas;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.schema.SchemaValidator;

/** The two sources of the schemas that produced records must match: the topics' own schemas, and the registry. */
public record RecordValidator(SchemaValidator topicSchemas, RegisteredSchemas registry) {
  /** Returns a validator with caches of its own, which does not report rejections. */
  public static RecordValidator withoutMetrics(BrokerView view) {
    return new RecordValidator(SchemaValidator.withoutMetrics(), RegisteredSchemas.of(view));
  }

  /** Counts records that were rejected because of a schema of either kind. */
  public void recordRejected(String topic, int records) {
    topicSchemas.recordRejected(topic, records);
  }
}
