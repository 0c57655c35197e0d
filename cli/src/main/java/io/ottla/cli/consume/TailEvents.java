package io.ottla.cli.consume;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import tools.jackson.databind.JsonNode;

/**
 * An idempotent receiver for the events of a live tail. It keeps the last event id, at which the next connection
 * resumes. In a topic with many partitions only some events have an id, so the broker repeats the events after that id.
 * The receiver recognizes repeated events by their offsets and drops them. Not thread-safe.
 */
final class TailEvents {
  private final Consumer<JsonNode> records;
  private final Consumer<String> notices;
  /** For each partition, the first offset that has been neither delivered nor reported as deleted. */
  private final Map<Integer, Long> nextOffsets = new HashMap<>();
  private String lastId;

  /** @param startId the id at which the first connection starts, or an empty string for the start in the URL */
  TailEvents(String startId, Consumer<JsonNode> records, Consumer<String> notices) {
    this.lastId = startId;
    this.records = records;
    this.notices = notices;
  }

  /** Returns the id at which to resume, or an empty string if there is none yet. */
  String lastId() {
    return lastId;
  }

  /** Processes a record or a control event. Of an unknown event, only the id is used. */
  void accept(JsonNode event) {
    int partition = event.path("partition").asInt();
    long next = nextOffsets.getOrDefault(partition, 0L);
    if (event.path("event").asString().equals("gap")) {
      long from = Math.max(next, event.path("from").asLong());
      long to = event.path("to").asLong();
      if (from < to) {
        notices.accept("partition " + partition + ": offsets " + from + " to " + (to - 1)
            + " have been deleted; continuing at " + to);
        nextOffsets.put(partition, to);
      }
    } else if (event.path("event").asString().equals("skipped")) {
      notices.accept("partition " + partition + ": skipped " + event.path("count").asInt() + " of the records from "
          + "offset " + event.path("offset").asLong() + ": " + event.path("message").asString());
    } else if (!event.has("event") && event.path("offset").asLong(-1) >= next) {
      records.accept(event);
      nextOffsets.put(partition, event.path("offset").asLong() + 1);
    }
    lastId = event.path("id").asString(lastId);
  }
}
