package io.ottla.broker.mirror.core;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The outcome of a switch or of its dry run. It is sent between brokers as JSON, so its names must not change.
 *
 * @param topics the topics that are switched if there is no obstacle
 * @param leftBehind the accepted obstacles, and the entries that are only listed
 * @param unlisted the number of entries that exceed the limits of the two lists
 */
public record SwitchReport(List<String> topics, List<Obstacle> obstacles, List<Obstacle> leftBehind, int unlisted) {
  public static final int MAX_ENTRIES = 1_000;
  private static final int MAX_IN_MESSAGE = 10;

  /** Sorts the entries of a promotion by whether they block it. */
  public static SwitchReport of(List<String> topics, Collection<Obstacle> found, Acceptance acceptance) {
    Map<Boolean, List<Obstacle>> blocking = found.stream().collect(Collectors.partitioningBy(acceptance::blocks));
    return bounded(topics, blocking.getOrDefault(true, List.of()), blocking.getOrDefault(false, List.of()));
  }

  /** Returns the report of a switch that nothing blocks. */
  public static SwitchReport leaving(List<String> topics, List<Obstacle> leftBehind) {
    return bounded(topics, List.of(), leftBehind);
  }

  private static SwitchReport bounded(List<String> topics, List<Obstacle> obstacles, List<Obstacle> leftBehind) {
    return new SwitchReport(topics, obstacles.stream().limit(MAX_ENTRIES).toList(),
        leftBehind.stream().limit(MAX_ENTRIES).toList(),
        Math.max(0, obstacles.size() - MAX_ENTRIES) + Math.max(0, leftBehind.size() - MAX_ENTRIES));
  }

  /** Returns this report, or throws MIRROR_CONFLICT with its entries if it has an obstacle. */
  public SwitchReport requireNoObstacle() {
    if (obstacles.isEmpty()) {
      return this;
    }
    String listed = obstacles.stream().limit(MAX_IN_MESSAGE).map(Obstacle::message).collect(Collectors.joining(" "));
    int more = obstacles.size() - MAX_IN_MESSAGE;
    throw new OttlaException(ErrorCode.MIRROR_CONFLICT,
        "No topic was changed. " + listed + (more > 0 ? " There are " + more + " more obstacles." : ""),
        Map.of("obstacles", fieldsOf(obstacles), "left_behind", fieldsOf(leftBehind), "unlisted", unlisted));
  }

  private static List<Map<String, Object>> fieldsOf(List<Obstacle> entries) {
    return entries.stream().map(entry -> {
      Map<String, Object> fields = new LinkedHashMap<>();
      fields.put("kind", entry.kind().label());
      fields.put("name", entry.name());
      fields.put("message", entry.message());
      fields.put("acceptable", entry.acceptable());
      return fields;
    }).toList();
  }
}
