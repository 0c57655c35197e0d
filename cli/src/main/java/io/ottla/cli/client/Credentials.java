package io.ottla.cli.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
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
import java.util.function.Supplier;

/**
 * Users, API keys, access control entries and quotas, with what passwords and keys are checked with. Controllers tell
 * it to those who know a secret of the nodes, and take changes from them; the REST API never does. All of it is in the
 * form of the request that makes it.
 */
public final class Credentials {
  private static final String PATH = "/cluster/v1/credentials";
  /**
   * So that a request never is too large for one entry of the metadata log; nearly always one is enough, and then all
   * is made or nothing.
   */
  private static final int CHANGES_AT_ONCE = 5_000;

  private final Supplier<ActiveController> controllers;

  /**
   * @param controllers made when they are needed: not everybody who backs up an open cluster has the nodes' secret or
   * certificate
   */
  public Credentials(Supplier<ActiveController> controllers) {
    this.controllers = controllers;
  }

  /** All that a cluster has. */
  public JsonNode read(String clusterId) throws InterruptedException {
    JsonNode answer = read();
    String theirs = answer.path("clusterId").asText();
    if (!theirs.equals(clusterId)) {
      throw new CommandFailure(ExitCode.CONFLICT,
          "the controllers are of cluster " + theirs + ", and the brokers of " + clusterId,
          "OTTLA_CONTROLLERS names controllers");
    }
    return answer.path("security");
  }

  private JsonNode read() throws InterruptedException {
    Reply reply = controllers.get().get(PATH);
    if (reply.status() == 404) {
      throw new CommandFailure(ExitCode.FAILED, "what answers there does not tell who may log in",
          "a controller of an older version does not, nor one that is still starting, nor a broker");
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
   * Makes what {@link #read(String)} has told of a cluster. If more than {@link #CHANGES_AT_ONCE}, a failure can leave
   * some of it made.
   */
  public void make(JsonNode wanted) throws InterruptedException {
    List<Entry<String, JsonNode>> changes = new ArrayList<>();
    for (String kind : List.of("users", "newAcls", "quotas", "newKeys")) { // keys need their users
      wanted.path(kind).forEach(one -> changes.add(Map.entry(kind, one)));
    }
    for (int from = 0; from < changes.size(); from += CHANGES_AT_ONCE) {
      ObjectNode request = nothing();
      changes.subList(from, Math.min(changes.size(), from + CHANGES_AT_ONCE))
          .forEach(change -> list(request, change.getKey()).add(change.getValue()));
      write(request);
    }
  }

  /** Fails unless this command may write credentials. It changes nothing. */
  public void requireWriteAccess() throws InterruptedException {
    write(nothing());
  }

  private void write(ObjectNode request) throws InterruptedException {
    Reply reply = controllers.get().post(PATH, request);
    if (reply.status() == 403) {
      throw new CommandFailure(ExitCode.FAILED, "changing users and ACLs on the controllers needs the controllers'"
          + " secret, but this command has only the brokers' secret",
          "run it in a controller's container, or set OTTLA_CONTROLLER_SECRET_FILE");
    }
    checked(reply);
  }

  private static ObjectNode nothing() {
    ObjectNode request = Json.object();
    List.of("users", "newKeys", "removedKeys", "newAcls", "removedAcls", "quotas").forEach(request::putArray);
    return request;
  }

  private static ArrayNode list(ObjectNode request, String kind) {
    return request.withArrayProperty(kind);
  }

  /**
   * Lets a user log in with this password and change the cluster, whatever stood in the way. API keys that the user had
   * are removed: a user is disabled for a reason, which may be one of them.
   *
   * @return what was removed: keys, and entries that denied it
   */
  public List<JsonNode> makeAdministrator(String user, String password) throws InterruptedException {
    String verifier = verifier(password);
    JsonNode known = read().path("security");
    ObjectNode request = nothing();
    boolean exists = known.path("users").findValuesAsText("name").contains(user);
    list(request, "users").addObject().put("name", user).put("action", exists ? "UPDATE" : "CREATE")
        .put("verifier", verifier).put("enabled", true);
    String principal = "User:" + user;
    list(request, "newAcls").addObject().put("type", "CLUSTER").put("name", "kafka-cluster").put("pattern", "LITERAL")
        .put("principal", principal).put("host", "*").put("operation", "ALL").put("permission", "ALLOW");
    List<JsonNode> removed = new ArrayList<>();
    for (JsonNode key : known.path("newKeys")) {
      if (key.path("user").asText().equals(user)) {
        list(request, "removedKeys").add(key.path("id"));
        removed.add(Json.object().set("key", key.path("id")));
      }
    }
    for (JsonNode acl : known.path("newAcls")) {
      if (acl.path("type").asText().equals("CLUSTER") && acl.path("permission").asText().equals("DENY")
          && List.of("ALL", "ALTER").contains(acl.path("operation").asText())
          && (acl.path("principal").asText().equals(principal)
              || (acl.path("principal").asText().equals("User:*") && acl.path("host").asText().equals("*")))) {
        list(request, "removedAcls").add(acl);
        removed.add(acl);
      }
    }
    write(request);
    return removed;
  }

  /** As brokers make it when they are given a new password. */
  private static String verifier(String password) {
    PasswordRules.problem(password).ifPresent(problem -> {
      throw new IllegalArgumentException("the password " + problem);
    });
    return PasswordVerifier.of(password, new SecureRandom());
  }
}
