package io.ottla.broker.records.search;

import io.ottla.broker.records.decode.DecodedRecord;
import io.ottla.broker.records.decode.RecordDecoder;
import io.ottla.broker.records.fetch.PartitionRecords;
import io.ottla.broker.records.filter.Operand;
import io.ottla.broker.records.filter.RecordFilter;
import io.ottla.broker.records.filter.Truth;
import io.ottla.common.metadata.settings.RecordPart;
import io.ottla.common.record.PackedRecords;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Decodes and tests the records of one page, one at a time, and sends the matches. Not thread-safe. */
final class SearchHits implements SearchScan.Hits {
  private final String topic;
  private final @Nullable RecordDecoder decoder;
  private final SearchOutput output;
  private final BooleanSupplier proceed;
  private DecodedRecord tested = DecodedRecord.UNCHANGED;

  /** @param decoder null if the records are tested as they are stored */
  SearchHits(String topic, @Nullable RecordDecoder decoder, SearchOutput output, BooleanSupplier proceed) {
    this.topic = topic;
    this.decoder = decoder;
    this.output = output;
    this.proceed = proceed;
  }

  @Override
  public SearchScan.Verdict test(RecordFilter filter, PackedRecords records, int index) {
    if (decoder == null) {
      return SearchScan.Verdict.of(filter.matches(records, index));
    }
    if (filter.test(records, index, Operand.UNKNOWN, Operand.UNKNOWN) == Truth.FALSE) {
      return SearchScan.Verdict.MISS; // the headers decide, so the record need not be decoded
    }
    decoder.discardResults();
    DecodedRecord decoded = decoder.decode(topic, records, index);
    if (decoded == null) {
      return SearchScan.Verdict.LATER;
    }
    tested = decoded;
    return SearchScan.Verdict.of(filter.test(records, index, decoder.operand(RecordPart.KEY, decoded.key()),
        decoder.operand(RecordPart.VALUE, decoded.value())) == Truth.TRUE);
  }

  @Override
  public void send(PartitionRecords hit) {
    output.hit(hit, tested);
  }

  @Override
  public boolean proceed() {
    return proceed.getAsBoolean();
  }
}
