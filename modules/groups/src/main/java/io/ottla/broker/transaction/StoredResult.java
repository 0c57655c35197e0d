package io.ottla.broker.transaction;

import io.ottla.broker.group.core.TopicPartition;
import io.ottla.broker.records.produce.GuardedRouting;
import io.ottla.broker.records.produce.RecordResults;
import io.ottla.common.record.TimestampRules;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.stream.Collectors;

/**
 * The run-length encoding of an atomic write's result, which the coordinator stores for retries. A retry has the same
 * records, so the partition counts of their topics are enough to route them again. The format is stored and must not
 * change: {@code version;count,count,…;skip:offset,skip:offset,…}, with numbers in base 36. There is one count per
 * topic, in the order of the topics' first records. There is one offset for each record that does not directly follow
 * the request's previous record in its partition, with the number of records since the last such entry.
 *
 * <p>An encoded key contains its schema's id. If any key has a schema, {@code ;id,id,…} follows, with one id or 0 per
 * topic.
 */
final class StoredResult {
  private static final String VERSION = "1";
  private static final int RADIX = 36;

  private StoredResult() {
  }

  /** @param counts the partition count of each topic, in the order of the topics' first records */
  static String encode(List<String> topics, List<Integer> counts, RecordResults results) {
    StringJoiner runs = new StringJoiner(",");
    Map<TopicPartition, Long> last = new HashMap<>();
    int runStart = 0;
    for (int i = 0; i < topics.size(); i++) {
      Long previous = last.put(new TopicPartition(topics.get(i), results.partition(i)), results.offset(i));
      if (previous == null || previous + 1 != results.offset(i)) {
        runs.add(Integer.toString(i - runStart, RADIX) + ":" + Long.toString(results.offset(i), RADIX));
        runStart = i;
      }
    }
    return VERSION + ";" + counts.stream().map(count -> Integer.toString(count, RADIX)).collect(Collectors.joining(","))
        + ";" + runs;
  }

  /** Appends the schema id of each topic's keys, in the order of the topics' first records. */
  static String withKeySchemas(String stored, List<Integer> ids) {
    return ids.stream().allMatch(id -> id == 0) ? stored
        : stored + ";" + ids.stream().map(id -> Integer.toString(id, RADIX)).collect(Collectors.joining(","));
  }

  /** Returns the schema id of each topic's keys by the topic's name, or an empty map if no key has a schema. */
  static Map<String, Integer> keySchemas(String stored, List<String> distinctTopics) {
    String[] parts = stored.split(";", -1);
    Map<String, Integer> ids = new HashMap<>();
    if (parts.length > 3) {
      Iterator<Long> numbers = numbers(parts[3]);
      distinctTopics.forEach(topic -> ids.put(topic, numbers.next().intValue()));
    }
    return ids;
  }

  /** Returns the partitions and offsets of the records. Their timestamps are not stored. */
  static RecordResults decode(String stored, List<String> topics, GuardedRouting routing) {
    String[] parts = stored.split(";", -1);
    if (!parts[0].equals(VERSION)) {
      throw new IllegalStateException("the result of an atomic write has the unknown version " + parts[0]);
    }
    Iterator<Long> counts = numbers(parts[1]);
    Map<Integer, Long> runs = new HashMap<>();
    int runStart = 0;
    for (Iterator<Long> numbers = numbers(parts[2]); numbers.hasNext();) {
      runStart += numbers.next().intValue();
      runs.put(runStart, numbers.next());
    }
    RecordResults results = new RecordResults(topics.size());
    Map<String, Integer> countOfTopic = new HashMap<>();
    Map<TopicPartition, Long> last = new HashMap<>();
    for (int i = 0; i < topics.size(); i++) {
      int count = countOfTopic.computeIfAbsent(topics.get(i), _ -> counts.next().intValue());
      TopicPartition partition = new TopicPartition(topics.get(i), routing.partition(i, count, count));
      Long start = runs.get(i);
      long offset = start != null ? start : Objects.requireNonNull(last.get(partition)) + 1;
      last.put(partition, offset);
      results.written(i, partition.partition(), offset, TimestampRules.NONE);
    }
    return results;
  }

  private static Iterator<Long> numbers(String text) {
    return Arrays.stream(text.split("[,:]")).filter(number -> !number.isEmpty())
        .map(number -> Long.parseLong(number, RADIX)).iterator();
  }
}
