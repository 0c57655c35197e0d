package io.ottla.cli.client;

import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import io.ottla.formats.security.PasswordRules;
import io.ottla.formats.security.PasswordVerifier;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Map.Entry;
import java.util.function.Consumer;
import java.util.function.Supplier;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A client for the users, API keys, ACLs and quotas that the controllers store, including the hashes of passwords and
 * keys. Controllers serve this data only to callers that know a secret that nodes use to authenticate each other; the
 * REST API never exposes the hashes. Reads return the same JSON format that creation requests use.
 */
public final class Credentials {
  private static final String PATH = "/cluster/v1/credentials";
  /**
   * The maximum number of changes per request, so that a request always fits into one metadata log entry. One request
   * is almost always enough, and then the changes are atomic.
   */
  private static final int MAX_CHANGES_PER_REQUEST = 5_000;

  private final Supplier<ActiveController> controllers;
  private final Consumer<String> warnings;

  /**
   * @param controllers creates the controller client on demand, because a user who backs up an unsecured cluster may
   *     not have the nodes' secret or certificate
   */
  public Credentials(Supplier<ActiveController> controllers, Consumer<String> warnings) {
    this.warnings = warnings;
    this.controllers = controllers;
  }

  /** Returns all users, API keys, ACLs and quotas. Fails if the controllers belong to a cluster with a different id. */
  public JsonNode read(String clusterId) throws InterruptedException {
    JsonNode response = read();
    String controllersClusterId = response.path("clusterId").asString();
    if (!controllersClusterId.equals(clusterId)) {
      throw new CommandFailure(ExitCode.CONFLICT,
          "the controllers belong to cluster " + controllersClusterId + ", but the brokers belong to "
              + "cluster " + clusterId,
          "set OTTLA_CONTROLLERS to the controllers of the brokers' cluster");
    }
    return response.path("security");
  }

  private JsonNode read() throws InterruptedException {
    Reply reply = controllers.get().get(PATH);
    if (reply.status() == 404) {
      throw new CommandFailure(ExitCode.FAILED, "the server at the controller address does not provide users and "
          + "credentials",
          "it may be a controller that is still starting, or a broker");
    }
    return checked(reply).json();
  }

  private static Reply checked(Reply reply) {
    if (!reply.ok()) {
      throw ActiveController.failure(reply);
    }
    return reply;
  }

  /**
   * Creates the given entries, which have the format that {@link #read(String)} returns. If there are more than
   * {@link #MAX_CHANGES_PER_REQUEST} entries, a failure may leave only some of them created.
   */
  public void create(JsonNode wanted) throws InterruptedException {
    List<Entry<String, JsonNode>> changes = new ArrayList<>();
    // A user must be created before the user's keys, and both before their SCRAM credentials.
    for (String kind : List.of("users", "newAcls", "quotas", "newKeys", "newScramCredentials")) {
      wanted.path(kind).forEach(one -> changes.add(Map.entry(kind, one)));
    }
    for (int from = 0; from < changes.size(); from += MAX_CHANGES_PER_REQUEST) {
      ObjectNode request = emptyRequest();
      changes.subList(from, Math.min(changes.size(), from + MAX_CHANGES_PER_REQUEST))
          .forEach(change -> list(request, change.getKey()).add(change.getValue()));
      change(request);
    }
  }

  /** Fails unless this command may write credentials. It changes nothing. */
  public void requireWriteAccess() throws InterruptedException {
    write(emptyRequest());
  }

  /** Returns when the brokers have applied the change, or else warns. */
  private void change(ObjectNode request) throws InterruptedException {
    for (JsonNode broker : write(request).json().path("unconfirmedBrokers")) {
      warnings.accept("the change is stored, but broker " + broker + " has not confirmed it and may still use the "
          + "earlier users and ACLs; check the broker with `ottla status`");
    }
  }

  private Reply write(ObjectNode request) throws InterruptedException {
    Reply reply = controllers.get().post(PATH, request);
    if (reply.status() == 403) {
      throw new CommandFailure(ExitCode.FAILED, "changing users and ACLs on the controllers needs the controllers'"
          + " secret, but this command has only the brokers' secret",
          "run it in a controller's container, or set OTTLA_CONTROLLER_SECRET_FILE");
    }
    return checked(reply);
  }

  private static ObjectNode emptyRequest() {
    ObjectNode request = Json.object();
    List.of("users", "newKeys", "removedKeys", "newAcls", "removedAcls", "quotas").forEach(request::putArray);
    return request;
  }

  private static ArrayNode list(ObjectNode request, String kind) {
    return request.withArrayProperty(kind);
  }

  /**
   * Makes a user an administrator: creates or enables the user, sets the password, and allows the user to change the
   * cluster. The user's API keys are removed, because a compromised key may be the reason why the user was disabled.
   *
   * @return the removed API keys, and the removed ACLs that denied the user changes to the cluster
   */
  public List<JsonNode> makeAdministrator(String user, String password) throws InterruptedException {
    String verifier = verifier(password);
    JsonNode known = read().path("security");
    ObjectNode request = emptyRequest();
    boolean exists = known.path("users").findValuesAsString("name").contains(user);
    list(request, "users").addObject().put("name", user).put("action", exists ? "UPDATE" : "CREATE")
        .put("verifier", verifier).put("enabled", true);
    String principal = "User:" + user;
    list(request, "newAcls").addObject().put("type", "CLUSTER").put("name", "kafka-cluster").put("pattern", "LITERAL")
        .put("principal", principal).put("host", "*").put("operation", "ALL").put("permission", "ALLOW");
    List<JsonNode> removed = new ArrayList<>();
    for (JsonNode key : known.path("newKeys")) {
      if (key.path("user").asString().equals(user)) {
        list(request, "removedKeys").add(key.path("id"));
        removed.add(Json.object().set("key", key.path("id")));
      }
    }
    for (JsonNode acl : known.path("newAcls")) {
      if (acl.path("type").asString().equals("CLUSTER") && acl.path("permission").asString().equals("DENY")
          && List.of("ALL", "ALTER").contains(acl.path("operation").asString())
          && (acl.path("principal").asString().equals(principal)
              || (acl.path("principal").asString().equals("User:*") && acl.path("host").asString().equals("*")))) {
        list(request, "removedAcls").add(acl);
        removed.add(acl);
      }
    }
    change(request);
    return removed;
  }

  /** Validates and hashes a password in the same way as a broker does for a new password. */
  private static String verifier(String password) {
    PasswordRules.problem(password).ifPresent(problem -> {
      throw new IllegalArgumentException("the password " + problem);
    });
    return PasswordVerifier.of(password, new SecureRandom());
  }
}
