package io.ottla.cli.schemas;

import io.ottla.cli.client.Registry;
import io.ottla.cli.command.ClientCommand;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import java.time.Duration;
import picocli.CommandLine.Option;
import tools.jackson.databind.JsonNode;

/** A command that sends a few requests to the cluster's schema registry. */
abstract class RegistryCommand extends ClientCommand {
  @Option(names = "--json", description = "Print the result as JSON.")
  protected boolean json;

  final Registry registry() {
    return new Registry(client(), Duration.ZERO);
  }

  final void print(JsonNode result, String text) {
    console().print(json ? Json.compact(result) : text);
  }

  /** Validates the value of {@code --version}, and returns its path below a subject. */
  static String versionPath(String version) {
    if (!version.matches("latest|[1-9][0-9]{0,9}")) {
      throw new CommandFailure(ExitCode.USAGE, "--version must be a positive number or latest, not " + version);
    }
    return "/versions/" + version;
  }
}
