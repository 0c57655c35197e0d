package io.ottla.cluster.history;

import io.ottla.cluster.history.Violation.Rule;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Checks that the records of a key are in one partition, in the order of sending. Each key has one producer. */
final class KeyOrder {
  private final Map<Key, TopicPartition> places = new HashMap<>();

  private record Key(String topic, String name) {}

  private record Stored(Sent origin, Event.Seen record) {}

  /** Looks at one partition's records, in the order of their offsets. */
  void check(TopicPartition where, List<Event.@Nullable Seen> records, Function<String, @Nullable Sent> origins,
      Findings findings) {
    Map<String, Stored> furthest = new HashMap<>();
    for (Event.Seen seen : records) {
      Sent origin = seen == null ? null : origins.apply(seen.value());
      if (seen == null || origin == null) {
        continue;
      }
      TopicPartition first = places.putIfAbsent(new Key(where.topic(), seen.key()), where);
      if (first != null && !first.equals(where)) {
        findings.report(Rule.KEY_PLACEMENT, "key " + seen.key() + " is in " + first + " and " + where);
      }
      Stored before = furthest.get(seen.key());
      if (before != null && Sent.SEND_ORDER.compare(before.origin(), origin) > 0
          && origin.acknowledgedAt(where.partition(), seen.offset())) {
        findings.report(Rule.KEY_ORDER, where + ": " + seen + " stands behind " + before.record() + " of its key, which"
            + " was sent later");
      }
      if (before == null || Sent.SEND_ORDER.compare(before.origin(), origin) < 0) {
        furthest.put(seen.key(), new Stored(origin, seen));
      }
    }
  }
}
