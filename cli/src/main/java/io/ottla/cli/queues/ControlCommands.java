package io.ottla.cli.queues;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.QueueClient;
import io.ottla.cli.client.QueueClient.Kind;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;

/** The base classes of the subcommands that pause deliveries, and that list and change single records. */
final class ControlCommands {
  private ControlCommands() {
  }

  abstract static class SetPaused extends SharedCommands.Named {
    private final boolean paused;

    SetPaused(Kind kind, boolean paused) {
      super(kind);
      this.paused = paused;
    }

    @Override
    public final Integer call() {
      queues().control(address(), paused ? "pause" : "resume");
      console().print((paused ? "paused " : "resumed ") + subject());
      return ExitCode.OK;
    }
  }

  abstract static class Records extends SharedCommands.Named {
    private static final List<String> STATES = List.of("leased", "delayed", "retrying");
    private static final int RECORDS_PER_REQUEST = 1000;
    @Option(names = "--state", paramLabel = "leased|delayed|retrying",
        description = "List only the records in this state.")
    private @Nullable String state;
    @Option(names = {"-p", "--partition"}, paramLabel = "N", description = "List only this partition.")
    private @Nullable Integer partition;
    @Option(names = {"-n", "--max"}, paramLabel = "N", defaultValue = "1000",
        description = "List at most N records (default: ${DEFAULT-VALUE}).")
    private int max;
    @Option(names = "--json", description = "Print a JSON array.")
    private boolean json;

    Records(Kind kind) {
      super(kind);
    }

    @Override
    public final Integer call() {
      if (state != null && !STATES.contains(state))
        throw new CommandFailure(ExitCode.USAGE, "--state must be leased, delayed or retrying, not " + state);
      if (max < 1)
        throw new CommandFailure(ExitCode.USAGE, "--max must be at least 1");
      QueueClient queues = queues();
      ArrayNode records = Json.array();
      String cursor = "";
      do {
        JsonNode page = queues.inspect(address(),
            "records?max_records=" + Math.min(RECORDS_PER_REQUEST, max - records.size())
                + (state == null ? "" : "&state=" + state) + (partition == null ? "" : "&partition=" + partition)
                + (cursor.isEmpty() ? "" : "&cursor=" + ClusterClient.segment(cursor)));
        page.path("records").forEach(records::add);
        cursor = page.path("next_cursor").asString("");
      } while (!cursor.isEmpty() && records.size() < max);
      if (json) {
        console().print(Json.compact(records));
      } else {
        QueueReport.records(records).printTo(console());
      }
      if (!cursor.isEmpty())
        console().printErr("more records may exist; raise --max to list them");
      return ExitCode.OK;
    }
  }

  abstract static class OneRecord extends SharedCommands.Named {
    @Parameters(index = "1", paramLabel = "PARTITION")
    private int partition;
    @Parameters(index = "2", paramLabel = "OFFSET")
    private long offset;
    @Option(names = "--copy", description = "The record is a redriven copy, at this position of the dead-letter topic.")
    private boolean copy;

    OneRecord(Kind kind) {
      super(kind);
    }

    /** Sends the action, and returns how messages refer to the record. */
    final String send(String action) {
      queues().control(address(), "records/" + partition + "/" + offset + "/" + action + (copy ? "?copy=true" : ""));
      return (copy ? "the copy at offset " : "offset ") + offset + " of partition " + partition + " in " + subject();
    }
  }

  abstract static class Cancel extends OneRecord {
    Cancel(Kind kind) {
      super(kind);
    }

    @Override
    public final Integer call() {
      console().print("cancelled " + send("cancel"));
      return ExitCode.OK;
    }
  }

  abstract static class Due extends OneRecord {
    Due(Kind kind) {
      super(kind);
    }

    @Override
    public final Integer call() {
      console().print(send("due") + " is due");
      return ExitCode.OK;
    }
  }
}
