package io.ottla.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import io.ottla.cli.terminal.Table;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code ottla quotas} and what is below it. */
@Command(name = "quotas", description = "How much users may use per second on each broker.",
    synopsisSubcommandLabel = "COMMAND", footer = {
        "", "Examples:", "  ottla quotas set alice producer_byte_rate=1048576",
        "  ottla quotas set default request_rate=100", "",
        "Quotas: producer_byte_rate, consumer_byte_rate, request_rate. `default` means each user without one of their "
            + "own."})
final class QuotasCommand implements Runnable {
  private static final String DEFAULT = "<default>";
  private final Context context;
  @Spec
  private @Nullable CommandSpec command;

  QuotasCommand(Context context) {
    this.context = context;
  }

  @Override
  public void run() {
    if (command != null) {
      throw new ParameterException(command.commandLine(), "which of list, set, remove?");
    }
  }

  @Command(name = "list", description = "List quotas.", footer = {"", "Examples:", "  ottla quotas list",
      "  ottla quotas list --json | jq -r .[].user"})
  int list(@Mixin ServerOptions server,
      @Option(names = "--json", description = "Print a JSON array.") boolean json) {
    JsonNode quotas = server.security(context).list("/quotas");
    if (json) {
      ArrayNode array = Json.mapper().createArrayNode();
      quotas.forEach(quota -> array.addObject().put("user", user(quota)).put("quota", quota.path("name").asText())
          .set("value", quota.path("value")));
      context.console().print(Json.compact(array));
      return ExitCode.OK;
    }
    Table table = new Table("USER", "QUOTA", "PER SECOND");
    quotas.forEach(quota -> table.row(user(quota), quota.path("name").asText(),
        quota.path("value").decimalValue().stripTrailingZeros().toPlainString()));
    table.printTo(context.console());
    return ExitCode.OK;
  }

  private static String user(JsonNode quota) {
    String name = quota.path("user_name").asText();
    return name.equals(DEFAULT) ? "default" : name;
  }

  @Command(name = "set", description = "Set quotas of a user; others stay.", footer = {"", "Examples:",
      "  ottla quotas set alice producer_byte_rate=1048576 consumer_byte_rate=4194304",
      "  ottla quotas set default request_rate=100"})
  int set(@Mixin ServerOptions server, @Parameters(index = "0", paramLabel = "USER") String user,
      @Parameters(index = "1..*", arity = "1..*", paramLabel = "QUOTA=VALUE") Map<String, Double> values) {
    ObjectNode body = Json.object();
    ArrayNode data = body.putArray("data");
    values.forEach((name, value) -> change(data, user, name).put("value", value));
    server.security(context).change("POST", "/quotas:alter", body);
    context.console().print("set quotas of " + user + ": " + String.join(", ", values.keySet()));
    return ExitCode.OK;
  }

  @Command(name = "remove", description = "Remove quotas of a user.", footer = {"", "Examples:",
      "  ottla quotas remove alice producer_byte_rate", "  ottla quotas remove default request_rate"})
  int remove(@Mixin ServerOptions server, @Parameters(index = "0", paramLabel = "USER") String user,
      @Parameters(index = "1..*", arity = "1..*", paramLabel = "QUOTA") List<String> names) {
    ObjectNode body = Json.object();
    ArrayNode data = body.putArray("data");
    names.forEach(name -> change(data, user, name).putNull("value"));
    server.security(context).change("POST", "/quotas:alter", body);
    context.console().print("removed quotas of " + user + ": " + String.join(", ", names));
    return ExitCode.OK;
  }

  private static ObjectNode change(ArrayNode data, String user, String name) {
    return data.addObject().put("user_name", user.equals("default") ? DEFAULT : user).put("name", name);
  }
}
