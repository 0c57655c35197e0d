package io.ottla.cli.mirrors;

import io.ottla.cli.client.Mirrors;
import io.ottla.cli.command.ClientCommand;
import io.ottla.cli.terminal.Json;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;

/** The base class of the commands that name one mirror. */
abstract class MirrorCommand extends ClientCommand {
  @Parameters(paramLabel = "MIRROR")
  protected String name = "";
  @Option(names = "--json", description = "Print the result as JSON.")
  protected boolean json;

  final Mirrors mirrors() {
    return new Mirrors(client());
  }

  final void print(JsonNode result, String text) {
    console().print(json ? Json.compact(result) : text);
  }
}
