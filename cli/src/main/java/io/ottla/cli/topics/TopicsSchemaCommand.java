package io.ottla.cli.topics;

import io.ottla.cli.client.Schemas;
import io.ottla.cli.command.ClientCommand;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import io.ottla.cli.terminal.TextFile;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.util.RawValue;

@Command(name = "schema", description = "Print, set or delete the JSON Schema that a topic's values must match.",
    footer = {"", "Examples:", "  ottla topics schema orders --set order.schema.json", "  ottla topics schema orders",
        "  ottla topics schema orders --delete"})
final class TopicsSchemaCommand extends ClientCommand {
  /** More than the broker's limit of 64 KiB takes in any encoding. */
  private static final int MAX_FILE_BYTES = 1024 * 1024;

  @Parameters(paramLabel = "TOPIC")
  private String topic = "";
  @Option(names = "--set", paramLabel = "FILE", description = "Set the schema from a file, or - for standard input.")
  private @Nullable Path file;
  @Option(names = "--force", description = "With --set, accept a schema that has misspelled keywords or no effect.")
  private boolean force;
  @Option(names = "--delete", description = "Delete the schema, so that the topic accepts any value.")
  private boolean delete;
  @Option(names = "--json", description = "Print the result as JSON, with the topic and the schema's version.")
  private boolean json;

  @Override
  public Integer call() {
    if (file != null && delete) {
      throw new CommandFailure(ExitCode.USAGE, "--set cannot be combined with --delete");
    }
    ObjectNode result = Json.object().put("topic", topic);
    if (file != null) {
      String document = TextFile.read(console(), file, MAX_FILE_BYTES, "a schema may have 64 KiB");
      int version = new Schemas(client()).set(topic, document, force);
      print(result.put("version", version), "the schema of " + topic + " is at version " + version);
    } else if (delete) {
      new Schemas(client()).delete(topic);
      print(result.put("deleted", true), "deleted the schema of " + topic);
    } else {
      Schemas.Schema schema = new Schemas(client()).get(topic)
          .orElseThrow(() -> new CommandFailure(ExitCode.NOT_FOUND, "topic " + topic + " has no schema",
              "set one with `ottla topics schema " + topic + " --set FILE`"));
      // JSON has line breaks only between its tokens.
      String oneLine = String.join("", schema.document().lines().map(String::strip).toList());
      print(result.put("version", schema.version()).putRawValue("schema", new RawValue(oneLine)), schema.document());
    }
    return ExitCode.OK;
  }

  private void print(ObjectNode result, String text) {
    console().print(json ? Json.compact(result) : text);
  }
}
