package io.ottla.broker.records.produce;

import io.ottla.broker.records.typed.Encoding;
import io.ottla.broker.records.typed.SchemaChoice;
import io.ottla.broker.records.typed.SchemaSelector;
import io.ottla.broker.records.typed.SelectedSchema;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.KeyFence;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.registry.RegistryImage;
import io.ottla.common.metadata.registry.SubjectVersion;
import io.ottla.common.metadata.settings.RecordPart;
import io.ottla.common.metadata.settings.SubjectNameStrategy;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * The record keys of a request with an idempotency key that a retry may route to other partitions: those that select
 * their partition and are not binary. An encoded key contains its schema's id, so it moves when its subject or the
 * topic's key settings change. A key with a fixed id moves only if it can no longer be encoded, and is then rejected.
 */
public final class MovableKeys {
  /** Bounds the work of a request that reuses an idempotency key. */
  private static final int MAX_EARLIER_SCHEMAS = 100;

  private final ProduceCommand command;
  private final ProduceGuard.IdempotencyKey key;
  private final ProducerRecords records;

  private MovableKeys(ProduceCommand command, ProduceGuard.IdempotencyKey key) {
    this.command = command;
    this.key = key;
    this.records = ProducerRecords.of(command.records());
  }

  /** Returns null if the request has no such keys. */
  public static @Nullable MovableKeys of(ProduceCommand command) {
    if (command.guard() == null || !(command.guard().identity() instanceof ProduceGuard.IdempotencyKey key)) {
      return null;
    }
    MovableKeys keys = new MovableKeys(command, key);
    return IntStream.range(0, keys.records.size()).anyMatch(keys::isMovable) ? keys : null;
  }

  /** Returns the indexes of the movable keys without a fixed schema id. */
  private IntStream indexes() {
    return IntStream.range(0, records.size()).filter(this::followsSubject);
  }

  private boolean isMovable(int index) {
    return records.hasKey(index) && records.partition(index) == ProducerRecords.NONE
        && encoding(index).input() != Encoding.Input.BYTES;
  }

  private boolean followsSubject(int index) {
    SchemaChoice choice = encoding(index).choice();
    return isMovable(index) && (choice == null || choice.id() == null);
  }

  private Encoding encoding(int index) {
    return command.encodings().of(index, RecordPart.KEY);
  }

  /** Returns whether any attempt of the request may have encoded the keys with a schema that is not fixed. */
  public boolean mayBeEncoded(MetadataImage image, TopicImage topic) {
    boolean byTopic = topic.typing().key().isTyped() || KeyFence.settingsChangedAt(image, topic) != 0;
    return (byTopic || command.encodings().namesSchemas())
        && indexes().anyMatch(index -> byTopic || encoding(index).namesSchema());
  }

  /**
   * Returns the fence of the keys in their encoded form.
   *
   * @param before the image from before the encoding, which may have registered a schema or caught up
   * @param after the image from after the encoding
   */
  KeyFence fence(EncodedRecords encoded, TopicImage topic, MetadataImage before, MetadataImage after) {
    if (!topic.typing().key().isTyped() && indexes().noneMatch(index -> encoding(index).namesSchema())) {
      return KeyFence.ofPlainKeys(before, topic);
    }
    List<String> subjects = indexes().mapToObj(index -> encoded.schema(index, RecordPart.KEY))
        .filter(Objects::nonNull).map(SelectedSchema::subject).distinct().toList();
    if (subjects.size() > 1) {
      throw ErrorCode.INVALID_REQUEST.exception("The record keys of a request with an Idempotency-Key must not have "
          + "several subjects. Select their schemas by id, specify their partitions, or split the request.");
    }
    boolean current = KeyFence.settingsChangedAt(after, topic) <= before.index()
        && indexes().allMatch(i -> isSelected(after.registry(), topic, i, encoded.schema(i, RecordPart.KEY)));
    return new KeyFence((current ? after : before).index(), subjects.isEmpty() ? null : subjects.getFirst());
  }

  private boolean isSelected(RegistryImage registry, TopicImage topic, int index, @Nullable SelectedSchema schema) {
    if (schema == null) {
      return true;
    }
    String subject = Objects.requireNonNull(schema.subject());
    Optional<SubjectVersion> version = SchemaSelector.followsLatest(topic, RecordPart.KEY, encoding(index))
        ? registry.latest(subject)
        : registry.version(subject, Objects.requireNonNull(schema.version()));
    return version.filter(one -> one.id() == schema.id()).isPresent();
  }

  /**
   * Returns the command that writes the encoded records. Its fingerprint also covers the encoded keys, so that leaders
   * distinguish attempts that were routed differently. The fingerprint is stored in logs, so it must never change.
   */
  ProduceCommand attempt(EncodedRecords encoded) {
    CRC32C checksum = new CRC32C();
    IntStream.range(0, records.size()).filter(this::isMovable).forEach(index -> {
      ByteBuffer stored = Objects.requireNonNull(encoded.records().part(index, RecordPart.KEY));
      if (!stored.equals(records.part(index, RecordPart.KEY))) {
        checksum.update(stored);
      }
    });
    return command.withRecords(encoded.records()).guardedBy(
        new ProduceGuard(new ProduceGuard.IdempotencyKey(key.key(), key.fingerprint() + checksum.getValue()), null));
  }

  /** Returns the encodings that an earlier attempt may have used, as arguments for {@link RecordEncoder}. */
  List<IntUnaryOperator> earlierEncodings(RegistryImage registry, TopicImage topic, KeyFence fence) {
    Encoding first = encoding(indexes().findFirst().orElseThrow());
    Stream<String> subjects = Stream.concat(
        Stream.concat(Stream.ofNullable(fence.subject()),
            Stream.ofNullable(SchemaSelector.subject(topic, RecordPart.KEY, first))),
        Arrays.stream(SubjectNameStrategy.values())
            .flatMap(strategy -> Stream.ofNullable(strategy.subject(topic.name(), RecordPart.KEY, first.message()))));
    Stream<Integer> ids = subjects.flatMap(name -> registry.subject(name).stream())
        .flatMap(subject -> subject.versions().descendingMap().values().stream().limit(MAX_EARLIER_SCHEMAS))
        .map(SubjectVersion::id).distinct();
    return Stream.concat(Stream.of(RecordEncoder.NOT_ENCODED), ids)
        .<IntUnaryOperator>map(id -> index -> followsSubject(index) ? id : RecordEncoder.SELECTED).toList();
  }
}
