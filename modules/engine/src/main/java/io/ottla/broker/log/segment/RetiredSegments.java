package io.ottla.broker.log.segment;

import io.ottla.broker.log.port.PartitionDirectory;
import java.io.IOException;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Holds segments that were removed from the log until their delayed deletion. Their files are renamed immediately, so
 * that recovery does not load them, and stay readable for reads in progress until the delay has elapsed. This class is
 * thread-safe.
 */
public final class RetiredSegments {
  private static final long NOT_YET_SEEN = -1;

  private static final class Retired {
    private final Segment segment;
    private long sinceMs = NOT_YET_SEEN;

    Retired(Segment segment) {
      this.segment = segment;
    }
  }

  /** The segments that await deletion, by base offset, in the order in which they were removed from the log. */
  private final Map<Long, Retired> waiting = new LinkedHashMap<>();
  private volatile int count;

  /**
   * Deletes the segment awaiting deletion, if any, that has the same base offset and therefore the same file names as
   * the given one. Files are reopened by name, so a reader of the older segment would otherwise get the newer one's
   * bytes.
   */
  public synchronized void deleteConflicting(Segment segment, PartitionDirectory directory) throws IOException {
    Retired older = waiting.remove(segment.baseOffset());
    count = waiting.size();
    if (older != null) {
      older.segment.delete(directory);
    }
  }

  /** Takes ownership of a segment already renamed for deletion. Call {@link #deleteConflicting} before the rename. */
  public synchronized void add(Segment segment) {
    waiting.put(segment.baseOffset(), new Retired(segment));
    count = waiting.size();
  }

  /** Returns the number of segments that await deletion. Takes no lock. */
  public int count() {
    return count;
  }

  /**
   * Deletes the segments that have awaited deletion for at least {@code delayMs}. A segment's delay starts at the first
   * call of this method after the segment was added.
   */
  public synchronized void removeOld(PartitionDirectory directory, long delayMs, long nowMs) throws IOException {
    for (Iterator<Retired> all = waiting.values().iterator(); all.hasNext();) {
      Retired one = all.next();
      if (one.sinceMs == NOT_YET_SEEN) {
        one.sinceMs = nowMs;
      }
      if (nowMs - one.sinceMs >= delayMs) {
        one.segment.delete(directory);
        all.remove();
        count = waiting.size();
      }
    }
  }

  /** Deletes the files of all segments immediately, regardless of the delay. */
  public synchronized void removeAll(PartitionDirectory directory) throws IOException {
    for (Retired one : waiting.values()) {
      one.segment.delete(directory);
    }
    waiting.clear();
    count = 0;
  }

  /** Closes the files without deleting them. The next startup deletes them. */
  public synchronized void close() throws IOException {
    for (Retired one : waiting.values()) {
      one.segment.close();
    }
    waiting.clear();
    count = 0;
  }
}
