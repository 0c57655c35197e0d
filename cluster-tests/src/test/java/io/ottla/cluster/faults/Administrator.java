package io.ottla.cluster.faults;

import io.ottla.cluster.kit.Account;
import io.ottla.cluster.kit.ClusterHarness;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/** The super user of a run. A secured cluster rejects anonymous clients, and each workload has its own user. */
final class Administrator {
  private static final String PASSWORD = "correct horse battery";

  private final ClusterHarness cluster;
  private final boolean secured;

  /** Enables authentication and ACLs on a cluster that has not been started. */
  static void secure(ClusterHarness cluster, Path directory) throws IOException {
    cluster.with("authentication.mechanisms", "basic").with("authorizer", "acl").with("super.users", "User:admin").with(
        "bootstrap.admin.password.file", Files.writeString(directory.resolve("admin.password"), PASSWORD).toString());
  }

  /** Makes the harness use an API key, because a broker hashes a password again after each restart. */
  Administrator(ClusterHarness cluster) {
    this.cluster = cluster;
    secured = cluster.hasSetting("authorizer");
    if (secured) {
      cluster.authenticateAs(cluster.account("admin", PASSWORD));
      cluster.authenticateAs(createKey("admin"));
    }
  }

  Account createUser(String user) {
    if (!secured) {
      return cluster.account("", "");
    }
    post("/users", Map.of("user_name", user, "password", PASSWORD));
    return createKey(user);
  }

  private Account createKey(String user) {
    JsonNode key = post("/api-keys", Map.of("user_name", user));
    return cluster.account(key.path("key_id").asString(), key.path("secret").asString());
  }

  void allow(String user, String resourceType, String prefix, String operation) {
    if (secured) {
      post("/acls", Map.of("resource_type", resourceType, "resource_name", prefix, "pattern_type", "PREFIXED",
          "principal", "User:" + user, "host", "*", "operation", operation, "permission", "ALLOW"));
    }
  }

  JsonNode post(String path, Map<String, ?> body) {
    return cluster.api(cluster.brokers().getFirst()).administer("POST", path, body, CheckedRun.DEADLINE);
  }
}
