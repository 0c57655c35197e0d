package io.ottla.common.metadata;

import io.ottla.common.metadata.json.MetadataJson;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.registry.Fingerprint;
import io.ottla.common.metadata.registry.RegistryImage;
import io.ottla.common.metadata.registry.StoredSchema;
import io.ottla.common.metadata.registry.Subject;
import io.ottla.common.metadata.registry.SubjectVersion;
import io.ottla.formats.security.Digests;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;

/**
 * Computes the SHA-256 digest of an image's canonical serialization, which includes every field of every record.
 * Numbers are big-endian, and lists and strings are length-prefixed.
 */
final class ImageDigest {
  private static final int BUFFER_BYTES = 8 * 1024;

  private final MessageDigest hash;
  private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);

  private ImageDigest(MessageDigest hash) {
    this.hash = hash;
  }

  static String of(MetadataImage image) {
    ImageDigest digest = new ImageDigest(Digests.sha256());
    digest.write(image);
    return digest.finish();
  }

  private String finish() {
    flush();
    return HexFormat.of().formatHex(hash.digest());
  }

  private void write(MetadataImage image) {
    number(image.brokers().size());
    image.brokers().values().forEach(this::write);
    number(image.topicCount());
    image.topics().forEach(this::write);
    number(image.allConfigs().size());
    for (Map.Entry<ConfigResource, ? extends Map<String, String>> resource : image.allConfigs().entrySet()) {
      text(resource.getKey().type().name());
      text(resource.getKey().name());
      number(resource.getValue().size());
      for (Map.Entry<String, String> config : resource.getValue().entrySet()) {
        text(config.getKey());
        text(config.getValue());
      }
    }
    if (image.nextProducerId() > 0) {
      // Omitted when zero, so that images that predate producer ids keep their digest.
      longNumber(image.nextProducerId());
    }
    if (image.level() > OldLevels.FIRST) {
      number(image.level());
      flush();
      hash.update(MetadataJson.encode(SecurityRecords.of(image.security())));
    }
    for (TopicImage topic : image.topics()) {
      if (topic.schema().version() > 0) {
        id(topic.id());
        number(topic.schema().version());
        text(Objects.requireNonNullElse(topic.schema().document(), ""));
      }
    }
    for (QueueDefinition queue : image.queues().values()) {
      flush();
      hash.update(MetadataJson.encode(List.of(new MetadataRecord.QueueRecord(queue))));
    }
    if (image.registry().revision() > 0) {
      write(image.registry());
    }
    flush();
    image.remote().forEachRecord(part -> hash.update(MetadataJson.encode(List.of(part))));
    image.mirrors().records().forEach(part -> hash.update(MetadataJson.encode(List.of(part))));
  }

  /** A schema is represented by its fingerprint, so the time does not depend on the size of the texts. */
  private void write(RegistryImage registry) {
    longNumber(registry.revision());
    longNumber(registry.nextId());
    number(registry.schemas().size());
    for (StoredSchema schema : registry.schemas().values()) {
      number(schema.id());
      id(schema.guid());
      longNumber(schema.revision());
      Fingerprint content = schema.fingerprint();
      reserve(4 * Long.BYTES).putLong(content.first()).putLong(content.second()).putLong(content.third())
          .putLong(content.fourth());
    }
    write(registry.global());
    number(registry.subjects().size());
    registry.subjects().values().forEach(this::write);
  }

  private void write(Subject subject) {
    text(subject.name());
    longNumber(subject.revision());
    text(Objects.toString(subject.config().compatibility(), ""));
    text(Objects.toString(subject.config().normalize(), ""));
    text(Objects.toString(subject.config().policy(), ""));
    text(subject.mode().map(Enum::name).orElse(""));
    number(subject.versions().size());
    for (SubjectVersion version : subject.versions().values()) {
      number(version.version());
      number(version.id());
      flag(version.deleted());
    }
  }

  private void write(BrokerRegistration broker) {
    number(broker.brokerId());
    longNumber(broker.brokerEpoch());
    id(broker.incarnationId());
    ids(broker.directoryIds());
    number(broker.endpoints().size());
    for (Endpoint endpoint : broker.endpoints()) {
      text(endpoint.name());
      text(endpoint.host());
      number(endpoint.port());
    }
    String rack = broker.rack();
    flag(rack != null);
    if (rack != null) {
      text(rack);
    }
    number(broker.features().size());
    for (Map.Entry<String, FeatureRange> feature : broker.features().entrySet()) {
      text(feature.getKey());
      number(feature.getValue().min());
      number(feature.getValue().max());
    }
    flag(broker.fenced());
    flag(broker.inControlledShutdown());
    longNumber(broker.lastActiveEpoch());
  }

  private void write(TopicImage topic) {
    id(topic.id());
    text(topic.name());
    number(topic.partitions().size());
    for (int at = 0; at < topic.partitions().size(); at++) {
      PartitionState partition = topic.partitions().get(at);
      numbers(partition.replicas());
      numbers(partition.isr());
      numbers(partition.elr());
      number(partition.lastKnownLeader());
      numbers(partition.adding());
      numbers(partition.removing());
      number(partition.leader());
      text(partition.leaderRecoveryState().name());
      number(partition.leaderEpoch());
      number(partition.partitionEpoch());
      ids(partition.directories());
    }
  }

  private void numbers(List<Integer> numbers) {
    number(numbers.size());
    for (int at = 0; at < numbers.size(); at++) {
      number(numbers.get(at));
    }
  }

  private void ids(List<UUID> ids) {
    number(ids.size());
    for (int at = 0; at < ids.size(); at++) {
      id(ids.get(at));
    }
  }

  private void id(UUID id) {
    reserve(2 * Long.BYTES).putLong(id.getMostSignificantBits()).putLong(id.getLeastSignificantBits());
  }

  private void longNumber(long value) {
    reserve(Long.BYTES).putLong(value);
  }

  private void number(int value) {
    reserve(Integer.BYTES).putInt(value);
  }

  private void flag(boolean value) {
    reserve(1).put((byte) (value ? 1 : 0));
  }

  private void text(String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    number(bytes.length);
    flush();
    hash.update(bytes);
  }

  private ByteBuffer reserve(int bytes) {
    if (buffer.remaining() < bytes) {
      flush();
    }
    return buffer;
  }

  private void flush() {
    hash.update(buffer.flip());
    buffer.clear();
  }
}
