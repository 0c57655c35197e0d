package io.ottla.broker.records.tail;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.partition.ReadPosition;
import io.ottla.broker.records.fetch.PartitionOffsets;
import io.ottla.broker.records.fetch.PartitionRecords;
import io.ottla.broker.records.fetch.TopicReadResult;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.record.Record;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the cursor against a model of a topic with compaction, retention, leader outages and added partitions. */
class TailCursorTest {
  private static final TailOptions FOLLOW = new TailOptions(true, TailOptions.UNLIMITED, 1_000);

  private final List<Log> logs = new ArrayList<>();
  private final List<Event> events = new ArrayList<>();
  private Random random = new Random(0);
  private boolean outages;

  private static final class Log {
    private final TreeSet<Long> offsets = new TreeSet<>();
    private final TreeSet<Long> compacted = new TreeSet<>();
    private long start;
    private long end;

    void append(int count) {
      for (int i = 0; i < count; i++) {
        offsets.add(end++);
      }
    }
  }

  /** An event that covers the offsets from {@code from} up to but excluding {@code to}. */
  private record Event(String name, int partition, long from, long to, @Nullable List<ReadPosition> id) {}

  private final TailEvents client = new TailEvents() {
    @Override
    public void position(List<ReadPosition> id, boolean caughtUp) {
      events.add(new Event(caughtUp ? "caught up" : "position", -1, 0, 0, id));
    }

    @Override
    public void gap(Gap gap, @Nullable List<ReadPosition> id) {
      assertThat(gap.to()).isGreaterThan(gap.from()).isLessThanOrEqualTo(logs.get(gap.partition()).start);
      events.add(new Event("gap", gap.partition(), gap.from(), gap.to(), id));
    }

    @Override
    public void skipped(Skipped records) {
      throw new AssertionError("only a filter skips records");
    }

    @Override
    public Records encode(String topic, PartitionRecords part) {
      return new Records() {
        @Override
        public int encodable() {
          return Math.min(3, part.records().size()); // as if the decoded records exceeded a page
        }

        @Override
        public OttlaException problem() {
          throw new AssertionError("every record is encodable");
        }

        @Override
        public void send(int index, @Nullable List<ReadPosition> id) {
          long offset = part.records().offset(index);
          events.add(new Event("record", part.partition(), offset, offset + 1, id));
        }
      };
    }

    @Override
    public void end() {
      events.add(new Event("end", -1, 0, 0, null));
    }
  };

  private TailCursor open(int partitions, int records, OffsetSpec from, TailOptions options) {
    IntStream.range(0, partitions).forEach(_ -> logs.add(new Log()));
    logs.forEach(log -> log.append(records));
    return resume(IntStream.range(0, partitions).mapToObj(partition -> new ReadPosition(partition, from)).toList(),
        options);
  }

  private TailCursor resume(List<ReadPosition> id, TailOptions options) {
    TailCursor cursor = new TailCursor("t", id, options);
    locate(cursor);
    cursor.begin(client);
    return cursor;
  }

  private boolean isDown() {
    return outages && random.nextInt(8) == 0;
  }

  private void locate(TailCursor cursor) {
    Map<Integer, PartitionOffsets> ranges = new HashMap<>();
    cursor.unlocated().stream().filter(_ -> !isDown())
        .forEach(one -> ranges.put(one, new PartitionOffsets(logs.get(one).start, logs.get(one).end)));
    cursor.locate(ranges);
  }

  private void round(TailCursor cursor, int pageRecords) {
    cursor.grow(logs.size());
    locate(cursor);
    cursor.advance(client);
    if (!cursor.hasEnded()) {
      cursor.deliver(read(cursor.nextRead(), Math.min(pageRecords, cursor.recordsLeft())), client);
    }
  }

  private TopicReadResult read(List<ReadPosition> positions, int maxRecords) {
    List<PartitionRecords> found = new ArrayList<>();
    List<ReadPosition> next = new ArrayList<>();
    int left = maxRecords;
    for (ReadPosition at : positions) {
      Log log = logs.get(at.partition());
      long from = ((OffsetSpec.At) at.from()).offset();
      if (from < log.start || from > log.end) {
        return new TopicReadResult(new UUID(0, 0), List.of(), positions, List.of(),
            ErrorCode.OFFSET_TRIMMED.exception("out of range"));
      }
      if (isDown()) {
        next.add(at);
        continue;
      }
      List<Long> rest = List.copyOf(log.offsets.tailSet(from));
      int taken = Math.min(left, rest.size());
      left -= taken;
      if (taken > 0) {
        found.add(new PartitionRecords(at.partition(),
            rest.subList(0, taken).stream().map(offset -> new Record(offset, 0, null, null, List.of())).toList()));
      }
      next.add(new ReadPosition(at.partition(), new OffsetSpec.At(taken < rest.size() ? rest.get(taken) : log.end)));
    }
    return new TopicReadResult(new UUID(0, 0), found, next, List.of(), null);
  }

  private void changeTopic() {
    Log log = logs.get(random.nextInt(logs.size()));
    long offset = log.start + random.nextLong(log.end - log.start + 1);
    switch (random.nextInt(12)) {
      case 0 -> logs.add(new Log());
      case 1, 2 -> {
        log.start = offset;
        log.offsets.headSet(offset).clear();
      }
      case 3, 4 -> {
        log.compacted.addAll(log.offsets.subSet(offset, offset + 4));
        log.offsets.removeAll(log.compacted);
      }
      default -> log.append(random.nextInt(12));
    }
  }

  /** The client drops the connection after a random event, and keeps the events up to the last id. */
  private TailCursor reconnect(int firstEventOfConnection) {
    int last = firstEventOfConnection + random.nextInt(events.size() - firstEventOfConnection);
    List<ReadPosition> id = events.get(last).id();
    while (id == null) {
      assertThat(logs.size()).isGreaterThan(TailCursor.MAX_PARTITIONS_WITH_RECORD_IDS);
      id = events.get(--last).id();
    }
    events.subList(last + 1, events.size()).clear();
    return resume(id, FOLLOW);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3, 62})
  void resumingAtAnyIdLeavesNothingOutAndRepeatsNothing(int partitions) {
    for (int seed = 0; seed < 400 / (partitions + 5); seed++) {
      logs.clear();
      events.clear();
      random = new Random(seed);
      outages = false;
      TailCursor cursor = open(partitions, 3, OffsetSpec.earliest(), FOLLOW);
      outages = true;
      int firstEvent = 0;
      for (int step = 0; step < 60; step++) {
        changeTopic();
        changeTopic();
        round(cursor, 1 + random.nextInt(20));
        if (random.nextInt(4) == 0) {
          cursor = reconnect(firstEvent);
          firstEvent = events.size() - 1;
        }
      }
      outages = false;
      for (int step = 0; step < 3; step++) {
        round(cursor, Integer.MAX_VALUE);
      }
      requireEveryOffsetOnce(seed);
    }
  }

  /** Every offset is a record event or in a gap, in order, unless compaction has removed it. */
  private void requireEveryOffsetOnce(int seed) {
    long[] next = new long[logs.size()];
    List<Event> all = new ArrayList<>(events);
    IntStream.range(0, logs.size())
        .forEach(one -> all.add(new Event("log end", one, logs.get(one).end, logs.get(one).end, null)));
    for (Event event : all.stream().filter(one -> one.partition() >= 0).toList()) {
      long expected = next[event.partition()];
      assertThat(event.from()).as("seed %d repeats %s", seed, event).isGreaterThanOrEqualTo(expected);
      assertThat((long) logs.get(event.partition()).compacted.subSet(expected, event.from()).size())
          .as("seed %d leaves out records before %s", seed, event).isEqualTo(event.from() - expected);
      next[event.partition()] = event.to();
    }
  }

  private List<String> names() {
    return events.stream().map(Event::name).toList();
  }

  @Test
  void aTailFromLatestStartsWithAnAbsolutePosition() {
    round(open(1, 5, OffsetSpec.latest(), FOLLOW), 10);
    assertThat(names()).containsExactly("position", "caught up");
    assertThat(events.getFirst().id()).containsExactly(new ReadPosition(0, new OffsetSpec.At(5)));
  }

  @Test
  void withoutFollowATailIgnoresLaterRecordsAndPartitions() {
    TailCursor cursor = open(2, 1, OffsetSpec.earliest(), new TailOptions(false, TailOptions.UNLIMITED, 1_000));
    logs.add(new Log());
    logs.forEach(log -> log.append(2));
    round(cursor, 100);
    assertThat(names()).containsExactly("position", "record", "record", "caught up", "end");
    assertThat(cursor.position()).extracting(ReadPosition::from).containsExactly(new OffsetSpec.At(1),
        new OffsetSpec.At(1));
  }

  @Test
  void withoutFollowATailEndsAlthoughCompactionHasRemovedTheLastRecord() {
    TailCursor cursor = open(1, 2, OffsetSpec.earliest(), new TailOptions(false, TailOptions.UNLIMITED, 1_000));
    logs.getFirst().offsets.remove(1L);
    round(cursor, 100);
    assertThat(names()).containsExactly("position", "record", "caught up", "end");
  }

  @Test
  void anOffsetBeyondTheEndWaitsAtTheEndAndSkipsNothingAfterIt() {
    TailCursor cursor = open(1, 1, new OffsetSpec.At(3), FOLLOW);
    round(cursor, 100);
    assertThat(cursor.waitPositions(List.of())).containsExactly(new ReadPosition(0, new OffsetSpec.At(1)));
    logs.getFirst().append(4);
    round(cursor, 100);
    assertThat(events).filteredOn(event -> event.name().equals("record")).extracting(Event::from).containsExactly(3L,
        4L);
  }

  @Test
  void withMoreThan64PartitionsAPositionFollowsEvery100RecordsAndTheLastOne() {
    TailCursor cursor = open(65, 4, OffsetSpec.earliest(), new TailOptions(true, 250, 1_000));
    round(cursor, 1_000);
    assertThat(IntStream.range(0, events.size()).filter(index -> events.get(index).id() != null)).containsExactly(0,
        101, 202, 253);
    assertThat(names().getLast()).isEqualTo("end");
  }

  @Test
  void smallPagesStarveNoPartition() {
    TailCursor cursor = open(3, 10, OffsetSpec.earliest(), FOLLOW);
    IntStream.range(0, 3).forEach(_ -> round(cursor, 1));
    assertThat(events).extracting(Event::partition).contains(0, 1, 2);
  }
}
