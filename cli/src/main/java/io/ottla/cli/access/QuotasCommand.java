package io.ottla.cli.access;

import io.ottla.cli.command.CommandGroup;
import io.ottla.cli.command.ServerOptions;
import io.ottla.cli.terminal.Json;
import io.ottla.cli.terminal.Table;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

@Command(name = "quotas", description = "Manage per-user rate limits, which apply per second on each broker.",
    footer = {"", "Examples:", "  ottla quotas set alice producer_byte_rate=1048576",
        "  ottla quotas set default request_rate=100", "",
        "The quotas are producer_byte_rate, consumer_byte_rate and request_rate. The quotas of `default` apply to "
            + "each user who has none."})
public final class QuotasCommand extends CommandGroup {
  private static final String DEFAULT = "<default>";

  @Command(name = "list", description = "List quotas.",
      footer = {"", "Examples:", "  ottla quotas list", "  ottla quotas list --json | jq -r .[].user"})
  void list(@Mixin ServerOptions server,
      @Option(names = "--json", description = "Print a JSON array.") boolean json) {
    JsonNode quotas = server.client(context()).list("/quotas");
    if (json) {
      ArrayNode array = Json.array();
      quotas.forEach(quota -> array.addObject().put("user", user(quota)).put("quota", quota.path("name").asString())
          .set("value", quota.path("value")));
      console().print(Json.compact(array));
      return;
    }
    Table table = new Table("USER", "QUOTA", "PER SECOND");
    quotas.forEach(quota -> table.row(user(quota), quota.path("name").asString(),
        quota.path("value").decimalValue().stripTrailingZeros().toPlainString()));
    table.printTo(console());
  }

  private static String user(JsonNode quota) {
    String name = quota.path("user_name").asString();
    return name.equals(DEFAULT) ? "default" : name;
  }

  @Command(name = "set", description = "Set quotas of a user. The user's other quotas are unchanged.",
      footer = {"", "Examples:", "  ottla quotas set alice producer_byte_rate=1048576 consumer_byte_rate=4194304",
          "  ottla quotas set default request_rate=100"})
  void set(@Mixin ServerOptions server, @Parameters(index = "0", paramLabel = "USER") String user,
      @Parameters(index = "1..*", arity = "1..*", paramLabel = "QUOTA=VALUE") Map<String, Double> values) {
    ObjectNode body = Json.object();
    ArrayNode data = body.putArray("data");
    values.forEach((name, value) -> change(data, user, name).put("value", value));
    server.client(context()).change("POST", "/quotas:alter", body);
    console().print("set quotas of " + user + ": " + String.join(", ", values.keySet()));
  }

  @Command(name = "remove", description = "Remove quotas of a user.",
      footer = {"", "Examples:", "  ottla quotas remove alice producer_byte_rate",
          "  ottla quotas remove default request_rate"})
  void remove(@Mixin ServerOptions server, @Parameters(index = "0", paramLabel = "USER") String user,
      @Parameters(index = "1..*", arity = "1..*", paramLabel = "QUOTA") List<String> names) {
    ObjectNode body = Json.object();
    ArrayNode data = body.putArray("data");
    names.forEach(name -> change(data, user, name).putNull("value"));
    server.client(context()).change("POST", "/quotas:alter", body);
    console().print("removed quotas of " + user + ": " + String.join(", ", names));
  }

  private static ObjectNode change(ArrayNode data, String user, String name) {
    return data.addObject().put("user_name", user.equals("default") ? DEFAULT : user).put("name", name);
  }
}
