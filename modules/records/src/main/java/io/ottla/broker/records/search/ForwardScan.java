package io.ottla.broker.records.search;

import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.partition.ReadPosition;
import io.ottla.broker.records.fetch.PartitionRecords;
import io.ottla.broker.records.fetch.TopicReadResult;
import io.ottla.common.record.PackedRecords;

/** Scans all partitions together, each in offset order. */
public final class ForwardScan extends SearchScan {
  public ForwardScan(SearchCursor start, SearchQuery query) {
    super(start, query);
  }

  @Override
  public String order() {
    return "offset";
  }

  @Override
  Read nextRead() {
    return new Read(positions(Part::isReadable), Integer.MAX_VALUE);
  }

  @Override
  void test(TopicReadResult result, Hits out) {
    if (result.records().stream().allMatch(records -> test(records, out))) {
      for (ReadPosition at : result.next()) {
        if (at.from() instanceof OffsetSpec.At(long reached)) {
          raiseStart(part(at.partition()), reached); // compaction may have removed the last records of the page
        }
      }
    }
  }

  /** Returns false if the scan has stopped within the records. */
  private boolean test(PartitionRecords page, Hits out) {
    Part part = part(page.partition());
    PackedRecords records = page.records();
    for (int i = 0; i < records.size() && records.offset(i) < part.end; i++) {
      Verdict verdict = out.test(query().filter(), records, i);
      if (verdict != Verdict.MISS) {
        raiseStart(part, records.offset(i));
        if (verdict == Verdict.LATER) {
          return false;
        }
        send(part, records, i, out);
        raiseStart(part, records.offset(i) + 1);
        if (hasEnded() || !out.proceed()) {
          return false;
        }
      }
    }
    if (!records.isEmpty()) {
      raiseStart(part, records.offset(records.size() - 1) + 1);
    }
    return true;
  }
}
