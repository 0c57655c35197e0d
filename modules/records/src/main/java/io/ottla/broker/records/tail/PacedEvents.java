package io.ottla.broker.records.tail;

import io.ottla.broker.partition.ReadPosition;
import io.ottla.broker.records.fetch.PartitionRecords;
import io.ottla.common.error.OttlaException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A decorator that applies the user's quota and the tail's checks between the records of a page. A slow client or a low
 * quota can stretch one page over minutes.
 */
record PacedEvents(TailEvents events, TailSession session) implements TailEvents {
  private static final int STEP_BYTES = 32 * 1024;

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
