package io.ottla.broker.records.decode;

import io.ottla.broker.records.filter.Operand;
import io.ottla.broker.records.filter.RecordFilter;
import io.ottla.broker.records.filter.Truth;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.settings.RecordPart;
import io.ottla.common.record.PackedRecords;
import io.ottla.formats.json.JsonSyntax;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates a filter on the records of one read, and decodes a record only if the result depends on it. Unlike a
 * search, it never tests the stored bytes of a field that fails to decode, because a caller that discards non-matching
 * records would then lose a record that matches. Not thread-safe.
 */
public final class RecordMatcher implements AutoCloseable {
  private final RecordFilter filter;
  private final Decoding decoding;
  private final HeldMemory memory;
  private @Nullable RecordDecoder decoder;
  private String topic = "";
  private Operand undecodedKey = Operand.STORED;
  private Operand undecodedValue = Operand.STORED;
  private String problem = "";

  public RecordMatcher(RecordFilter filter, Decoding decoding, HeldMemory memory) {
    this.filter = filter;
    this.decoding = decoding;
    this.memory = memory;
  }

  /**
   * Returns whether the record at an index matches, or UNKNOWN if that depends on a field that cannot be decoded.
   * Returns null if the record must start a new read, see {@link RecordDecoder#decode}.
   *
   * @throws io.ottla.common.error.OttlaException if the first record to decode cannot be decoded at present
   */
  public @Nullable Truth test(String topicName, PackedRecords records, int index) {
    if (!topic.equals(topicName)) {
      topic = topicName;
      undecodedKey = decoding.appliesTo(topic, RecordPart.KEY) ? Operand.UNKNOWN : Operand.STORED;
      undecodedValue = decoding.appliesTo(topic, RecordPart.VALUE) ? Operand.UNKNOWN : Operand.STORED;
    }
    Truth undecoded = filter.test(records, index, undecodedKey, undecodedValue);
    if (undecoded != Truth.UNKNOWN) {
      return undecoded;
    }
    decoder = decoder == null ? decoding.decoder(memory) : decoder;
    decoder.discardResults();
    DecodedRecord decoded = decoder.decode(topic, records, index);
    if (decoded == null) {
      return null;
    }
    problem = "";
    byte[] stored = records.bytes(index);
    return filter.test(records, index, operand("key", decoded.key(), stored, records.keyAt(index),
        records.keySize(index)),
        operand("value", decoded.value(), stored, records.valueAt(index),
            records.valueSize(index)));
  }

  private Operand operand(String name, @Nullable DecodedField field, byte[] stored, int at, int size) {
    if (!(field instanceof DecodedField.Failed failed)) {
      return Operand.of(DecodedField.jsonOf(field));
    }
    // A topic that has become typed can still have plain JSON, which needs no schema.
    if (failed.equals(RecordDecoder.NO_SCHEMA_ID) && JsonSyntax.of(stored, at, at + size) != JsonSyntax.OTHER) {
      return Operand.STORED;
    }
    problem += " The " + name + " cannot be decoded. " + failed.message();
    return Operand.UNKNOWN;
  }

  /** Returns why the last result is UNKNOWN, as sentences. */
  public String problem() {
    return "Cannot evaluate the filter." + problem;
  }

  /** Releases the memory for decoding. */
  @Override
  public void close() {
    if (decoder != null) {
      decoder.close();
    }
  }
}
