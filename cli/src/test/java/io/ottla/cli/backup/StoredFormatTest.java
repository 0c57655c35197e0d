package io.ottla.cli.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.Json;
import io.ottla.formats.security.NodeSecret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/** Removes each field in turn from the documents that release 0.3.0 has written. */
class StoredFormatTest {
  private static final Path SAMPLE = Path.of("src/test/resources/samples/0.3.0");
  private static final List<NodeSecret> SECRET = NodeSecret.parse("fake storage secret of the test samples");
  /** The objects that have no fixed fields. */
  private static final Set<String> MAPS = Set.of("configs", "read_only_configs", "config", "metadata");
  /** The fields that both documents may lack, each with the name of its parent. */
  private static final String OPTIONAL = """
      .begun_at .group_configs .queues .registry .subscriptions topics.schema groups.starts offsets.metadata
      queues.checkpoint queues.filter queues.ordering queues.owner queues.retry_ms queues.share_group
      subscriptions.checkpoint subscriptions.decode subscriptions.header_names subscriptions.owner
      subscriptions.rate_limit_per_second checkpoint.dead_letters unsettled.copy unsettled.due_at registry.config
      registry.mode schemas.metadata schemas.references subjects.config subjects.mode versions.deleted
      """;

  private static ObjectNode backup() throws IOException {
    return (ObjectNode) new BackupDirectory(SAMPLE.resolve("backup")).cluster();
  }

  @Test
  void aBackupMayLackOnlyItsOptionalFields() throws IOException {
    ObjectNode backup = backup();
    assertThat(optionalFields(backup, "", "", () -> {
      assertThat(StoredFormat.number(backup, "it")).isEqualTo(2);
      StoredFormat.requireBackup(backup, "it");
    })).containsExactlyInAnyOrder((OPTIONAL + """
        .read_only_configs .security queues.state security.newScramCredentials security.removedAcls
        security.removedKeys""").split("\\s+", -1));
  }

  @Test
  void aCheckpointMayLackOnlyItsOptionalFields() throws IOException {
    try (Stream<Path> files = Files.walk(SAMPLE.resolve("bucket"))) {
      Path file = files.filter(one -> one.toString().contains("/checkpoints/")).findFirst().orElseThrow();
      ObjectNode checkpoint = (ObjectNode) Json.parse(Files.readAllBytes(file));
      assertThat(
          optionalFields(checkpoint, "", "", () -> BucketCheckpoints.open(checkpoint.deepCopy(), true, () -> SECRET)))
          .containsExactlyInAnyOrder((OPTIONAL + """
              .crc32c .credentials_hmac .lineage .metadata_index .remote_deletions .stale .state_digest topics.remote
              remote.generation registry.hiddenIds queues.paused queues.positions queues.queue_id queues.start
              subscriptions.filter subscriptions.ordering subscriptions.positions subscriptions.queue_id
              subscriptions.start""").split("\\s+", -1));
    }
  }

  @Test
  void theFieldsOfEarlierReleasesAreSufficient() throws IOException {
    ObjectNode backup = backup();
    backup.path("queues").forEach(queue -> ((ObjectNode) queue).retain("name", "topic", "lease_ms", "max_deliveries",
        "retry_delay_ms", "dead_letter_topic", "max_in_flight", "positions"));
    backup.withObject("/subscriptions/0").retain("name", "topic", "url", "dead_letter_topic", "retry_ms", "timeout_ms",
        "max_in_flight", "state", "positions");
    StoredFormat.requireBackup(backup, "it");
    backup.retain("format", "cluster_id", "begun_at", "configs", "security", "groups", "topics");
    backup.withObject("/security").remove("newScramCredentials");
    backup.withObject("/groups/0").retain("group", "offsets");
    StoredFormat.requireBackup(backup, "it");
  }

  @ParameterizedTest
  @ValueSource(strings = {"null", "\"two\"", "1.5", "[]", "9223372036854775808"})
  void aValueOfAnotherTypeIsNotReadAsANumber(String value) throws IOException {
    ObjectNode backup = backup();
    backup.withObject("/groups/0/offsets/0").set("offset", Json.mapper().readTree(value));
    assertThatThrownBy(() -> StoredFormat.requireBackup(backup, "it"))
        .hasMessageEndingWith(".groups[0].offsets[0].offset is not a 64-bit integer");
  }

  /** Returns the fields whose removal the validation permits. It must name every other field when it is removed. */
  private static Set<String> optionalFields(JsonNode node, String name, String path, Runnable validation) {
    Set<String> optional = new TreeSet<>();
    if (node.isArray()) {
      for (int i = 0; i < node.size(); i++) {
        optional.addAll(optionalFields(node.get(i), name, path + "[" + i + "]", validation));
      }
    } else if (node instanceof ObjectNode object && !MAPS.contains(name)) {
      for (String field : object.propertyStream().map(Map.Entry::getKey).toList()) {
        JsonNode value = object.remove(field);
        try {
          validation.run();
          optional.add(name + "." + field);
        } catch (CommandFailure failure) {
          assertThat(failure.text()).endsWith("is invalid: " + path + "." + field + " is missing");
        }
        object.set(field, value);
        optional.addAll(optionalFields(value, field, path + "." + field, validation));
      }
    }
    return optional;
  }
}
