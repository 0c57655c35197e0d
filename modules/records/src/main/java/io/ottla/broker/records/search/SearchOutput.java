package io.ottla.broker.records.search;

import io.ottla.broker.records.decode.DecodedRecord;
import io.ottla.broker.records.fetch.PartitionRecords;
import io.ottla.broker.records.tail.TailConnection;
import java.util.List;

/** The port through which a search writes to its client. */
public interface SearchOutput extends TailConnection {
  /**
   * Sends a part that consists of one matching record.
   *
   * @throws io.ottla.common.error.OttlaException UNDECODABLE_RECORD, before anything is sent
   */
  void hit(PartitionRecords hit, DecodedRecord decoded);

  void progress();

  /** @param unavailable the unfinished partitions that could not be read */
  void done(List<Integer> unavailable);
}
