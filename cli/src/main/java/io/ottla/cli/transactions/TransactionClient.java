package io.ottla.cli.transactions;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.Reply;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import tools.jackson.databind.JsonNode;

/** A client of the REST endpoints that list, describe and abort transactions. */
final class TransactionClient {
  private static final String PATH = "/transactions";

  private final ClusterClient client;

  TransactionClient(ClusterClient client) {
    this.client = client;
  }

  JsonNode list(boolean all, int limit) {
    Reply reply = client.read(PATH + "?all=" + all + "&limit=" + limit, ClusterClient.JSON);
    return ClusterClient.checked(reply).json();
  }

  JsonNode describe(String id) {
    return checked(id, client.read(path(id), ClusterClient.JSON));
  }

  /** Returns false if the id has no ongoing transaction. */
  boolean abort(String id) {
    return checked(id, client.write("POST", path(id) + "/abort", "")).path("aborted").asBoolean();
  }

  private static String path(String id) {
    if (id.isEmpty()) {
      throw new CommandFailure(ExitCode.USAGE, "the transactional ID is empty");
    }
    // Unencoded, the ids . and .. would be resolved as relative paths.
    return PATH + "/" + (id.matches("\\.\\.?") ? id.replace(".", "%2E") : ClusterClient.segment(id));
  }

  private static JsonNode checked(String id, Reply reply) {
    if (reply.status() != 404) {
      return ClusterClient.checked(reply).json();
    }
    throw new CommandFailure(ExitCode.NOT_FOUND, "transactional ID " + id + " does not exist",
        "`ottla transactions list --all` shows the existing IDs");
  }
}
