package io.ottla.broker.log;

import io.ottla.broker.log.segment.Segment;
import java.util.List;

/** A group of consecutive segments and the compacted segment that replaces them; see {@code Cleaning.swap}. */
public final class CleanedGroup {
  private final List<Segment> old;
  private final Segment fresh;

  public CleanedGroup(List<Segment> old, Segment fresh) {
    this.old = old;
    this.fresh = fresh;
  }

  public List<Segment> old() {
    return old;
  }

  public Segment fresh() {
    return fresh;
  }

  public long bytesFreed() {
    return old.stream().mapToLong(Segment::size).sum() - fresh.size();
  }
}
