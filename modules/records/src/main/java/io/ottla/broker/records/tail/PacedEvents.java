package io.ottla.broker.records.tail;

import io.ottla.broker.partition.ReadPosition;
import io.ottla.broker.records.fetch.PartitionRecords;
import io.ottla.common.error.OttlaException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A decorator that applies the user's quota and the tail's checks between the records of a page. A slow client or a low
 * quota can stretch one page over minutes.
 *
 * @param mayDropPage whether a congested connection ends the page with {@link PageDropped}
 */
record PacedEvents(TailEvents events, TailSession session, boolean mayDropPage) implements TailEvents {
  private static final int STEP_BYTES = 32 * 1024;

  /** Ends a page after a complete record. The tail reads the other records again. */
  static final class PageDropped extends RuntimeException {
    private static final long serialVersionUID = 1L;

    PageDropped() {
      super(null, null, false, false);
    }
  }

  @Override
  public Records encode(String topic, PartitionRecords part) {
    Records records = events.encode(topic, part);
    long stepBytes = Math.min(STEP_BYTES, session.access().burstBytes());
    return new Records() {
      @Override
      public int encodable() {
        return records.encodable();
      }

      @Override
      public OttlaException problem() {
        return records.problem();
      }

      @Override
      public void send(int index, @Nullable List<ReadPosition> id) {
        if (session.unflushedBytes() >= stepBytes) {
          session.flush();
          session.check();
        }
        if (session.unflushedBytes() == 0) {
          session.awaitQuota();
        }
        records.send(index, id);
        if (mayDropPage && session.isCongested()) {
          throw new PageDropped();
        }
        session.awaitClient();
      }
    };
  }

  @Override
  public void repeatPage() {
    events.repeatPage();
  }

  @Override
  public void endPage() {
    events.endPage();
  }

  @Override
  public void position(List<ReadPosition> id, boolean caughtUp) {
    events.position(id, caughtUp);
  }

  @Override
  public void gap(Gap gap, @Nullable List<ReadPosition> id) {
    events.gap(gap, id);
  }

  @Override
  public void skipped(Skipped records) {
    events.skipped(records);
  }

  @Override
  public void end() {
    events.end();
  }
}
