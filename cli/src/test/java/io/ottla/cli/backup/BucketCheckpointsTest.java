package io.ottla.cli.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.Json;
import io.ottla.formats.security.NodeSecret;
import io.ottla.formats.security.SecretBox;
import java.security.SecureRandom;
import java.util.List;
import java.util.Optional;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

class BucketCheckpointsTest {
  private static final String URL = "s3://logs/prod";
  private static final List<NodeSecret> STORAGE = NodeSecret.parse("s".repeat(32));
  private static final List<NodeSecret> BROKERS = NodeSecret.parse("b".repeat(32));
  private static final String USERS = """
      {"users":[{"name":"alice","action":"CREATE","verifier":"v","enabled":true}],"newKeys":[]}""";

  private static ObjectNode listing(String... ids) {
    ObjectNode listing = Json.object().put("url", URL).put("cluster_id", "new");
    ArrayNode clusters = listing.putArray("clusters");
    for (String id : ids) {
      clusters.addObject().put("cluster_id", id).put("checkpoint_at", "noon");
    }
    return listing;
  }

  private static ObjectNode checkpoint(List<NodeSecret> encryptedWith) {
    return checkpoint(encryptedWith, USERS);
  }

  private static ObjectNode checkpoint(List<NodeSecret> encryptedWith, String users) {
    ObjectNode checkpoint = Json.object().put("format", 2).put("cluster_id", "old").put("next_producer_id", 0);
    List.of("configs", "read_only_configs").forEach(checkpoint::putObject);
    List.of("topics", "groups").forEach(checkpoint::putArray);
    List.of("newAcls", "quotas").forEach(checkpoint.putObject("security")::putArray);
    encryptedWith.forEach(secret -> checkpoint.withArrayProperty("encrypted_credentials")
        .add(SecretBox.encrypt(secret, "old", users.getBytes(UTF_8), new SecureRandom())));
    return checkpoint;
  }

  private static void fails(ThrowingCallable call, String... parts) {
    assertThatThrownBy(call).isInstanceOfSatisfying(CommandFailure.class,
        failure -> assertThat(failure.text() + " " + failure.hint()).contains(parts));
  }

  @Test
  void theSourceIsTheOnlyOtherClusterOrTheRequestedOne() {
    assertThat(BucketCheckpoints.select(listing("new", "old"), URL + "/", Optional.empty())).isEqualTo("old");
    assertThat(BucketCheckpoints.select(listing("drill", "old"), URL, Optional.of("old"))).isEqualTo("old");
    fails(() -> BucketCheckpoints.select(listing("drill", "old"), URL, Optional.empty()), "--cluster-id",
        "drill (noon), old (noon)");
    fails(() -> BucketCheckpoints.select(listing("old"), URL, Optional.of("typo")), "of cluster typo", "old (noon)");
    fails(() -> BucketCheckpoints.select(listing(), URL, Optional.empty()), "has no checkpoint");
    fails(() -> BucketCheckpoints.select(listing("old"), "s3://logs", Optional.empty()), "read only " + URL);
  }

  @Test
  void aClusterWithTheIdOfTheLostOneIsToldToChangeIt() {
    fails(() -> BucketCheckpoints.select(listing("new"), URL, Optional.empty()), "another cluster.id");
    fails(() -> BucketCheckpoints.select(listing("new", "old"), URL, Optional.of("new")), "another cluster.id");
  }

  @Test
  void eitherSecretDecryptsTheUsers() {
    for (List<NodeSecret> secrets : List.of(STORAGE, BROKERS)) {
      ObjectNode opened =
          BucketCheckpoints.open(checkpoint(List.of(STORAGE.getFirst(), BROKERS.getFirst())), true, () -> secrets);
      assertThat(opened.path("security").toString()).isEqualTo("{\"newAcls\":[],\"quotas\":[]," + USERS.substring(1));
    }
  }

  @Test
  void withoutASecretOnlyTheAclsAreReadable() {
    fails(() -> BucketCheckpoints.open(checkpoint(STORAGE), true, () -> BROKERS), "cannot be decrypted",
        "OTTLA_REMOTE_STORAGE_SECRET_FILE");
    assertThat(BucketCheckpoints.open(checkpoint(STORAGE), false, List::of).path("security").toString())
        .isEqualTo("{\"newAcls\":[],\"quotas\":[]}");
  }

  @Test
  void theDecryptedUsersAreValidated() {
    fails(() -> BucketCheckpoints.open(checkpoint(STORAGE, USERS.replace("enabled", "active")), true, () -> STORAGE),
        ".security.users[0].enabled is missing");
  }

  @Test
  void aNewerFormatIsRejected() {
    fails(() -> BucketCheckpoints.open(checkpoint(STORAGE).put("format", 3), true, () -> STORAGE), "format 3");
  }
}
