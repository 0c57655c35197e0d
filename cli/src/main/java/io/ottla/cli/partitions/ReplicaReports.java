package io.ottla.cli.partitions;

import java.net.URI;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import tools.jackson.databind.JsonNode;

/** Collects and compares the brokers' reports on one topic's replicas. Not thread-safe. */
final class ReplicaReports {
  private final String topic;
  private final boolean digests;
  private final SortedMap<Integer, List<Replica>> partitions = new TreeMap<>();
  private final List<String> problems = new ArrayList<>();
  private boolean anyResponse;

  record Replica(int broker, String role, int leaderEpoch, long logStart, long highWatermark, long durable, long logEnd,
      String digest, long digestStart) {}

  /** The result of comparing the replicas of a partition. */
  enum Agreement {
    /** The offsets are equal and, with --digests, so are the contents. */
    EQUAL,
    /** The offsets differ, as is normal under load, so the contents cannot be compared. */
    APART,
    /** The replicas contain different bytes for the same offset range. */
    DIFFERENT
  }

  ReplicaReports(String topic, boolean digests) {
    this.topic = topic;
    this.digests = digests;
  }

  void add(JsonNode report) {
    anyResponse = true;
    for (JsonNode one : report.path("replicas")) {
      if (one.path("topic").asString().equals(topic)) {
        partitions.computeIfAbsent(one.path("partition").asInt(), _ -> new ArrayList<>())
            .add(new Replica(report.path("brokerId").asInt(), one.path("role").asString(),
                one.path("leaderEpoch").asInt(), one.path("logStartOffset").asLong(),
                one.path("highWatermark").asLong(), one.path("durableOffset").asLong(),
                one.path("logEndOffset").asLong(), one.path("digest").asString(""),
                one.path("digestStartOffset").asLong(one.path("logStartOffset").asLong())));
      }
    }
  }

  void addProblem(URI broker, String reason) {
    problems.add(broker.getAuthority() + ": " + reason);
  }

  boolean anyResponse() {
    return anyResponse;
  }

  List<String> problems() {
    return Collections.unmodifiableList(problems);
  }

  SortedMap<Integer, List<Replica>> partitions() {
    return Collections.unmodifiableSortedMap(partitions);
  }

  /** Compares a partition's replicas. They diverge if two with the same offset range have different digests. */
  Agreement agreement(int partition) {
    List<Replica> replicas = partitions.getOrDefault(partition, List.of());
    if (digests && distinct(replicas, one -> List.of(one.digestStart(), one.highWatermark(), one.digest())) > distinct(
        replicas, one -> List.of(one.digestStart(), one.highWatermark()))) {
      return Agreement.DIFFERENT;
    }
    return distinct(replicas, one -> List.of(one.logStart(), one.digestStart(), one.highWatermark(), one.logEnd())) > 1
        ? Agreement.APART
        : Agreement.EQUAL;
  }

  private static long distinct(List<Replica> replicas, Function<Replica, Object> by) {
    return replicas.stream().map(by).distinct().count();
  }

  int count(Agreement wanted) {
    return (int) partitions.keySet().stream().filter(partition -> agreement(partition) == wanted).count();
  }
}
