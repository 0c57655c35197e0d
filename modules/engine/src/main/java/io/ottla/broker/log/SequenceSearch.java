package io.ottla.broker.log;

import io.ottla.broker.log.producer.ProducerBatch;
import io.ottla.broker.log.segment.BatchWalk;
import io.ottla.broker.log.segment.LogView;
import io.ottla.common.record.ProducerHeader;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Searches the headers before an offset for a batch with the same producer and sequences. An instance is used once. */
final class SequenceSearch {
  /** The limit on the headers that a search reads. Its last range may thus be searched only in part. */
  static final int MAX_HEADERS = 2_048;

  private final LogView view;
  private final ProducerHeader wanted;
  private int headers;

  SequenceSearch(LogView view, ProducerHeader wanted) {
    this.view = view;
    this.wanted = wanted;
  }

  /** Segments can be read only forwards, so the search goes back in ranges of doubling length. */
  @Nullable
  ProducerBatch before(long offset) throws IOException {
    long end = Math.min(offset, view.logEndOffset());
    for (long length = 1; end > view.logStartOffset() && headers < MAX_HEADERS; length *= 2) {
      long start = Math.max(view.logStartOffset(), end - length);
      ProducerBatch found = within(start, end);
      if (found != null) {
        return found;
      }
      end = start;
    }
    return null;
  }

  private @Nullable ProducerBatch within(long start, long end) throws IOException {
    for (int i = view.segmentOf(start); i <= view.segmentOf(end - 1) && headers < MAX_HEADERS; i++) {
      BatchWalk walk = view.segments()[i].walkTo(start, view.sizeOf(i));
      boolean more = walk.size() > 0 && walk.problem() == null;
      for (; more && walk.baseOffset() < end && headers < MAX_HEADERS; more = walk.next()) {
        headers++;
        ProducerHeader header = walk.producer();
        if (header != null && header.producerId() == wanted.producerId() && header.epoch() == wanted.epoch()
            && header.firstSequence() == wanted.firstSequence() && header.lastSequence() == wanted.lastSequence()
            && header.transactional() == wanted.transactional()) {
          return new ProducerBatch(header.firstSequence(), header.lastSequence(), header.firstOffset(),
              header.lastOffset());
        }
      }
    }
    return null;
  }
}
