package io.ottla.common.wire.replica;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The response to {@code GET /replica/v1/traffic?end=&topic=}: one broker's traffic in each step of the hour before the
 * time {@code end}, for all topics or for the topic with the given id.
 *
 * @param steps the oldest step first; a step is null if the broker did not record it
 * @param recent the counts of the last few complete seconds, or null if the broker did not record them
 */
public record TrafficReport(List<@Nullable Step> steps, @Nullable Step recent) {
  public static final String PATH = "/replica/v1/traffic";

  /** @param latencies the number of produce batches in each non-empty bucket of the latency histogram */
  public record Step(long recordsIn, long bytesIn, long bytesOut, Map<Integer, Long> latencies) {}
}
