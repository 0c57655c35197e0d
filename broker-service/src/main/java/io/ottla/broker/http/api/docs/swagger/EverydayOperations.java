package io.ottla.broker.http.api.docs.swagger;

import java.util.List;

/**
 * The operations with which Swagger UI opens, in the order in which a new user needs them. Within a section, Swagger UI
 * sorts the operations by the first occurrence of their path in this list.
 */
final class EverydayOperations {
  static final List<Section> SECTIONS = List.of(
      section("First steps", "Create a topic, produce a record, and read it back.",
          step("putTopic"),
          step("produceBody", "Record-Key", "Idempotency-Key"),
          step("readTopicRecords", "offset", "cursor", "timeout", "max_records")),
      section("Records", "Produce batches, read one partition, and search.",
          step("produce", "Idempotency-Key"),
          step("writeAtomically", "Idempotency-Key"),
          step("readRecords", "offset", "timeout", "max_records"),
          step("searchRecords", "q", "text", "max_hits")),
      section("Live tails", "The header `Accept` turns a read into a stream. The trailing slash is optional.",
          step("tailTopic", "offset", "follow", "filter")),
      section("Topics", "Inspect topics, and change their settings.",
          step("describeTopic"),
          step("listTopics"),
          step("partitionOffsets"),
          step("setTopicConfig")),
      section("Consumer groups", "Consumers share the partitions of a topic, and commit their offsets.",
          step("createConsumer"),
          step("subscribe"),
          step("poll", "timeout", "max_records", "last_poll_id"),
          step("commitOffsets"),
          step("listGroupOffsets"),
          step("deleteConsumer")),
      section("Queues", "Workers lease single records. Replace `RECEIPT` with the receipt of a received record.",
          step("putQueue"),
          step("describeQueue"),
          step("receive", "max_records", "timeout"),
          step("ack"),
          step("release"),
          step("reject")),
      section("Clean up", "Delete the topic of the examples, with its records and its queue.",
          step("deleteTopicShort")));

  record Section(String name, String description, List<Step> steps) {}

  /** An operation, and the optional parameters that the page shows. */
  record Step(String operationId, List<String> options) {}

  private EverydayOperations() {
  }

  private static Section section(String name, String description, Step... steps) {
    return new Section(name, description, List.of(steps));
  }

  private static Step step(String operationId, String... options) {
    return new Step(operationId, List.of(options));
  }
}
