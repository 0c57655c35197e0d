package io.ottla.cli.backup;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import tools.jackson.databind.JsonNode;

/** Finds the topics that a restore from a bucket may leave without their part of a committed transaction. */
final class SplitTransactions {
  static final String FIELD = "transactions";
  static final String USED = "used";
  static final String INCOMPLETE_TOPICS = "incomplete_topics";

  private SplitTransactions() {
  }

  static void report(JsonNode checkpoint, Collection<BucketTopic> restored, Consumer<String> losses) {
    List<BucketTopic> stored = restored.stream().filter(BucketTopic::isStored).toList();
    List<String> all = stored.stream().map(BucketTopic::name).toList();
    JsonNode check = checkpoint.path(FIELD);
    if (check.isMissingNode()) {
      if (stored.stream().flatMap(topic -> topic.partitions().stream()).anyMatch(SplitTransactions::isTransactional)) {
        report(all, "a checkpoint from below metadata level 6 does not record whether the uploads were complete",
            losses);
      }
    } else if (stored.stream().anyMatch(topic -> hasUncheckedUpload(topic, check.path(USED).asBoolean()))) {
      report(all, "the source uploaded records after its last checkpoint", losses);
    } else {
      Set<String> incomplete =
          check.path(INCOMPLETE_TOPICS).valueStream().map(JsonNode::asString).collect(Collectors.toSet());
      report(all.stream().filter(incomplete::contains).toList(), "their uploads were behind", losses);
    }
  }

  /** An upload after the checkpoint can also have the cluster's first transaction. */
  private static boolean hasUncheckedUpload(BucketTopic topic, boolean transactionsUsed) {
    JsonNode logs = topic.entry().path(BucketTopic.REMOTE).path("logs");
    for (int partition = 0; partition < topic.partitions().size(); partition++) {
      if (topic.end(partition) > logs.path(partition).path("end_offset").asLong()
          && (transactionsUsed || isTransactional(topic.partitions().get(partition)))) {
        return true;
      }
    }
    return false;
  }

  private static boolean isTransactional(JsonNode partition) {
    return partition.path("transactional").asBoolean();
  }

  private static void report(List<String> topics, String cause, Consumer<String> losses) {
    if (!topics.isEmpty()) {
      losses.accept("these topics may lack a part of a committed transaction, because " + cause + ": "
          + String.join(", ", topics) + "; reconcile the last transactions before you start the applications");
    }
  }
}
