package io.ottla.cli.backup;

import static io.ottla.cli.backup.Shape.BOOLEAN;
import static io.ottla.cli.backup.Shape.INT;
import static io.ottla.cli.backup.Shape.LONG;
import static io.ottla.cli.backup.Shape.NUMBER;
import static io.ottla.cli.backup.Shape.OBJECT;
import static io.ottla.cli.backup.Shape.TEXT;
import static io.ottla.cli.backup.Shape.TEXT_OR_NULL;
import static io.ottla.cli.backup.Shape.listOf;

import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;

/**
 * The schemas of a backup's {@code cluster.json} and of a cluster checkpoint. A restore validates the document before
 * it changes the cluster, because it would otherwise read a missing field as 0, as empty or as a default.
 *
 * <p>A field is required only if every release that writes its object has always written it. A new field is optional.
 */
final class StoredFormat {
  private static final int MAX_REPORTED = 5;

  private static final Shape OFFSETS = listOf(LONG);
  private static final Shape POSITION = OBJECT.with(INT, "partition").with(LONG, "offset");

  private static final Shape TOPIC = OBJECT.with(TEXT, "name").with(INT, "partitions", "replication_factor")
      .with(OBJECT, "configs").optional(TEXT, "schema");
  private static final Shape REMOTE = OBJECT.with(TEXT, "kind")
      .with(listOf(OBJECT.with(TEXT, "cluster_id", "topic_id")), "origins")
      .with(listOf(OBJECT.with(LONG, "generation", "start_offset", "end_offset")), "logs");

  private static final Shape COMMITS = listOf(POSITION.with(TEXT, "topic").optional(TEXT, "metadata"));
  private static final Shape GROUP = OBJECT.with(TEXT, "group").with(COMMITS, "offsets").optional(COMMITS, "starts");

  private static final Shape DEAD_LETTERS = OBJECT.with(OFFSETS, "redrive_offsets")
      .with(listOf(OBJECT.with(TEXT, "signer").with(LONG, "batch").with(INT, "seen")), "windows")
      .with(listOf(OBJECT.with(TEXT, "queue_id", "public_key").with(OFFSETS, "end_offsets", "shifts")), "signers")
      .optional(listOf(OBJECT.with(TEXT, "signer").with(LONG, "serial")), "late");
  private static final Shape PROGRESS = OBJECT.with(OFFSETS, "next_offsets")
      .with(listOf(POSITION.optional(LONG, "due_at").optional(POSITION, "copy")), "unsettled", "copies")
      .optional(DEAD_LETTERS, "dead_letters");
  private static final Shape DELIVERY = OBJECT.with(TEXT, "name", "topic").with(TEXT_OR_NULL, "dead_letter_topic")
      .with(INT, "max_in_flight").optional(PROGRESS, "checkpoint");
  private static final Shape QUEUE = DELIVERY.with(INT, "lease_ms", "max_deliveries").with(LONG, "retry_delay_ms")
      .optional(listOf(LONG), "retry_ms").optional(TEXT, "state")
      .optional(BOOLEAN, "paused", "share_group", "holds_retention");
  private static final Shape SUBSCRIPTION = DELIVERY.with(TEXT, "url", "state").with(INT, "timeout_ms")
      .with(listOf(LONG), "retry_ms").optional(listOf(TEXT), "header_names");

  private static final Shape SCOPE = OBJECT.optional(OBJECT, "config").optional(TEXT, "mode");
  private static final Shape SCHEMA = OBJECT.with(INT, "id").with(TEXT, "guid", "schemaType", "schema")
      .optional(listOf(OBJECT.with(TEXT, "name", "subject").with(INT, "version")), "references");
  private static final Shape SUBJECT = SCOPE.with(TEXT, "subject")
      .with(listOf(OBJECT.with(INT, "version", "id").optional(BOOLEAN, "deleted")), "versions");
  private static final Shape REGISTRY =
      SCOPE.with(LONG, "nextId").with(listOf(SCHEMA), "schemas").with(listOf(SUBJECT), "subjects");

  private static final Shape ACL =
      OBJECT.with(TEXT, "type", "name", "pattern", "principal", "host", "operation", "permission");
  private static final Shape QUOTA = OBJECT.with(OBJECT.with(TEXT_OR_NULL, "user", "clientId", "ip"), "entity")
      .with(TEXT, "key").with(NUMBER, "value");
  private static final Shape USER = OBJECT.with(TEXT, "name", "action", "verifier").with(BOOLEAN, "enabled");
  private static final Shape API_KEY =
      OBJECT.with(TEXT, "id", "user", "hash", "description").with(LONG, "createdMs", "expiresMs");
  private static final Shape SCRAM = OBJECT.with(TEXT, "user", "mechanism", "salt", "storedKey", "serverKey")
      .with(TEXT_OR_NULL, "keyId").with(INT, "iterations");
  private static final Shape PLAIN_SECURITY = OBJECT.with(listOf(ACL), "newAcls").with(listOf(QUOTA), "quotas");
  private static final Shape SECURITY = PLAIN_SECURITY.with(listOf(USER), "users").with(listOf(API_KEY), "newKeys")
      .optional(listOf(SCRAM), "newScramCredentials");

  private static final Shape CLUSTER = OBJECT.with(TEXT, "cluster_id").with(OBJECT, "configs")
      .with(listOf(GROUP), "groups").optional(REGISTRY, "registry")
      .optional(listOf(OBJECT.with(TEXT, "group_id").with(OBJECT, "configs")), "group_configs");
  private static final Shape BACKUP = CLUSTER.with(listOf(TOPIC), "topics").optional(OBJECT, "read_only_configs")
      .optional(listOf(QUEUE.with(OFFSETS, "positions")), "queues")
      .optional(listOf(SUBSCRIPTION.with(OFFSETS, "positions")), "subscriptions").optional(SECURITY, "security")
      .optional(BOOLEAN, Backup.WITHOUT_RECORDS);
  /** A queue has no positions if its coordinator has never responded to the checkpoint's writer. */
  private static final Shape CHECKPOINT = CLUSTER.with(LONG, "next_producer_id").with(OBJECT, "read_only_configs")
      .with(listOf(TOPIC.with(TEXT, "id").optional(REMOTE, "remote")), "topics")
      .optional(listOf(QUEUE.optional(OFFSETS, "positions")), "queues")
      .optional(listOf(SUBSCRIPTION.optional(OFFSETS, "positions")), "subscriptions")
      .optional(listOf(GROUP), CoveredPositions.GROUPS)
      .optional(listOf(OBJECT.with(TEXT, "queue_id").with(OFFSETS, "positions").optional(PROGRESS, "checkpoint")),
          CoveredPositions.QUEUES)
      .optional(OBJECT.with(BOOLEAN, SplitTransactions.USED).with(listOf(TEXT), SplitTransactions.INCOMPLETE_TOPICS),
          SplitTransactions.FIELD)
      .optional(PLAIN_SECURITY, "security");

  private StoredFormat() {
  }

  /** Returns a document's format number, which the caller must support before it validates the other fields. */
  static int number(JsonNode cluster, String source) {
    require((value, _, problems) -> INT.check(value.path("format"), ".format", problems), cluster, source);
    return cluster.path("format").asInt();
  }

  static void requireBackup(JsonNode cluster, String source) {
    require(BACKUP, cluster, source);
  }

  /** Validates a checkpoint as it is stored. It has an HMAC of its credentials only if it also has the credentials. */
  static void requireCheckpoint(JsonNode cluster, String source) {
    Shape withCredentials = CHECKPOINT.with(listOf(TEXT), "encrypted_credentials").with(OBJECT, "security");
    require(cluster.has("credentials_hmac") ? withCredentials : CHECKPOINT, cluster, source);
  }

  /** Validates the credentials of a checkpoint after their decryption. */
  static void requireCredentials(JsonNode cluster, String source) {
    require(OBJECT.with(SECURITY, "security"), cluster, source);
  }

  private static void require(Shape shape, JsonNode cluster, String source) {
    List<String> problems = new ArrayList<>();
    shape.check(cluster, "", problem -> {
      if (problems.size() <= MAX_REPORTED) {
        problems.add(problems.size() < MAX_REPORTED ? problem : "and more");
      }
    });
    if (!problems.isEmpty()) {
      throw new CommandFailure(ExitCode.FAILED,
          "nothing was restored, because " + source + " is invalid: " + String.join(", ", problems),
          "use another copy, or restore it with the version that wrote it");
    }
  }
}
