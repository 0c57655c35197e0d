package io.ottla.cluster.history;

import io.ottla.cluster.history.Violation.Rule;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Records of one key: all in one partition, in the order of their sending. One process writes a key, and waits for each
 * answer.
 */
final class KeyOrder {
  private final Map<Key, TopicPartition> places = new HashMap<>();

  private record Key(String topic, String name) {}

  /** A record, and its number among all that were sent. */
  private record Numbered(long number, Event.Seen record) {}

  /** Looks at one partition's records, in the order of their offsets. */
  void check(TopicPartition where, List<Event.@Nullable Seen> records, Function<String, @Nullable Sent> origins,
      Findings findings) {
    Map<String, Numbered> furthest = new HashMap<>();
    for (Event.Seen seen : records) {
      Sent origin = seen == null ? null : origins.apply(seen.value());
      if (seen == null || origin == null) {
        continue;
      }
      TopicPartition first = places.putIfAbsent(new Key(where.topic(), seen.key()), where);
      if (first != null && !first.equals(where)) {
        findings.report(Rule.KEY_PLACEMENT, "key " + seen.key() + " is in " + first + " and " + where);
      }
      Numbered before = furthest.get(seen.key());
      if (before != null && before.number() > origin.number
          && origin.acknowledgedAt(where.partition(), seen.offset())) {
        findings.report(Rule.KEY_ORDER, where + ": " + seen + " stands behind " + before.record() + " of its key, which"
            + " was sent later");
      }
      if (before == null || before.number() < origin.number) {
        furthest.put(seen.key(), new Numbered(origin.number, seen));
      }
    }
  }
}
