package io.ottla.cli.mirrors;

import static io.ottla.cli.mirrors.MirrorReport.text;

import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.Console;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Shell;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/** Formats the obstacles to a switch, and what it leaves behind. */
final class SwitchReport {
  private final Console console;
  private final JsonNode report;

  /** @param report the body of a rejection, or the field {@code report} of a response */
  SwitchReport(Console console, JsonNode report) {
    this.console = console;
    this.report = report;
  }

  List<String> lines() {
    int unlisted = report.path("unlisted").asInt();
    return Stream.of(lines("left behind", "left_behind"), lines("obstacle", "obstacles"),
        unlisted > 0 ? Stream.of("and " + unlisted + " more") : Stream.<String>empty()).flatMap(lines -> lines)
        .toList();
  }

  private Stream<String> lines(String label, String field) {
    return report.path(field).valueStream().map(entry -> label + " [" + id(entry) + "] " + text(entry.path("message")));
  }

  /** Returns the failure of a command whose report has obstacles. */
  CommandFailure failure(String action) {
    JsonNode obstacles = report.path("obstacles");
    return new CommandFailure(ExitCode.CONFLICT,
        "cannot " + action + " because of " + console.count(obstacles.size(), "obstacle") + "; no topic was changed",
        obstacles.valueStream().filter(entry -> entry.path("acceptable").asBoolean()).findFirst()
            .map(entry -> "remove each obstacle, or accept its loss by name, as in --accept " + Shell.quoted(id(entry)))
            .orElse(""));
  }

  static String id(JsonNode entry) {
    return text(entry.path("kind")) + ":" + text(entry.path("name"));
  }
}
