package io.ottla.broker.http.console;

import io.ottla.broker.http.api.PathParameters;
import io.ottla.broker.http.api.QueryParameters;
import io.ottla.broker.http.api.records.read.RecordsController;
import io.ottla.broker.http.api.records.read.TopicCursor;
import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.records.search.BackwardScan;
import io.ottla.broker.records.search.ForwardScan;
import io.ottla.broker.records.search.SearchCursor;
import io.ottla.broker.records.search.SearchQuery;
import io.ottla.broker.records.search.SearchScan;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.TopicImage;
import io.ottla.formats.Timestamps;
import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Translates a search's query parameters into the offsets to scan. */
final class SearchStart {
  private SearchStart() {
  }

  static SearchScan scan(HttpServletRequest request, TopicImage topic, SearchQuery query) {
    return switch (Objects.requireNonNullElse(QueryParameters.text(request, "order"), "offset")) {
      case "offset" -> new ForwardScan(of(request, topic), query);
      case "newest" -> new BackwardScan(of(request, topic), query);
      default -> throw ErrorCode.INVALID_QUERY_PARAMETER.exception("Query parameter 'order' must be offset or newest.");
    };
  }

  static OffsetSpec.@Nullable AtTime endTime(HttpServletRequest request) {
    String time = QueryParameters.text(request, "end_timestamp");
    try {
      return time == null ? null : new OffsetSpec.AtTime(Timestamps.parse(time));
    } catch (IllegalArgumentException e) {
      throw ErrorCode.INVALID_QUERY_PARAMETER.exception("Query parameter 'end_timestamp': " + e.getMessage() + ".");
    }
  }

  /**
   * A {@code cursor} overrides {@code offset} and {@code timestamp}, so that a client can append it to its first URL.
   */
  private static SearchCursor of(HttpServletRequest request, TopicImage topic) {
    requireId(topic, QueryParameters.uuid(request, "topic_id"));
    String cursor = Objects.requireNonNullElse(QueryParameters.text(request, "cursor"), "");
    SortedMap<Integer, SearchCursor.Range> ranges = new TreeMap<>();
    if (cursor.isEmpty()) {
      addAll(ranges, topic, start(request));
    } else if (cursor.contains("@")) {
      TopicCursor read = TopicCursor.parse(cursor);
      requireId(topic, read.topicId());
      addAll(ranges, topic, OffsetSpec.earliest());
      read.positions().forEach(
          at -> ranges.put(at.partition(), new SearchCursor.Range(at.partition(), at.from(), SearchCursor.UNKNOWN)));
    } else {
      SearchCursor search = SearchCursor.parse(cursor);
      requireId(topic, search.topicId());
      search.ranges().forEach(range -> ranges.put(range.partition(), range));
    }
    ranges.keySet().forEach(partition -> requirePartition(topic, partition));
    String partitions = QueryParameters.text(request, "partition");
    if (partitions != null && !partitions.isEmpty()) {
      ranges.keySet()
          .retainAll(Stream.of(partitions.split(",", -1))
              .map(number -> requirePartition(topic, PathParameters.partition(number)))
              .collect(Collectors.toSet()));
    }
    return new SearchCursor(topic.id(), List.copyOf(ranges.values()));
  }

  private static void addAll(Map<Integer, SearchCursor.Range> ranges, TopicImage topic, OffsetSpec start) {
    for (int partition = 0; partition < topic.partitions().size(); partition++) {
      ranges.put(partition, new SearchCursor.Range(partition, start, SearchCursor.UNKNOWN));
    }
  }

  private static OffsetSpec start(HttpServletRequest request) {
    String offset = QueryParameters.text(request, "offset");
    String timestamp = QueryParameters.text(request, "timestamp");
    if (timestamp == null) {
      return offset == null ? OffsetSpec.earliest() : RecordsController.offset(offset);
    }
    if (offset != null) {
      throw ErrorCode.INVALID_QUERY_PARAMETER
          .exception("Query parameters 'offset' and 'timestamp' are mutually exclusive.");
    }
    return new OffsetSpec.AtTime(QueryParameters.timestamp(timestamp));
  }

  private static int requirePartition(TopicImage topic, int partition) {
    if (partition < 0 || partition >= topic.partitions().size()) {
      throw PathParameters.unknownPartition(Integer.toString(partition));
    }
    return partition;
  }

  private static void requireId(TopicImage topic, @Nullable UUID wanted) {
    if (wanted != null && !wanted.equals(topic.id())) {
      throw ErrorCode.UNKNOWN_TOPIC_ID.exception("Topic " + topic.name() + " with id " + wanted
          + " was deleted. The new topic of that name has different offsets; start a new search.");
    }
  }
}
