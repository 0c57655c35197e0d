package io.ottla.broker.records.decode;

import io.ottla.broker.records.filter.Operand;
import io.ottla.broker.records.filter.RecordFilter;
import io.ottla.broker.records.filter.Truth;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.settings.RecordPart;
import io.ottla.common.record.Header;
import io.ottla.common.record.PackedRecords;
import io.ottla.formats.json.JsonSyntax;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates a filter on the records of one read, and decodes a record only if the result depends on it. Unlike a
 * search, it never compares the stored bytes of a field that fails to decode or has a {@link StoredEncoding}, because a
 * caller that discards non-matching records would then lose a record that matches. Not thread-safe.
 */
public final class RecordMatcher implements AutoCloseable {
  private final RecordFilter filter;
  private final Decoding decoding;
  private final HeldMemory memory;
  private @Nullable RecordDecoder decoder;
  private String topic = "";
  private boolean decodesKeys;
  private boolean decodesValues;
  private String problem = "";
  private boolean problemMayQuoteData;

  /** The stored key or value of a record. */
  @SuppressWarnings("ArrayRecordComponent") // never modified, and never compared with equals
  private record Field(boolean isKey, byte[] bytes, int at, int size, List<Header> headers) {}

  public RecordMatcher(RecordFilter filter, Decoding decoding, HeldMemory memory) {
    this.filter = filter;
    this.decoding = decoding;
    this.memory = memory;
  }

  /**
   * Returns whether the record at an index matches, or UNKNOWN if that depends on a field that cannot be decoded.
   * Returns null if the record must start a new read, see {@link RecordDecoder#decode}.
   *
   * @throws OttlaException if the first record to decode cannot be decoded at present
   */
  public @Nullable Truth test(String topicName, PackedRecords records, int index) {
    if (!topic.equals(topicName)) {
      topic = topicName;
      decodesKeys = decoding.appliesTo(topic, RecordPart.KEY);
      decodesValues = decoding.appliesTo(topic, RecordPart.VALUE);
    }
    byte[] bytes = records.bytes(index);
    List<Header> headers = records.headers(index);
    Field key = new Field(true, bytes, records.keyAt(index), records.keySize(index), headers);
    Field value = new Field(false, bytes, records.valueAt(index), records.valueSize(index), headers);
    Truth undecoded = filter.test(records, index, decodesKeys ? Operand.UNKNOWN : encoding(key).operand,
        decodesValues ? Operand.UNKNOWN : encoding(value).operand);
    if (undecoded != Truth.UNKNOWN) {
      return undecoded;
    }
    DecodedRecord decoded = decodesKeys || decodesValues ? decode(records, index) : DecodedRecord.UNCHANGED;
    if (decoded == null) {
      return null;
    }
    problem = "";
    problemMayQuoteData = false;
    return filter.test(records, index, operand(key, decoded.key()), operand(value, decoded.value()));
  }

  /**
   * Like {@link #test}, but also returns null instead of throwing if {@code hasProgress}. A later read then starts with
   * this record, and reports the error if it persists.
   */
  public @Nullable Truth testOrDefer(String topicName, PackedRecords records, int index, boolean hasProgress) {
    try {
      return test(topicName, records, index);
    } catch (OttlaException e) {
      if (!hasProgress) {
        throw e;
      }
      return null;
    }
  }

  private @Nullable DecodedRecord decode(PackedRecords records, int index) {
    decoder = decoder == null ? decoding.decoder(memory) : decoder;
    decoder.discardResults();
    return decoder.decode(topic, records, index);
  }

  private StoredEncoding encoding(Field field) {
    return StoredEncoding.of(field.bytes(), field.at(), field.size(), field.headers(), field.isKey(),
        decoding::isRegistered);
  }

  private Operand operand(Field field, @Nullable DecodedField decoded) {
    String subject = field.isKey() ? " The key " : " The value ";
    if (decoded == null) {
      StoredEncoding encoding = encoding(field);
      problem += encoding == StoredEncoding.PLAIN ? "" : subject + encoding.problem;
      return encoding.operand;
    }
    if (!(decoded instanceof DecodedField.Failed failed)) {
      return Objects.requireNonNull(decoder).operand(field.isKey() ? RecordPart.KEY : RecordPart.VALUE, decoded);
    }
    // A topic that has become typed can still have plain JSON, which needs no schema.
    if (failed.equals(RecordDecoder.NO_SCHEMA_ID)
        && JsonSyntax.of(field.bytes(), field.at(), field.at() + field.size()) != JsonSyntax.OTHER) {
      return Operand.STORED;
    }
    problem += subject + "cannot be decoded. " + failed.message();
    problemMayQuoteData |= failed.mayQuoteData();
    return Operand.UNKNOWN;
  }

  /** Returns why the last result is UNKNOWN, as sentences. */
  public String problem() {
    return "Cannot evaluate the filter." + problem;
  }

  /** Like {@link #problem}, but never contains a part of the record. */
  public String problemForLog() {
    return problemMayQuoteData
        ? "Cannot evaluate the filter. The record cannot be decoded with its schema. Consume it to get the cause."
        : problem();
  }

  /** Returns the error for a record on which the filter cannot be evaluated, with a hint on how to skip it. */
  public static OttlaException undecidable(String problem, String topic, int partition, long offset, String skipHint) {
    return new OttlaException(ErrorCode.UNDECODABLE_RECORD,
        problem + " The record is at offset " + offset + " of partition " + partition + ". To skip it, " + skipHint
            + ".",
        Map.of("topic", topic, "partition", partition, "offset", offset));
  }

  /** Releases the memory for decoding. */
  @Override
  public void close() {
    if (decoder != null) {
      decoder.close();
    }
  }
}
