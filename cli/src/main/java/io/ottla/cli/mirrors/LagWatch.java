package io.ottla.cli.mirrors;

import static io.ottla.cli.mirrors.MirrorReport.inState;
import static io.ottla.cli.mirrors.MirrorReport.text;

import io.ottla.cli.client.Mirrors;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Progress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Polls a mirror and shows its progress until it has caught up. Not thread-safe. */
final class LagWatch {
  private static final long MAX_READING_AGE_MS = 5_000;

  private final Console console;
  private final Mirrors mirrors;
  private final String name;
  private final @Nullable String topic;
  private final Progress progress;
  private final CatchUp catchUp = new CatchUp();
  /** The first offsets at which the watch has seen an open transaction, by topic and partition. */
  private final Map<String, Long> firstTransactions = new HashMap<>();
  private final Map<String, JsonNode> reportedWarnings = new HashMap<>();
  private Set<String> measured = Set.of();
  private String reportedError = "";

  /** @param topic the only topic to wait for, or null for all topics */
  LagWatch(Console console, Mirrors mirrors, String name, @Nullable String topic) {
    this.console = console;
    this.mirrors = mirrors;
    this.name = name;
    this.topic = topic;
    this.progress = new Progress(console);
  }

  /** Returns the first description that has caught up. Fails if the mirror cannot catch up without the operator. */
  JsonNode await(Duration interval, Duration retryFor) throws InterruptedException {
    try {
      for (JsonNode mirror = mirrors.describe(name);; mirror = Retries.read(retryFor, () -> mirrors.describe(name))) {
        List<JsonNode> watched = MirrorReport.topicsOf(mirror).stream()
            .filter(one -> topic == null || one.path("topic").asString().equals(topic)).toList();
        requireProgress(mirror, watched);
        List<JsonNode> mirroring = inState(watched, Mirrors.MIRRORING);
        List<JsonNode> behind = mirroring.stream().filter(one -> !hasCaughtUp(one)).toList();
        if (watched.isEmpty() && !mirror.hasNonNull("error")) {
          requireCopies(mirror);
        }
        if (!watched.isEmpty() && behind.isEmpty()
            && (topic != null || mirroring.isEmpty() || !mirror.hasNonNull("error"))) {
          requireCopies(mirror);
          return mirror;
        }
        reportError(mirror);
        behind.forEach(this::reportWarnings);
        String line = watched.isEmpty() ? "waiting for the mirror to find a selected topic" : line(mirroring, behind);
        progress.update(() -> line);
        Thread.sleep(interval);
      }
    } finally {
      progress.clear();
    }
  }

  /** A partition in which some transaction is always open never has the lag 0. */
  private boolean hasCaughtUp(JsonNode described) {
    boolean advances = true;
    for (JsonNode open : described.path("open_transactions")) {
      long offset = open.path("offset").asLong();
      advances &= offset > firstTransactions
          .computeIfAbsent(described.path("topic").asString() + ":" + open.path("partition"), _ -> offset);
    }
    if (!described.path("open_transactions").isEmpty()) {
      return advances && described.path("stable_lag").asLong(1) <= 0;
    }
    // During an outage, the lag stays 0 because it refers to the last reading of the source.
    return described.path("lag").asLong(1) <= 0 && described.path("lag_ms").asLong() <= MAX_READING_AGE_MS;
  }

  private void requireProgress(JsonNode mirror, List<JsonNode> watched) {
    if (watched.isEmpty() && topic != null && !PatternOptions.selects(mirror, topic)) {
      throw new CommandFailure(ExitCode.NOT_FOUND, "mirror " + name + " does not select topic " + topic);
    }
    if (watched.isEmpty() && mirror.path("topics").isEmpty()) {
      throw stuck("selects no topics", Mirrors.command("alter", name) + " with --topic selects topics");
    }
    List<JsonNode> failed = inState(watched, Mirrors.FAILED);
    if (!failed.isEmpty()) {
      throw stuck("has failed topics: " + failed.stream()
          .map(one -> text(one.path("topic")) + " (" + text(one.path("reason")) + ")")
          .collect(Collectors.joining(", ")), "fail them over, or delete them to start a new copy");
    }
    if (!watched.isEmpty() && inState(watched, Mirrors.CONFLICT).size() == watched.size()) {
      throw stuck("does not copy " + (topic == null ? "any topic" : "topic " + topic)
          + ", because this cluster already has a topic of the same name", "delete the local topic, or attach it");
    }
    boolean switched = !watched.isEmpty() && inState(watched, Mirrors.MIRRORING).isEmpty();
    if (Mirrors.hasState(mirror, "paused") && !switched) {
      throw stuck("is paused", Mirrors.command("resume", name) + " resumes it");
    }
  }

  /** The other topics have caught up by then, so that one missing topic does not hide their progress. */
  private void requireCopies(JsonNode mirror) {
    Map<String, String> uncopied = MirrorReport.uncopiedTopics(mirror);
    uncopied.keySet().removeIf(one -> topic != null && !one.equals(topic));
    if (!uncopied.isEmpty()) {
      progress.clear();
      uncopied.values().forEach(reason -> console.printErr("error: " + reason));
      throw stuck("does not copy " + console.count(uncopied.size(), "topic"),
          Mirrors.command("alter", name) + " changes the selection");
    }
  }

  private CommandFailure stuck(String reason, String hint) {
    return new CommandFailure(ExitCode.CONFLICT, "mirror " + name + " " + reason, hint);
  }

  private void reportError(JsonNode mirror) {
    String error = mirror.hasNonNull("error") ? text(mirror.path("error")) : "";
    if (!error.isEmpty() && !error.equals(reportedError)) {
      progress.clear();
      console.printErr("warning: mirror " + name + ": " + error);
    }
    reportedError = error;
  }

  private void reportWarnings(JsonNode described) {
    JsonNode warnings = described.path("warnings");
    if (!warnings.isEmpty() && !warnings.equals(reportedWarnings.put(described.path("topic").asString(), warnings))) {
      progress.clear();
      warnings.forEach(one -> console.printErr("warning: topic " + text(described.path("topic")) + ": " + text(one)));
    }
  }

  private String line(List<JsonNode> mirroring, List<JsonNode> behind) {
    OptionalLong lag = MirrorReport.lag(mirroring);
    Set<String> names = mirroring.stream().map(one -> one.path("topic").asString()).collect(Collectors.toSet());
    if (!names.equals(measured)) {
      catchUp.reset();
      measured = names;
    }
    return (mirroring.size() - behind.size()) + " of " + console.count(mirroring.size(), "topic") + " caught up; "
        + (lag.isPresent() ? catchUp.add(Progress.nowMs(), lag.getAsLong()) : "the lag is unknown");
  }
}
