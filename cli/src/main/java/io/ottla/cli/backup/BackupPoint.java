package io.ottla.cli.backup;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.Reply;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/**
 * The point in time that a backup copies: the end of each partition, and the offsets of the groups.
 *
 * @param groups in the format of {@code cluster.json}
 */
record BackupPoint(Map<String, Topic> topics, JsonNode groups) {
  /** The back-offs add up to more than the longest time for which a coordinator rejects the next pause. */
  private static final int ATTEMPTS = 7;
  private static final long FIRST_BACKOFF_MS = 100;

  /** @param id the topic's id, or an empty string if it is unknown */
  record Topic(String id, List<End> partitions) {
    static final Topic ABSENT = new Topic("", List.of());
  }

  /** @param open the first offset of each transaction that is not part of the backup, by producer id */
  record End(long highWatermark, Map<Long, Long> open) {}

  Topic topic(String name) {
    return topics.getOrDefault(name, Topic.ABSENT);
  }

  /**
   * Requests a point that has each transaction completely or not at all.
   *
   * @throws CommandFailure if the cluster does not support the request, or if all attempts have failed
   */
  static BackupPoint take(ClusterClient client) throws InterruptedException {
    long backoffMs = FIRST_BACKOFF_MS;
    for (int attempt = 1;; attempt++) {
      try {
        Reply reply = client.write("POST", "/backup-points", "");
        return of(ClusterClient.checked(reply).json());
      } catch (CommandFailure failure) {
        if (attempt == ATTEMPTS
            || (failure.exitCode() != ExitCode.UNREACHABLE && failure.exitCode() != ExitCode.UNKNOWN_OUTCOME)) {
          throw failure;
        }
      }
      Thread.sleep(backoffMs + ThreadLocalRandom.current().nextLong(backoffMs / 2)); // separates concurrent backups
      backoffMs *= 2;
    }
  }

  private static BackupPoint of(JsonNode response) {
    return new BackupPoint(
        response.path("topics").valueStream()
            .collect(Collectors.toMap(topic -> topic.path("topic").asString(),
                topic -> new Topic(topic.path("topic_id").asString(),
                    topic.path("partitions").valueStream().map(BackupPoint::end).toList()))),
        StoredGroups.of(response.path("groups")));
  }

  private static End end(JsonNode partition) {
    return new End(partition.path("high_watermark").asLong(), partition.path("open_transactions").valueStream()
        .collect(Collectors.toMap(one -> one.path("producer_id").asLong(), one -> one.path("first_offset").asLong())));
  }
}
