package io.ottla.cli.backup;

import java.util.List;
import java.util.OptionalLong;

/**
 * The records that a promoted topic has received from its source. Like those of a {@link BucketTopic}, they keep their
 * offsets.
 *
 * @param ends by partition, the promoted offset; later records were produced here, and may reuse the source's offsets
 */
record PromotedTopic(List<Long> ends) implements RestoredTopic {
  @Override
  public int partitionCount() {
    return ends.size();
  }

  @Override
  public boolean isEmpty() {
    return ends.stream().allMatch(end -> end == 0);
  }

  @Override
  public long end(int partition) {
    return partition < ends.size() ? ends.get(partition) : 0;
  }

  /** The restore does not change the retention of a promoted topic, so it needs neither its age nor its size. */
  @Override
  public OptionalLong oldestFirstTimestamp() {
    return OptionalLong.empty();
  }

  @Override
  public long largestPartitionBytes() {
    return 0;
  }
}
