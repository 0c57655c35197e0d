package io.ottla.controller.control;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataRecord.SchemaRecord;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.TopicSchema;
import io.ottla.common.wire.admin.AlterTopicSchemaRequest;
import io.ottla.common.wire.admin.AlterTopicSchemaResponse;
import java.util.List;
import java.util.Objects;

/** Generates the records that set and delete a topic's JSON Schema. Brokers check that a document is a valid schema. */
final class TopicSchemaControl {
  /** The limit for the schemas of all topics together, which every node holds in memory. */
  static final long MAX_TOTAL_CHARACTERS = 16 * 1024 * 1024;

  private TopicSchemaControl() {
  }

  static Decision<AlterTopicSchemaResponse> alter(MetadataImage image, AlterTopicSchemaRequest request) {
    TopicImage topic = TopicControl.require(image, request.topic());
    String document = request.document();
    int version = topic.schema().version();
    if (Objects.equals(document, topic.schema().document())) {
      return Decision.accept(List.of(), new AlterTopicSchemaResponse(version, false, image.index()), image.index());
    }
    if (document != null) {
      requireStorable(image, topic, document);
      version = Math.addExact(version, 1);
    }
    return Decision.accept(List.of(new SchemaRecord(topic.id(), version, document)),
        new AlterTopicSchemaResponse(version, !topic.hasSchema(), image.index() + 1), image.index());
  }

  private static void requireStorable(MetadataImage image, TopicImage topic, String document) {
    if (image.isInternal(topic)) {
      throw ErrorCode.INVALID_REQUEST.exception("Topic " + topic.name() + " is internal and cannot have a schema.");
    }
    if (topic.isTyped()) {
      throw ErrorCode.TOPIC_SCHEMA_CONFLICT.exception("Topic " + topic.name() + " is validated with the schema "
          + "registry, so it cannot have a schema of its own. Reset its settings *.schema.validation first.");
    }
    int bytes = document.getBytes(UTF_8).length;
    if (bytes > TopicSchema.MAX_BYTES) {
      throw ErrorCode.REQUEST_TOO_LARGE
          .exception("The schema has " + bytes + " bytes, and the limit is " + TopicSchema.MAX_BYTES + ".");
    }
    long total =
        image.topics().stream().mapToLong(TopicSchemaControl::length).sum() - length(topic) + document.length();
    if (total > MAX_TOTAL_CHARACTERS) {
      throw ErrorCode.INVALID_SCHEMA.exception("The schemas of all topics would have " + total
          + " characters, and the limit is " + MAX_TOTAL_CHARACTERS + ". Delete or shorten other schemas first.");
    }
  }

  private static int length(TopicImage topic) {
    String document = topic.schema().document();
    return document == null ? 0 : document.length();
  }
}
