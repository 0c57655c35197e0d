package io.ottla.cluster.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.history.Event.Reader;
import io.ottla.cluster.history.Event.Replica;
import io.ottla.cluster.history.Event.Seen;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Each damage to a clean history, wherever it is done, breaks the promise that it is to break. */
class DamageTest {
  private static final int RECORDS = 20;

  private static List<Event> clean() {
    List<Event> events = new ArrayList<>();
    List<Seen> all = new ArrayList<>();
    for (int i = 0; i < RECORDS; i++) {
      all.add(new Seen(i, "k", "v" + i));
      events.add(new Event.Produce("p", 101, "orders", "k", "v" + i, 10L * i, 10L * i + 5, Outcome.OK, 0, i, ""));
    }
    events.add(read(Reader.RAW, 0, all));
    events.add(read(Reader.POLL, 0, all));
    events.add(new Event.Replicas("orders", 0, List.of(new Replica(101, 0, 20, 20, "d"), new Replica(102, 0, 20, 20,
        "d"))));
    events.add(read(Reader.FINAL, 0, all));
    events.add(read(Reader.FINAL, RECORDS, List.of()));
    return events;
  }

  private static Event read(Reader reader, long from, List<Seen> records) {
    return new Event.Read(reader.name(), reader, 101, "orders", 0, from, 500, 501, Outcome.OK, records, "");
  }

  @ParameterizedTest
  @EnumSource(Damage.class)
  void isNoticed(Damage damage) {
    History healthy = clean()::forEach;
    assertThat(HistoryChecker.check(healthy, Terms.USUAL).violations()).isEmpty();
    for (int seed = 0; seed < 20; seed++) {
      Verdict verdict = HistoryChecker.check(damage.to(healthy, seed), Terms.USUAL);
      assertThat(verdict.counts()).as("%s, seed %s", damage, seed).containsKey(damage.expected());
    }
  }

  @Test
  void aChangedReadIsNoticedAlthoughOnlyTheFinalReadsHaveSomeRecords() {
    List<Event> events = clean();
    events.replaceAll(event -> event instanceof Event.Read read && read.reader() != Reader.FINAL
        ? read(read.reader(), 0, read.records().subList(0, RECORDS / 2))
        : event);
    for (int seed = 0; seed < 20; seed++) {
      Verdict verdict = HistoryChecker.check(Damage.READ_ONCE_OTHERWISE.to(events::forEach, seed), Terms.USUAL);
      assertThat(verdict.counts()).as("seed %s", seed).containsKey(Violation.Rule.READS_DIFFER);
    }
  }
}
