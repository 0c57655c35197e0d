package io.ottla.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import io.ottla.cli.terminal.Table;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code ottla keys} and what is below it. */
@Command(name = "keys", description = "API keys, which programs log in with in place of a user's password.",
    synopsisSubcommandLabel = "COMMAND", footer = {
        "", "Examples:", "  ottla keys create alice --description import --days 90", "  ottla keys list", "",
        "Use one as `--user ID --password-file FILE`, or as the header `Authorization: Bearer ID.SECRET`."})
final class KeysCommand implements Runnable {
  private final Context context;
  @Spec
  private @Nullable CommandSpec command;

  KeysCommand(Context context) {
    this.context = context;
  }

  @Override
  public void run() {
    if (command != null) {
      throw new ParameterException(command.commandLine(), "which of list, create, delete?");
    }
  }

  @Command(name = "list", description = "List API keys, without their secrets.", footer = {"", "Examples:",
      "  ottla keys list", "  ottla keys list --json | jq -r .[].key"})
  int list(@Mixin ServerOptions server,
      @Option(names = "--json", description = "Print a JSON array.") boolean json) {
    JsonNode keys = server.security(context).list("/api-keys");
    if (json) {
      ArrayNode array = Json.mapper().createArrayNode();
      keys.forEach(key -> array.add(described(key)));
      context.console().print(Json.compact(array));
      return ExitCode.OK;
    }
    Table table = new Table("KEY", "USER", "CREATED", "EXPIRES", "DESCRIPTION");
    keys.forEach(key -> table.row(key.path("key_id").asText(), key.path("user_name").asText(),
        key.path("created_at").asText(), key.path("expires_at").asText("never"), key.path("description").asText()));
    table.printTo(context.console());
    return ExitCode.OK;
  }

  @Command(name = "create",
      description = "Create an API key that may do what a user may. Its secret is shown this once.", footer = {
          "", "Examples:", "  ottla keys create alice --description import --days 90",
          "  ottla keys create alice --json | jq -r .secret"})
  int create(@Mixin ServerOptions server, @Parameters(paramLabel = "USER") String user,
      @Option(names = "--description", paramLabel = "TEXT", defaultValue = "",
          description = "What it is for.") String description,
      @Option(names = "--days", description = "After how many days it ends. Default: never.") @Nullable Integer days,
      @Option(names = "--json", description = "Print the key as JSON.") boolean json) {
    ObjectNode body = Json.object().put("user_name", user).put("description", description);
    if (days != null) {
      body.put("lifetime_ms", Duration.ofDays(days).toMillis());
    }
    JsonNode key = server.security(context).change("POST", "/api-keys", body).json();
    if (json) {
      context.console().print(Json.compact(described(key).put("secret", key.path("secret").asText())));
    } else {
      new Table("KEY", "SECRET").row(key.path("key_id").asText(), key.path("secret").asText())
          .printTo(context.console());
      context.console().say("Keep the secret: it is not shown again.");
    }
    return ExitCode.OK;
  }

  private static ObjectNode described(JsonNode key) {
    return Json.object().put("key", key.path("key_id").asText()).put("user", key.path("user_name").asText())
        .put("description", key.path("description").asText()).put("created", key.path("created_at").asText())
        .put("expires", key.path("expires_at").asText(null));
  }

  @Command(name = "delete", description = "Delete an API key: it is of no use any more.", footer = {"", "Examples:",
      "  ottla keys list", "  ottla keys delete 5f1d9a20c4e83b77"})
  int delete(@Mixin ServerOptions server, @Parameters(paramLabel = "KEY") String key) {
    server.security(context).change("DELETE", "/api-keys/" + ClusterClient.segment(key), "");
    context.console().print("deleted " + key);
    return ExitCode.OK;
  }
}
