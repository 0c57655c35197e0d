package io.ottla.broker.group;

import java.util.List;

/** The partition of the offsets topic, as its leader has it in the one leader epoch in which a coordinator lives. */
public interface GroupLog {
  /**
   * Appends the records in this order, without waiting for other replicas. They may go into several batches: what is
   * lost with a leader is a tail, and the order keeps that harmless.
   *
   * @return the offset after the last record
   * @throws io.ottla.common.error.OttlaException when not all of them were appended. An outcome of {@code REFUSED}
   *     promises that none was
   */
  long append(List<GroupRecord> records);

  /** First offset not committed. */
  long highWatermark();
}
