package io.ottla.broker.registry;

import io.ottla.broker.admin.AuthorizedAdmin;
import io.ottla.broker.security.RequestContext;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.registry.RegistryImage;
import io.ottla.common.metadata.registry.SubjectVersion;
import io.ottla.common.metadata.settings.RecordPart;
import io.ottla.common.metadata.settings.TopicTyping;
import io.ottla.common.security.AclOperation;
import java.util.List;
import java.util.function.Consumer;

/** The {@link SchemaClient} of an HTTP request. Not thread-safe. */
final class AuthorizedSchemaClient implements SchemaClient {
  /** Proxies reject a response whose headers exceed a few kilobytes. */
  private static final int MAX_WARNINGS = 3;

  private final AuthorizedAdmin cluster;
  private final RegistryAccess access;
  private final RequestContext context;
  private final Consumer<String> warnings;
  private int schemaWarnings;
  private int keyWarnings;

  AuthorizedSchemaClient(AuthorizedAdmin cluster, RegistryAccess access, RequestContext context,
      Consumer<String> warnings) {
    this.cluster = cluster;
    this.access = access;
    this.context = context;
    this.warnings = warnings;
  }

  @Override
  public boolean mayRead(int schemaId) {
    return access.mayRead(context, schemaId);
  }

  @Override
  public void requireWritable(String subject) {
    access.require(context, AclOperation.WRITE, subject);
  }

  @Override
  public void warn(String warning) {
    if (schemaWarnings < MAX_WARNINGS) {
      schemaWarnings++;
      warnings.accept(warning);
    }
  }

  @Override
  public void warnOfKeyChange(RegistryImage before, String subject, int version, int schemaId) {
    SubjectVersion previous = before.scope(subject).latestOrDeleted().orElse(null);
    if (previous == null || previous.version() >= version || previous.id() == schemaId
        || keyWarnings == MAX_WARNINGS) {
      return;
    }
    MetadataImage image = cluster.image();
    List<String> topics = image.topics().stream().filter(one -> mayFollow(one, subject)).map(TopicImage::name).toList();
    if (topics.isEmpty()) {
      return;
    }
    String topic = topics.stream().filter(name -> cluster.allows(AclOperation.DESCRIBE, name)).findFirst()
        .map(name -> "topic " + name + (topics.size() > 1 ? " or another topic" : "")).orElse("a topic");
    String remedy = previous.deleted() ? "register schema " + previous.id() + " again"
        : "set the topic's " + TopicTyping.KEY_VERSION + "=" + previous.version() + ", or delete version " + version;
    keyWarnings++;
    warnings.accept("Keys that the broker encodes with this subject for " + topic + " now get other bytes, so they can "
        + "go to other partitions, and compaction does not match them with existing keys. To keep their bytes, "
        + remedy + ".");
  }

  /** Returns whether the subject's latest version can encode the topic's keys. */
  private static boolean mayFollow(TopicImage topic, String subject) {
    TopicTyping typing = topic.typing();
    if (!typing.key().isTyped() || typing.keyVersion() != null) {
      return false;
    }
    return switch (typing.key().strategy()) {
      case TOPIC_NAME -> subject.equals(topic.name() + "-" + RecordPart.KEY.label());
      case RECORD_NAME -> !isOfTopicName(subject);
      case TOPIC_RECORD_NAME -> !isOfTopicName(subject) && subject.startsWith(topic.name() + "-");
    };
  }

  private static boolean isOfTopicName(String subject) {
    return subject.endsWith("-key") || subject.endsWith("-value");
  }
}
