package io.ottla.cli.mirrors;

import static io.ottla.cli.mirrors.MirrorReport.text;

import io.ottla.cli.client.Mirrors;
import io.ottla.cli.client.QueueAddress;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import io.ottla.cli.terminal.Progress;
import io.ottla.cli.terminal.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

@Command(name = "verify", description = "Compare all records that both this cluster and the source hold.",
    footer = {"", "Examples:", "  ottla mirrors verify move", "  ottla mirrors verify move --topic orders --json", "",
        "The command reads every record in both clusters. It exits with code 4 if a partition differs, and otherwise "
            + "with code 8 if it could compare only some partitions, or a selected topic is not copied."})
final class VerifyCommand extends MirrorCommand {
  private static final String COMPARED = "compared_records";
  private static final String DIFFERENCE = "first_difference";
  private static final String ERROR = "error";

  @Option(names = "--topic", paramLabel = "TOPIC",
      description = "Verify only this topic; repeatable. Default: the topics in the states mirroring and failed.")
  private List<String> topics = new ArrayList<>();
  /** The reasons, by topic. */
  private Map<String, String> uncopied = Map.of();

  @Override
  public Integer call() throws InterruptedException {
    ArrayNode results = Json.array();
    Progress progress = new Progress(console());
    try {
      verifyAll(results, progress);
    } catch (CommandFailure failure) {
      if (results.isEmpty()) { // the exit code 4 is reserved for a difference
        throw failure.exitCode() == ExitCode.CONFLICT
            ? new CommandFailure(ExitCode.FAILED, failure.text(), failure.hint()) : failure;
      }
      int exitCode = report(results);
      throw new CommandFailure(exitCode == ExitCode.CONFLICT ? exitCode : failure.exitCode(),
          "the verification is incomplete: " + failure.text(), failure.hint());
    }
    return report(results);
  }

  /** Adds a result for every partition first, so that those after an interruption are reported as not compared. */
  private void verifyAll(ArrayNode results, Progress progress) throws InterruptedException {
    Mirrors mirrors = mirrors();
    List<ObjectNode> partitions = new ArrayList<>();
    for (String topic : selected(mirrors.describe(name))) {
      JsonNode described = mirrors.topic(name, topic).path("partitions");
      if (described.isEmpty()) {
        throw new CommandFailure(ExitCode.NOT_FOUND,
            "mirror " + name + " has no partitions of topic " + QueueAddress.printable(topic));
      }
      described.forEach(one -> partitions.add(Json.object().put("topic", topic)
          .put("partition", one.path("partition").asInt()).put(COMPARED, 0L).putNull(DIFFERENCE)
          .put(ERROR, "not compared")));
    }
    results.addAll(partitions);
    try {
      for (int i = 0; i < partitions.size(); i++) {
        ObjectNode result = partitions.get(i);
        String done = i + " of " + console().count(partitions.size(), "partition") + " verified; " + title(result);
        verify(mirrors, result, () -> progress.update(() -> done + ": " + result.path(COMPARED) + " records"));
      }
    } finally {
      progress.clear();
    }
  }

  private List<String> selected(JsonNode mirror) {
    List<String> selected = !topics.isEmpty() ? topics.stream().distinct().toList()
        : MirrorReport.topicsOf(mirror).stream().filter(Mirrors::isMirrorTopic)
            .map(topic -> topic.path("topic").asString()).toList();
    if (topics.isEmpty()) {
      uncopied = MirrorReport.uncopiedTopics(mirror);
    }
    if (selected.isEmpty()) {
      throw new CommandFailure(ExitCode.NOT_FOUND, "mirror " + name + " has no mirror topics to verify",
          Mirrors.command("describe", name) + " shows the state of its topics");
    }
    return selected;
  }

  /** An error ends the whole command only if the other partitions would fail in the same way. */
  private void verify(Mirrors mirrors, ObjectNode result, Runnable afterPage) throws InterruptedException {
    try {
      OptionalLong offset = OptionalLong.empty();
      do {
        offset = comparePage(mirrors, result, offset);
        afterPage.run();
      } while (offset.isPresent());
      result.putNull(ERROR);
    } catch (CommandFailure failure) {
      result.put(ERROR, failure.text());
      if (Retries.isUnavailable(failure) || failure.exitCode() == ExitCode.DENIED) {
        throw failure;
      }
    }
  }

  /** Adds a page to the result, and returns the offset of the next page, if there is one. */
  private OptionalLong comparePage(Mirrors mirrors, ObjectNode result, OptionalLong offset)
      throws InterruptedException {
    JsonNode page = Retries.read(server.timeout(),
        () -> mirrors.verification(name, result.path("topic").asString(), result.path("partition").asInt(), offset));
    if (!page.path(COMPARED).isNumber()) {
      throw new CommandFailure(ExitCode.FAILED, "the broker's response lacks " + COMPARED);
    }
    result.put(COMPARED, result.path(COMPARED).asLong() + page.path(COMPARED).asLong());
    if (page.hasNonNull(DIFFERENCE)) {
      result.set(DIFFERENCE, page.get(DIFFERENCE));
      return OptionalLong.empty();
    }
    if (!page.hasNonNull("next_offset")) {
      return OptionalLong.empty();
    }
    long next = page.path("next_offset").asLong();
    if (offset.isPresent() && next <= offset.getAsLong()) {
      throw new CommandFailure(ExitCode.FAILED, "the comparison does not advance beyond offset " + offset.getAsLong());
    }
    return OptionalLong.of(next);
  }

  private int report(ArrayNode results) {
    long records = results.valueStream().mapToLong(one -> one.path(COMPARED).asLong()).sum();
    long different = results.valueStream().filter(one -> one.hasNonNull(DIFFERENCE)).count();
    long failed = results.valueStream().filter(one -> one.hasNonNull(ERROR)).count();
    if (json) {
      ObjectNode summary = Json.object().put(COMPARED, records).put("different_partitions", different)
          .put("unverified_partitions", failed);
      uncopied.keySet().forEach(summary.putArray("uncopied_topics")::add);
      console().print(Json.compact(summary.set("partitions", results)));
    } else {
      Table table = new Table("TOPIC", "PARTITION", "COMPARED", "RESULT", "FIRST DIFFERENCE");
      results.forEach(one -> table.row(text(one.path("topic")), one.path("partition"), one.path(COMPARED),
          outcome(one), text(one.path(DIFFERENCE))));
      table.printTo(console());
      results.valueStream().filter(one -> one.hasNonNull(ERROR))
          .forEach(one -> console().printErr("error: " + title(one) + ": " + text(one.path(ERROR))));
      uncopied.values().forEach(reason -> console().printErr("error: " + reason));
      console().printErr("compared " + console().count(records, "record") + " in "
          + console().count(results.size(), "partition") + ": " + different + " different, " + failed + " unverified"
          + (uncopied.isEmpty() ? "" : "; " + console().count(uncopied.size(), "topic") + " not copied"));
    }
    if (different > 0) {
      return ExitCode.CONFLICT;
    }
    if (failed == 0 && uncopied.isEmpty()) {
      return ExitCode.OK;
    }
    return failed < results.size() ? ExitCode.PARTLY_DONE : ExitCode.FAILED;
  }

  private static String outcome(JsonNode result) {
    if (result.hasNonNull(DIFFERENCE)) {
      return "different";
    }
    return result.hasNonNull(ERROR) ? "unverified" : "equal";
  }

  private static String title(JsonNode result) {
    return text(result.path("topic")) + ":" + result.path("partition");
  }
}
