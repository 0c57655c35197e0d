package io.ottla.broker.log.segment;

import io.ottla.broker.log.port.PartitionDirectory;
import java.io.IOException;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Segments that left the log. Their files are renamed at once, so that no start takes them for the log's, and stay
 * readable for readers still in them until the delay is over. Safe for concurrent use.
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

  /** By base offset, oldest first. */
  private final Map<Long, Retired> waiting = new LinkedHashMap<>();
  private volatile int count;

  /**
   * Removes the retired segment whose file names the given segment is about to take. Files are reopened by name, so a
   * reader of the older segment would otherwise get the bytes of the newer one.
   */
  public synchronized void makeWayFor(Segment segment, PartitionDirectory directory) throws IOException {
    Retired older = waiting.remove(segment.baseOffset());
    count = waiting.size();
    if (older != null) {
      older.segment.delete(directory);
    }
  }

  /** Takes over a segment whose files have been renamed, after {@link #makeWayFor}. */
  public synchronized void add(Segment segment) {
    waiting.put(segment.baseOffset(), new Retired(segment));
    count = waiting.size();
  }

  /** Number of segments whose files are still there. Takes no lock. */
  public int count() {
    return count;
  }

  /** Removes the files of those that have been here for the delay, by the clock of the calls to this method. */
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

  /** Removes the files of all retired segments now. */
  public synchronized void removeAll(PartitionDirectory directory) throws IOException {
    for (Retired one : waiting.values()) {
      one.segment.delete(directory);
    }
    waiting.clear();
    count = 0;
  }

  /** Closes the files; the next start removes them. */
  public synchronized void close() throws IOException {
    for (Retired one : waiting.values()) {
      one.segment.close();
    }
    waiting.clear();
    count = 0;
  }
}
