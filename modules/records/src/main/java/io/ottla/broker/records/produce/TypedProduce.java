package io.ottla.broker.records.produce;

import io.ottla.broker.registry.RegisteredSchemas;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.KeyFence;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.settings.RecordPart;
import io.ottla.common.record.Record;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Executes a produce request that uses the schema registry: it encodes the records, and then writes them. Each instance
 * is used once.
 *
 * <p>If the encoding of its {@link MovableKeys} may have changed recently, the request first queries all partitions for
 * an earlier attempt, and encodes the keys as that attempt did. The {@link KeyFence} stops an attempt that is still on
 * its way.
 */
public final class TypedProduce {
  private final RegisteredSchemas schemas;
  private final TopicImage topic;
  private final ProduceCommand command;
  private final Log log;
  private final HeldMemory memory;
  private final RecordEncoder encoder;

  /** The request's access to its topic. */
  public interface Log {
    /** Returns the broker's current metadata. */
    MetadataImage image();

    GuardedRequest guarded(ProduceCommand stored, KeyFence fence);

    /** Writes the records of a command, which are those of {@code encoded}. */
    List<RecordResult> write(ProduceCommand stored, EncodedRecords encoded, @Nullable KeyFence fence);

    /** Returns the next records from an offset, or none if they have been removed or cannot be read now. */
    List<Record> read(int partition, long offset, int maxRecords);
  }

  public TypedProduce(RegisteredSchemas schemas, TopicImage topic, ProduceCommand command, Log log, HeldMemory memory) {
    this.schemas = schemas;
    this.topic = topic;
    this.command = command;
    this.log = log;
    this.memory = memory;
    this.encoder =
        new RecordEncoder(schemas, ProducerRecords.of(command.records()), command.encodings(), _ -> topic, memory);
  }

  /** @param image the image that contains the topic */
  public List<RecordResult> run(MetadataImage image, @Nullable MovableKeys keys, KeyChanges changes) {
    long before = memory.bytes();
    EncodedRecords encoded = encoder.encode(command.validation());
    if (keys == null) {
      return write(command.withRecords(encoded.records()), encoded, null);
    }
    MetadataImage after = log.image();
    KeyFence fence = keys.fence(encoded, topic, image, after);
    // Without a subject, the fence does not show when the keys have lost their schema.
    boolean lostSchema = fence.subject() == null && encoded.missingSchema() != null;
    IntUnaryOperator earlier = keys.mayBeEncoded(image, topic) && (lostSchema || changes.isRecent(after, topic, fence))
        ? earlierEncoding(keys, encoded, fence) : null;
    if (earlier != null) {
      memory.hold(before);
      encoded = encoder.encode(command.validation(), earlier);
    }
    return write(keys.attempt(encoded), encoded, fence);
  }

  /** Returns the encoding of an earlier attempt's keys, or null if there is no attempt with another encoding. */
  private @Nullable IntUnaryOperator earlierEncoding(MovableKeys keys, EncodedRecords current, KeyFence fence) {
    BitSet partitions = new BitSet();
    partitions.set(0, log.image().topic(topic.id()).orElse(topic).partitions().size());
    GuardedRequest search = log.guarded(keys.attempt(current), fence);
    if (search.hasEarlierAttempt(partitions) || partitions.isEmpty()) {
      return null;
    }
    partitions.clear(partitions.nextSetBit(0) + 1, partitions.length());
    schemas.catchUp(); // another broker may have used a version that is unknown here
    long held = memory.bytes();
    for (IntUnaryOperator encoding : keys.earlierEncodings(schemas.image(), topic, fence)) {
      boolean found = log.guarded(keys.attempt(encoder.encodeKeys(encoding)), fence).hasEarlierAttempt(partitions);
      memory.hold(held);
      if (found) {
        return encoding;
      }
    }
    throw search.reusedKey("The idempotency key was already used, for a different request or for this request with a "
        + "key schema that is no longer known. If this is a retry, check the topic before you use a new key.");
  }

  private List<RecordResult> write(ProduceCommand stored, EncodedRecords encoded, @Nullable KeyFence fence) {
    RecordResults results = RecordResults.of(log.write(stored, encoded, fence));
    GuardReceipt receipt = results.receipt();
    if (receipt != null && receipt.replayed()) {
      for (RecordPart part : RecordPart.values()) {
        new OriginalSchemas(schemas, topic, command, log, part).report(results, encoded);
      }
    }
    return results.with(encoded);
  }
}
