package io.ottla.cli.access;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.command.CommandGroup;
import io.ottla.cli.command.ServerOptions;
import io.ottla.cli.terminal.Json;
import io.ottla.cli.terminal.Table;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

@Command(name = "keys", description = "Manage API keys, which programs use instead of a user's password.",
    footer = {"", "Examples:", "  ottla keys create alice --description import --days 90", "  ottla keys list", "",
        "To use a key, pass `--user ID --password-file FILE` or send the header `Authorization: Bearer ID.SECRET`."})
public final class KeysCommand extends CommandGroup {
  @Command(name = "list", description = "List API keys, without their secrets.",
      footer = {"", "Examples:", "  ottla keys list", "  ottla keys list --json | jq -r .[].key"})
  void list(@Mixin ServerOptions server,
      @Option(names = "--json", description = "Print a JSON array.") boolean json) {
    JsonNode keys = server.client(context()).list("/api-keys");
    if (json) {
      ArrayNode array = Json.array();
      keys.forEach(key -> array.add(described(key)));
      console().print(Json.compact(array));
      return;
    }
    Table table = new Table("KEY", "USER", "CREATED", "EXPIRES", "DESCRIPTION");
    keys.forEach(key -> table.row(key.path("key_id").asString(), key.path("user_name").asString(),
        key.path("created_at").asString(), key.path("expires_at").asString("never"),
        key.path("description").asString()));
    table.printTo(console());
  }

  @Command(name = "create",
      description = "Create an API key with a user's permissions. The secret is shown only once.",
      footer = {"", "Examples:", "  ottla keys create alice --description import --days 90",
          "  ottla keys create alice --json | jq -r .secret"})
  void create(@Mixin ServerOptions server, @Parameters(paramLabel = "USER") String user,
      @Option(names = "--description", paramLabel = "TEXT", defaultValue = "",
          description = "The purpose of the key.") String description,
      @Option(names = "--days", description = "Days until the key expires. Default: never.") @Nullable Integer days,
      @Option(names = "--json", description = "Print the key as JSON.") boolean json) {
    ObjectNode body = Json.object().put("user_name", user).put("description", description);
    if (days != null) {
      body.put("lifetime_ms", Duration.ofDays(days).toMillis());
    }
    JsonNode key = server.client(context()).change("POST", "/api-keys", body).json();
    if (json) {
      console().print(Json.compact(described(key).put("secret", key.path("secret").asString())));
    } else {
      new Table("KEY", "SECRET").row(key.path("key_id").asString(), key.path("secret").asString())
          .printTo(console());
      console().printErr("Keep the secret: it is not shown again.");
    }
  }

  private static ObjectNode described(JsonNode key) {
    return Json.object().put("key", key.path("key_id").asString()).put("user", key.path("user_name").asString())
        .put("description", key.path("description").asString()).put("created", key.path("created_at").asString())
        .put("expires", key.path("expires_at").asString(null));
  }

  @Command(name = "delete", description = "Delete an API key, which revokes it.",
      footer = {"", "Examples:", "  ottla keys list", "  ottla keys delete 5f1d9a20c4e83b77"})
  void delete(@Mixin ServerOptions server, @Parameters(paramLabel = "KEY") String key) {
    server.client(context()).change("DELETE", "/api-keys/" + ClusterClient.segment(key), "");
    console().print("deleted " + key);
  }
}
