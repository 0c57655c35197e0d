package io.ottla.broker.registry;

import io.ottla.broker.admin.AuthorizedAdmin;
import io.ottla.broker.schema.CompiledSchema;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.TopicSchema;
import io.ottla.common.security.AclOperation;
import io.ottla.common.wire.admin.AlterTopicSchemaRequest;
import io.ottla.common.wire.admin.AlterTopicSchemaResponse;
import java.util.List;

/** Operations on the JSON Schema of a topic. They need the same permissions as the topic's settings. */
public final class SchemaAdmin {
  private final AuthorizedAdmin cluster;

  /** @param created whether the topic had no schema before */
  public record Stored(int version, boolean created) {}

  public SchemaAdmin(AuthorizedAdmin cluster) {
    this.cluster = cluster;
  }

  /** Returns a schema that has a document, or throws SCHEMA_NOT_FOUND. */
  public TopicSchema describe(String topic) {
    TopicImage found = topic(AclOperation.DESCRIBE_CONFIGS, topic);
    if (!found.hasSchema()) {
      throw ErrorCode.SCHEMA_NOT_FOUND.exception("Topic " + topic + " has no schema.");
    }
    return found.schema();
  }

  /** Throws unless the caller may change the topic's schema. */
  public TopicImage requireAlterable(String topic) {
    return topic(AclOperation.ALTER_CONFIGS, topic);
  }

  /**
   * Sets a schema. A document that equals the current one as a JSON value changes nothing.
   *
   * @param force whether to accept a new document with mistakes that leave it valid but ineffective
   */
  public Stored set(String topic, String document, boolean force) {
    String current = requireAlterable(topic).schema().document();
    List<String> mistakes = CompiledSchema.of(document).mistakes();
    boolean same = current != null && CompiledSchema.areEqual(current, document);
    if (!mistakes.isEmpty() && !same && !force) {
      throw ErrorCode.INVALID_SCHEMA.exception(String.join(" ", mistakes)
          + " Correct the schema, or set it unchanged with force=true (--force on the command line).");
    }
    AlterTopicSchemaResponse set = cluster.administer(new AlterTopicSchemaRequest(topic, same ? current : document));
    return new Stored(set.version(), set.created());
  }

  public void delete(String topic) {
    requireAlterable(topic);
    cluster.administer(new AlterTopicSchemaRequest(topic, null));
  }

  private TopicImage topic(AclOperation operation, String name) {
    cluster.requireOnTopic(operation, name);
    return cluster.image().topic(name)
        .orElseThrow(() -> ErrorCode.UNKNOWN_TOPIC.exception("Topic " + name + " not found."));
  }
}
