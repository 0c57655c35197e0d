package io.ottla.broker.records.search;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.broker.partition.Isolation;
import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.partition.ReadPosition;
import io.ottla.broker.records.fetch.PartitionOffsets;
import io.ottla.broker.records.fetch.PartitionRecords;
import io.ottla.broker.records.fetch.TopicReadResult;
import io.ottla.broker.records.filter.RecordFilter;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.record.Record;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SearchScanTest {
  private static final UUID TOPIC = new UUID(7, -7);
  private static final RecordFilter FILTER = RecordFilter.parse("hit");

  private final List<Log> logs = new ArrayList<>();
  private final List<String> sent = new ArrayList<>();

  /** A partition's log, in which compaction has left gaps. */
  private static final class Log {
    private final NavigableMap<Long, Record> records = new TreeMap<>();
    private long start;
    private long end;
    private long timeMs;

    void append(Random random, int offsets) {
      for (int i = 0; i < offsets; i++, end++) {
        timeMs += random.nextInt(20);
        if (random.nextInt(3) > 0) {
          records.put(end,
              new Record(end, timeMs, null, (random.nextBoolean() ? "hit" : "miss").getBytes(UTF_8), List.of()));
        }
      }
    }
  }

  private static SearchQuery query(int maxHits) {
    return new SearchQuery(FILTER, maxHits, Isolation.READ_COMMITTED, null);
  }

  private SearchCursor from(OffsetSpec start) {
    return new SearchCursor(TOPIC, IntStream.range(0, logs.size())
        .mapToObj(partition -> new SearchCursor.Range(partition, start, SearchCursor.UNKNOWN)).toList());
  }

  private void addLog(Random random, int offsets) {
    logs.add(new Log());
    logs.getLast().append(random, offsets);
  }

  private void locate(SearchScan scan, IntPredicate available) {
    scan.locate(scan.unlocated().stream().filter(available::test)
        .collect(Collectors.toMap(partition -> partition,
            partition -> new PartitionOffsets(logs.get(partition).start, logs.get(partition).end))));
  }

  /** Reads up to {@code offsets} offsets of each available partition. */
  private void round(SearchScan scan, IntPredicate available, int offsets, BooleanSupplier proceed) {
    locate(scan, available);
    List<PartitionRecords> records = new ArrayList<>();
    List<ReadPosition> next = new ArrayList<>();
    OttlaException lost = null;
    SearchScan.Read read = scan.nextRead();
    if (read.positions().isEmpty()) {
      return;
    }
    for (ReadPosition at : read.positions()) {
      Log log = logs.get(at.partition());
      long from = ((OffsetSpec.At) at.from()).offset();
      long to = available.test(at.partition()) ? Math.min(log.end, from + offsets) : from;
      to = log.records.subMap(from, to).keySet().stream().skip(read.maxRecords()).findFirst().orElse(to);
      lost = from < log.start ? ErrorCode.OFFSET_TRIMMED.exception("removed") : lost;
      records.add(new PartitionRecords(at.partition(), List.copyOf(log.records.subMap(from, to).values())));
      next.add(new ReadPosition(at.partition(), new OffsetSpec.At(to)));
    }
    scan.scan(new TopicReadResult(TOPIC, lost == null ? records : List.of(), next, List.of(), lost),
        new SearchScan.Hits() {
          @Override
          public void send(PartitionRecords hit) {
            sent.add(hit.partition() + "@" + hit.records().offset(0));
          }

          @Override
          public boolean proceed() {
            return proceed.getAsBoolean();
          }
        });
  }

  private List<String> hitsInLogs() {
    return IntStream.range(0, logs.size()).boxed().flatMap(partition -> logs.get(partition).records.values().stream()
        .filter(record -> Objects.requireNonNull(record.value()).length == 3)
        .map(record -> partition + "@" + record.offset())).toList();
  }

  @Test
  void continuedSearchesFindEachHitBeforeTheFirstEndsExactlyOnce() {
    for (int seed = 0; seed < 500; seed++) {
      Random random = new Random(seed);
      logs.clear();
      sent.clear();
      random.ints(1 + random.nextInt(4), 0, 40).boxed().toList().forEach(offsets -> addLog(random, offsets));
      List<String> expected = hitsInLogs();
      long total = logs.stream().mapToLong(log -> log.end).sum();
      SearchScan scan = new ForwardScan(from(OffsetSpec.earliest()), query(3));
      locate(scan, _ -> true);
      assertThat(scan.total()).isEqualTo(total);
      long scanned = 0;
      while (!scan.isComplete()) {
        logs.forEach(log -> log.append(random, 2));
        round(scan, _ -> random.nextInt(4) > 0, 1 + random.nextInt(9), () -> random.nextInt(5) > 0);
        assertThat(scan.hits()).isLessThanOrEqualTo(3);
        assertThat(scanned + scan.total()).isEqualTo(total);
        if (scan.hasEnded() || random.nextInt(5) == 0) {
          scanned += scan.scanned();
          scan = new ForwardScan(SearchCursor.parse(scan.cursor().text()), query(3));
        }
      }
      assertThat(sent).as("seed %d", seed).containsExactlyInAnyOrderElementsOf(expected);
      assertThat(scanned).isEqualTo(total);
    }
  }

  @Test
  void aPartitionWithoutALeaderStaysInTheCursorWithItsStart() {
    addLog(new Random(1), 10);
    addLog(new Random(2), 10);
    SearchScan scan = new ForwardScan(from(new OffsetSpec.BeforeEnd(4)), query(100));
    round(scan, partition -> partition == 0, 10, () -> true);

    assertThat(scan.isComplete()).isFalse();
    assertThat(scan.total()).isEqualTo(4);
    assertThat(SearchCursor.parse(scan.cursor().text()).ranges())
        .containsExactly(new SearchCursor.Range(1, new OffsetSpec.BeforeEnd(4), SearchCursor.UNKNOWN));
  }

  @Test
  void offsetsThatAreRemovedDuringASearchAreSkipped() {
    addLog(new Random(1), 50);
    SearchScan scan = new ForwardScan(from(OffsetSpec.earliest()), query(100));
    round(scan, _ -> true, 10, () -> true);
    logs.getFirst().records.subMap(10L, 30L).clear();
    logs.getFirst().start = 30;
    round(scan, _ -> true, 50, () -> true);
    round(scan, _ -> true, 50, () -> true);

    assertThat(scan.isComplete()).isTrue();
    assertThat(sent).isEqualTo(hitsInLogs());
    assertThat(List.of(scan.scanned(), scan.total())).containsOnly(30L);
  }

  @Test
  void aCursorOfAThousandPartitionsFitsIntoAUrl() {
    SearchCursor cursor = new SearchCursor(TOPIC, IntStream.range(0, 1_000)
        .mapToObj(partition -> new SearchCursor.Range(partition, new OffsetSpec.At(1_000_000), 200_000_000)).toList());
    assertThat(cursor.text()).matches("[\\w-]+").hasSizeLessThan(12_000);
    assertThat(SearchCursor.parse(cursor.text())).isEqualTo(cursor);
  }

  @ParameterizedTest
  @ValueSource(strings = {"!", "AQ", "AgAAAAAAAAAAAAAAAAAAAAA", "AQAAAAAAAAAAAAAAAAAAAAAA",
      "AQAAAAAAAAAAAAAAAAAAAAD_______________8",
      "AQAAAAAAAAAAAAAAAAAAAAD_____fwAA"})
  void aMalformedCursorIsRejected(String text) {
    assertThatThrownBy(() -> SearchCursor.parse(text)).isInstanceOf(OttlaException.class)
        .hasMessageContaining("'cursor'");
  }

  private long timeOf(String hit) {
    String[] parts = hit.split("@", -1);
    Log log = logs.get(Integer.parseInt(parts[0]));
    return Objects.requireNonNull(log.records.get(Long.valueOf(parts[1]))).timestamp();
  }

  @Test
  void continuedBackwardSearchesFindEachHitOnceAndTheNewestFirst() {
    for (int seed = 0; seed < 300; seed++) {
      Random random = new Random(seed);
      logs.clear();
      sent.clear();
      random.ints(1 + random.nextInt(4), 0, 150).boxed().toList().forEach(offsets -> addLog(random, offsets));
      List<String> expected = hitsInLogs();
      SearchQuery query = query(1 + random.nextInt(30));
      SearchScan scan = new BackwardScan(from(OffsetSpec.earliest()), query);
      locate(scan, _ -> true);
      long left = scan.total();
      for (int rounds = 0; !scan.isComplete(); rounds++) {
        assertThat(rounds).as("seed %d", seed).isLessThan(50_000);
        logs.forEach(log -> log.append(random, 1));
        round(scan, _ -> random.nextInt(4) > 0, 1 + random.nextInt(80), () -> true);
        assertThat(scan.total()).isEqualTo(left);
        if (scan.hasEnded() || random.nextInt(20) == 0) {
          left -= scan.scanned();
          scan = new BackwardScan(SearchCursor.parse(scan.cursor().text()), query);
        }
      }
      assertThat(sent).as("seed %d", seed).containsExactlyInAnyOrderElementsOf(expected)
          .isSortedAccordingTo(Comparator.comparingLong(this::timeOf).reversed());
    }
  }

  @Test
  void aBackwardSearchFindsEachHitThatSurvivesRetentionCompactionAndTruncation() {
    for (int seed = 0; seed < 300; seed++) {
      Random random = new Random(seed);
      logs.clear();
      sent.clear();
      addLog(random, 300);
      Log log = logs.getFirst();
      SearchScan scan = new BackwardScan(from(OffsetSpec.earliest()), query(1_000));
      for (int rounds = 0; !scan.isComplete(); rounds++) {
        assertThat(rounds).as("seed %d", seed).isLessThan(5_000);
        round(scan, _ -> true, 1 + random.nextInt(40), () -> true);
        log.records.remove(random.nextLong(300));
        log.start = Math.min(log.end, log.start + random.nextInt(3));
        if (random.nextInt(10) == 0) {
          log.end = Math.max(log.start, log.end - random.nextInt(30));
          scan.forgetRanges();
        }
        log.records.keySet().removeIf(offset -> offset < log.start || offset >= log.end);
      }
      assertThat(sent).as("seed %d", seed).doesNotHaveDuplicates();
      assertThat(hitsInLogs()).as("seed %d", seed).isSubsetOf(sent);
    }
  }

  @Test
  void aBackwardSearchWaitsForAPartitionWithoutALeaderUntilItSkipsIt() {
    addLog(new Random(1), 10);
    List<String> expected = hitsInLogs().reversed();
    addLog(new Random(2), 10);
    SearchScan scan = new BackwardScan(from(OffsetSpec.earliest()), query(100));
    IntStream.range(0, 20).forEach(_ -> round(scan, partition -> partition == 0, 10, () -> true));
    assertThat(sent).isEmpty();

    assertThat(scan.skipStalled()).isTrue();
    IntStream.range(0, 20).forEach(_ -> round(scan, _ -> true, 10, () -> true));

    assertThat(sent).isNotEmpty().isEqualTo(expected);
    assertThat(scan.hasEnded()).isTrue();
    assertThat(scan.unreadable()).isEqualTo(scan.unfinished()).containsExactly(1);
  }
}
