package io.ottla.cli.access;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.Credentials;
import io.ottla.cli.command.CommandGroup;
import io.ottla.cli.command.ControllerOptions;
import io.ottla.cli.command.CredentialOptions;
import io.ottla.cli.command.ServerOptions;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import io.ottla.cli.terminal.Table;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

@Command(name = "users", description = "Manage users who authenticate with a password.",
    footer = {"", "Examples:", "  ottla users create alice",
        "  ottla acls add --allow-principal User:alice --topic orders", "", "Use `ottla acls` to grant permissions."})
public final class UsersCommand extends CommandGroup {
  private static final String NEW_PASSWORD = "File that contains the password. Default: prompt for it.";
  private static final String SCRAM = "Let Kafka clients use the password with SCRAM-SHA-256 and SCRAM-SHA-512.";
  private static final List<String> SCRAM_MECHANISMS = List.of("SCRAM-SHA-256", "SCRAM-SHA-512");

  @Command(name = "list", description = "List users.",
      footer = {"", "Examples:", "  ottla users list", "  ottla users list --json | jq -r .[].user"})
  void list(@Mixin ServerOptions server,
      @Option(names = "--json", description = "Print a JSON array.") boolean json) {
    JsonNode users = server.client(context()).list("/users");
    if (json) {
      ArrayNode array = Json.array();
      users.forEach(user -> array.addObject().put("user", user.path("user_name").asString())
          .put("enabled", user.path("is_enabled").asBoolean()).put("password", hasPassword(user))
          .putArray("scram").addAll(user.path("scram_mechanisms").valueStream().toList()));
      console().print(Json.compact(array));
      return;
    }
    Table table = new Table("USER", "STATE", "CREDENTIALS");
    users.forEach(
        user -> table.row(user.path("user_name").asString(),
            user.path("is_enabled").asBoolean() ? "enabled" : "disabled", credentials(user)));
    table.printTo(console());
  }

  private static boolean hasPassword(JsonNode user) {
    return user.path("has_password").asBoolean();
  }

  private static String credentials(JsonNode user) {
    return Stream.concat(hasPassword(user) ? Stream.of("password") : Stream.empty(),
        user.path("scram_mechanisms").valueStream().map(JsonNode::asString)).collect(Collectors.joining(","));
  }

  @Command(name = "create", description = "Create a user. A new user has no permissions.",
      footer = {"", "Examples:", "  ottla users create alice",
          "  ottla users create alice --new-password-file alice.password --scram"})
  void create(@Mixin ServerOptions server, @Parameters(paramLabel = "USER") String user,
      @Option(names = "--new-password-file", paramLabel = "FILE", description = NEW_PASSWORD) @Nullable Path file,
      @Option(names = "--scram", description = SCRAM) boolean scram) {
    ObjectNode body = Json.object().put("user_name", user).put("password", password(file, user));
    if (scram) {
      SCRAM_MECHANISMS.forEach(body.putArray("scram_mechanisms")::add);
    }
    server.client(context()).change("POST", "/users", body);
    console().print("created " + user);
  }

  @Command(name = "password", description = "Change a user's password, also for the user's SCRAM mechanisms.",
      footer = {"", "Examples:", "  ottla users password alice",
          "  ottla users password alice --new-password-file alice.password"})
  void password(@Mixin ServerOptions server, @Parameters(paramLabel = "USER") String user,
      @Option(names = "--new-password-file", paramLabel = "FILE", description = NEW_PASSWORD) @Nullable Path file,
      @Option(names = "--scram", description = SCRAM) boolean scram,
      @Option(names = "--no-scram", description = "Remove the user's SCRAM credentials.") boolean noScram) {
    if (scram && noScram) {
      throw new CommandFailure(ExitCode.USAGE, "--scram and --no-scram cannot be combined");
    }
    ObjectNode body = Json.object().put("password", password(file, user));
    if (scram || noScram) {
      ArrayNode mechanisms = body.putArray("scram_mechanisms");
      if (scram) {
        SCRAM_MECHANISMS.forEach(mechanisms::add);
      }
    }
    server.client(context()).change("PUT", path(user) + "/password", body);
    console().print("changed the password of " + user);
  }

  @Command(name = "disable", description = "Disable a user and the user's API keys.",
      footer = {"", "Examples:", "  ottla users disable alice", "  ottla users enable alice"})
  void disable(@Mixin ServerOptions server, @Parameters(paramLabel = "USER") String user) {
    server.client(context()).change("PATCH", path(user), Json.object().put("is_enabled", false));
    console().print("disabled " + user);
  }

  @Command(name = "enable", description = "Enable a disabled user.",
      footer = {"", "Examples:", "  ottla users enable alice", "  ottla users list"})
  void enable(@Mixin ServerOptions server, @Parameters(paramLabel = "USER") String user) {
    server.client(context()).change("PATCH", path(user), Json.object().put("is_enabled", true));
    console().print("enabled " + user);
  }

  @Command(name = "delete", description = "Delete a user and the user's API keys. ACLs for the user are kept.",
      footer = {"", "Examples:", "  ottla users delete alice", "  ottla acls remove --allow-principal User:alice"})
  void delete(@Mixin ServerOptions server, @Parameters(paramLabel = "USER") String user) {
    server.client(context()).change("DELETE", path(user), "");
    console().print("deleted " + user);
  }

  @Command(name = "reset", description = "Recover access: make a user an administrator with a new password.",
      footer = {"", "Examples:", "  ottla users reset admin",
          "  ottla users reset admin --controller controller-1:9090", "",
          "Use this command when no administrator can authenticate. It requires the controllers' secret. It creates "
              + "the user if necessary, enables the user, and removes the user's API keys, the user's SCRAM "
              + "credentials and the ACLs that deny the user changes to the cluster. The controllers log the reset."})
  void reset(@Mixin ControllerOptions controllers, @Parameters(paramLabel = "USER") String user,
      @Option(names = "--new-password-file", paramLabel = "FILE", description = NEW_PASSWORD) @Nullable Path file)
      throws InterruptedException {
    new Credentials(() -> controllers.active(context()), console()::warnOnce)
        .makeAdministrator(user, password(file, user))
        .forEach(removed -> console().printErr("removed " + Json.compact(removed)));
    console().print(user
        + console().wording(" can authenticate and administer the cluster", " can log in and change the cluster"));
  }

  private String password(@Nullable Path file, String user) {
    return CredentialOptions.password(context(), file, "New password of " + user);
  }

  private static String path(String user) {
    return "/users/" + ClusterClient.segment(user);
  }
}
