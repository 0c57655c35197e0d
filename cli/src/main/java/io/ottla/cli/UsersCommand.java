package io.ottla.cli;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.Credentials;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import io.ottla.cli.terminal.Table;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code ottla users} and what is below it. */
@Command(name = "users", description = "Users who log in with a password.", synopsisSubcommandLabel = "COMMAND",
    footer = {
        "", "Examples:", "  ottla users create alice", "  ottla acls add --allow-principal User:alice --topic orders",
        "",
        "What users may do, `ottla acls` says."})
final class UsersCommand implements Runnable {
  private static final String NEW_PASSWORD = "File with the password; else it is asked for.";
  private static final Duration TIMEOUT = Duration.ofSeconds(15);
  private final Context context;
  @Spec
  private @Nullable CommandSpec command;

  UsersCommand(Context context) {
    this.context = context;
  }

  @Override
  public void run() {
    if (command != null) {
      throw new ParameterException(command.commandLine(),
          "which of list, create, delete, disable, enable, password, reset?");
    }
  }

  @Command(name = "list", description = "List users.", footer = {"", "Examples:", "  ottla users list",
      "  ottla users list --json | jq -r .[].user"})
  int list(@Mixin ServerOptions server,
      @Option(names = "--json", description = "Print a JSON array.") boolean json) {
    JsonNode users = server.security(context).list("/users");
    if (json) {
      ArrayNode array = Json.mapper().createArrayNode();
      users.forEach(user -> array.addObject().put("user", user.path("user_name").asText()).put("enabled",
          user.path("is_enabled").asBoolean()));
      context.console().print(Json.compact(array));
      return ExitCode.OK;
    }
    Table table = new Table("USER", "STATE");
    users.forEach(
        user -> table.row(user.path("user_name").asText(),
            user.path("is_enabled").asBoolean() ? "enabled" : "disabled"));
    table.printTo(context.console());
    return ExitCode.OK;
  }

  @Command(name = "create", description = "Create a user, who may do nothing yet.", footer = {"", "Examples:",
      "  ottla users create alice", "  ottla users create alice --new-password-file alice.password"})
  int create(@Mixin ServerOptions server, @Parameters(paramLabel = "USER") String user,
      @Option(names = "--new-password-file", paramLabel = "FILE", description = NEW_PASSWORD) @Nullable Path file) {
    server.security(context).change("POST", "/users",
        Json.object().put("user_name", user).put("password", password(file, user)));
    return done("created " + user);
  }

  @Command(name = "password", description = "Give a user another password.", footer = {"", "Examples:",
      "  ottla users password alice", "  ottla users password alice --new-password-file alice.password"})
  int password(@Mixin ServerOptions server, @Parameters(paramLabel = "USER") String user,
      @Option(names = "--new-password-file", paramLabel = "FILE", description = NEW_PASSWORD) @Nullable Path file) {
    server.security(context).change("PUT", path(user) + "/password",
        Json.object().put("password", password(file, user)));
    return done("changed the password of " + user);
  }

  @Command(name = "disable", description = "Let a user log in no more, also with API keys.", footer = {"",
      "Examples:", "  ottla users disable alice", "  ottla users enable alice"})
  int disable(@Mixin ServerOptions server, @Parameters(paramLabel = "USER") String user) {
    server.security(context).change("PATCH", path(user), Json.object().put("is_enabled", false));
    return done("disabled " + user);
  }

  @Command(name = "enable", description = "Let a user log in again.", footer = {"", "Examples:",
      "  ottla users enable alice", "  ottla users list"})
  int enable(@Mixin ServerOptions server, @Parameters(paramLabel = "USER") String user) {
    server.security(context).change("PATCH", path(user), Json.object().put("is_enabled", true));
    return done("enabled " + user);
  }

  @Command(name = "delete", description = "Delete a user with its API keys. Access control entries that name it stay.",
      footer = {
          "", "Examples:", "  ottla users delete alice", "  ottla acls remove --allow-principal User:alice"})
  int delete(@Mixin ServerOptions server, @Parameters(paramLabel = "USER") String user) {
    server.security(context).change("DELETE", path(user), "");
    return done("deleted " + user);
  }

  @Command(name = "reset",
      description = "Make somebody an administrator with a new password when no administrator can log in.", footer = {
          "", "Examples:", "  ottla users reset admin", "  ottla users reset admin --controller controller-1:9090", "",
          "Needs the controllers' secret. The user is made if need be, and enabled; API keys that it had,",
          "and what denied changes of the cluster to it, are removed. The controllers' log says that it happened."})
  int reset(@Mixin QuorumCommand.ControllerOptions controllers, @Parameters(paramLabel = "USER") String user,
      @Option(names = "--new-password-file", paramLabel = "FILE", description = NEW_PASSWORD) @Nullable Path file)
      throws InterruptedException {
    new Credentials(() -> controllers.active(context, TIMEOUT)).makeAdministrator(user, password(file, user))
        .forEach(removed -> context.console().say("removed " + Json.compact(removed)));
    return done(user + " can log in and change the cluster");
  }

  private String password(@Nullable Path file, String user) {
    return LoginOptions.password(context, file, "New password of " + user);
  }

  private static String path(String user) {
    return "/users/" + ClusterClient.segment(user);
  }

  private int done(String what) {
    context.console().print(what);
    return ExitCode.OK;
  }
}
