package io.ottla.broker.records.tail;

import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.partition.ReadPosition;
import io.ottla.broker.records.decode.Decoding;
import io.ottla.broker.records.decode.RecordMatcher;
import io.ottla.broker.records.fetch.PartitionRecords;
import io.ottla.broker.records.fetch.TopicReadResult;
import io.ottla.broker.records.filter.RecordFilter;
import io.ottla.broker.records.filter.Truth;
import io.ottla.broker.records.tail.TailEvents.Skipped;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.record.PackedRecords;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Removes the non-matching records from a tail's reads. The tail then passes their offsets as it passes those of
 * transaction markers. A record whose filter cannot be evaluated is never sent, because it may not match: the tail
 * reports that it has skipped the record, or ends if the filter is strict. Not thread-safe.
 */
public final class TailFilter {
  private final RecordFilter filter;
  private final Decoding decoding;
  private final boolean strict;
  private final LongConsumer scannedBytes;

  /**
   * @param strict whether a record whose filter cannot be evaluated ends the tail
   * @param scannedBytes receives the size of the scanned records, which counts toward the user's quota
   */
  public TailFilter(RecordFilter filter, Decoding decoding, boolean strict, LongConsumer scannedBytes) {
    this.filter = filter;
    this.strict = strict;
    this.decoding = decoding;
    this.scannedBytes = scannedBytes;
  }

  /**
   * The records of one partition that remain.
   *
   * @param untested the offset of the first record that was not tested, which the tail must not pass, or
   *     {@link Long#MAX_VALUE}
   * @param skipped null if the filter had a result for each tested record, as a strict filter always has
   */
  public record Selection(PartitionRecords matches, long untested, @Nullable Skipped skipped) {}

  /** Starts to test the records of one read, until it has found this many matches. */
  public Page page(long maxMatches, HeldMemory memory) {
    return new Page(maxMatches, memory);
  }

  /** Returns a read without the non-matching records, which ends before any record that was not tested. */
  TopicReadResult apply(String topic, TopicReadResult read, long maxMatches, HeldMemory memory,
      Consumer<Skipped> skips) {
    List<PartitionRecords> matches = new ArrayList<>();
    Map<Integer, Long> untested = new HashMap<>();
    try (Page page = page(maxMatches, memory)) {
      for (PartitionRecords part : read.records()) {
        Selection selection = page.select(topic, part);
        matches.add(selection.matches());
        if (selection.skipped() != null) {
          skips.accept(selection.skipped());
        }
        if (selection.untested() != Long.MAX_VALUE) {
          untested.putIfAbsent(part.partition(), selection.untested());
        }
      }
    }
    List<ReadPosition> next = read.next().stream().map(at -> {
      Long end = untested.get(at.partition());
      return end == null ? at : new ReadPosition(at.partition(), new OffsetSpec.At(end));
    }).toList();
    return new TopicReadResult(read.topicId(), matches, next, read.unavailable(), read.lost(), read.hidden(),
        read.remoteFailure() == null ? Map.of() : read.remoteFailures());
  }

  /** The evaluation of one read. After a record that it leaves untested, it tests no further records. */
  public final class Page implements AutoCloseable {
    private final RecordMatcher matcher;
    private long matchesLeft;
    private boolean empty = true;

    private Page(long maxMatches, HeldMemory memory) {
      this.matcher = new RecordMatcher(filter, decoding, memory);
      this.matchesLeft = maxMatches;
    }

    /** @throws OttlaException if the page's first record cannot be decoded at present, or ends a strict tail */
    public Selection select(String topic, PartitionRecords part) {
      PackedRecords records = part.records();
      IntStream.Builder kept = IntStream.builder();
      Skipped skipped = null;
      int index = 0;
      for (; index < records.size() && matchesLeft > 0; index++) {
        Truth truth = matcher.testOrDefer(topic, records, index, !empty);
        boolean endsTail = strict && truth == Truth.UNKNOWN;
        if (endsTail && empty) {
          throw RecordMatcher.undecidable(matcher.problemForLog(), topic, part.partition(), records.offset(index),
              "start at offset " + (records.offset(index) + 1) + ", or commit that offset for a group's tail");
        }
        if (truth == null || endsTail) {
          matchesLeft = 0;
          break;
        }
        empty = false;
        if (truth == Truth.TRUE) {
          kept.add(index);
          matchesLeft--;
        } else if (truth == Truth.UNKNOWN) {
          skipped = skipped == null ? new Skipped(part.partition(), records.offset(index), 1, matcher.problemForLog())
              : skipped.plusOne();
        }
      }
      scannedBytes.accept(records.subList(0, index).contentBytes() + index); // an empty record also counts
      return new Selection(new PartitionRecords(part.partition(), records.select(kept.build().toArray())),
          index < records.size() ? records.offset(index) : Long.MAX_VALUE, skipped);
    }

    /** Releases the memory for decoding, and lets other virtual threads run, because a scan may never block. */
    @Override
    @SuppressWarnings("ThreadPriorityCheck") // virtual threads are not preempted
    public void close() {
      matcher.close();
      Thread.yield();
    }
  }
}
