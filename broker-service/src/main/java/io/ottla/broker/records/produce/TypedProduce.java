package io.ottla.broker.records.produce;

import io.ottla.broker.records.typed.Encoding;
import io.ottla.broker.records.typed.RecordValidator;
import io.ottla.broker.records.typed.SchemaSelector;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.registry.SubjectVersion;
import io.ottla.common.metadata.settings.RecordPart;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Executes a produce request that uses the schema registry: it encodes the records, and then writes them.
 *
 * <p>An encoded key contains its schema's id, so a new version of the key's subject moves the key to another partition,
 * where a retry would not find its earlier attempt. The idempotency key of such a request therefore includes the id,
 * and the request first looks for an attempt with one of the subject's other recent versions, or without encoding. If
 * it finds one, it encodes the keys as that attempt did. Each instance is used once.
 */
public final class TypedProduce {
  /** The number of other versions of a key's subject for which a request looks for an earlier attempt. */
  private static final int EARLIER_VERSIONS = 3;

  private final RecordValidator validator;
  private final TopicImage topic;
  private final ProduceCommand command;
  private final HeldMemory memory;
  private final ProducerRecords records;
  private final RecordEncoder encoder;
  /** The records whose partitions depend on the latest version of {@link #keySubject}. */
  private final BitSet movable = new BitSet();
  private @Nullable String keySubject;

  public TypedProduce(RecordValidator validator, TopicImage topic, ProduceCommand command, HeldMemory memory) {
    this.validator = validator;
    this.topic = topic;
    this.command = command;
    this.memory = memory;
    this.records = ProducerRecords.of(command.records());
    this.encoder = new RecordEncoder(validator.registry(), records, command.encodings(), _ -> topic, memory);
  }

  /**
   * @param guarded creates the request for a guarded command
   * @param write writes the records of a command, which are those of the second argument
   */
  public List<RecordResult> run(Function<ProduceCommand, GuardedRequest> guarded,
      BiFunction<ProduceCommand, EncodedRecords, List<RecordResult>> write) {
    long before = memory.bytes();
    EncodedRecords encoded = encoder.encode();
    ProduceCommand stored = command.withRecords(encoded.records());
    ProduceGuard guard = command.guard();
    if (guard != null && guard.identity() instanceof ProduceGuard.IdempotencyKey key && findMovableKeys()) {
      int id = encoded.keySchemaId(movable.nextSetBit(0));
      for (int other : otherKeySchemas(id)) {
        long held = memory.bytes();
        boolean found = guarded.apply(attempt(encoder.encodeKeys(pinnedTo(other)), key, other)).hasEarlierAttempt();
        memory.hold(found ? before : held);
        if (found) {
          id = other;
          encoded = encoder.encode(pinnedTo(other));
          break;
        }
      }
      stored = attempt(encoded, key, id);
    }
    return RecordResults.of(write.apply(stored, encoded)).with(encoded);
  }

  private boolean findMovableKeys() {
    boolean typed = topic.typing().key().isTyped();
    for (int i = 0; i < records.size(); i++) {
      Encoding encoding = command.encodings().of(i, RecordPart.KEY);
      if (records.hasKey(i) && records.partition(i) == ProducerRecords.NONE && encoding.isLatest()
          && encoding.input() != Encoding.Input.BYTES && (typed || encoding.choice() != null)) {
        String subject = SchemaSelector.subject(topic, RecordPart.KEY, encoding);
        keySubject = keySubject == null ? subject : keySubject;
        movable.set(i, subject != null && subject.equals(keySubject));
      }
    }
    return !movable.isEmpty();
  }

  /** Returns the ids that an earlier attempt may have used instead of the current one, the most likely first. */
  private List<Integer> otherKeySchemas(int current) {
    List<Integer> ids = new ArrayList<>();
    if (keySubject != null) {
      validator.registry().image().subject(keySubject)
          .ifPresent(subject -> subject.versions().descendingMap().values().stream().map(SubjectVersion::id)
              .filter(id -> id != current).distinct().limit(EARLIER_VERSIONS).forEach(ids::add));
    }
    // The topic may have become typed since the earlier attempt.
    if (current != RecordEncoder.NOT_ENCODED
        && !command.encodings().of(movable.nextSetBit(0), RecordPart.KEY).namesSchema()) {
      ids.add(RecordEncoder.NOT_ENCODED);
    }
    return ids;
  }

  private IntUnaryOperator pinnedTo(int id) {
    return index -> movable.get(index) ? id : RecordEncoder.SELECTED;
  }

  /** The derived key is hashed into the logs, so it must never change. No client's key has a line break. */
  private ProduceCommand attempt(EncodedRecords encoded, ProduceGuard.IdempotencyKey key, int keySchemaId) {
    ProduceCommand stored = command.withRecords(encoded.records());
    return keySchemaId == RecordEncoder.NOT_ENCODED ? stored : stored.guardedBy(
        new ProduceGuard(new ProduceGuard.IdempotencyKey(key.key() + "\n" + keySchemaId, key.fingerprint()), null));
  }
}
