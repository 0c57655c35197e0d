package io.ottla.cli.backup;

import static io.ottla.cli.backup.StoredCheckpoint.COPIES;
import static io.ottla.cli.backup.StoredCheckpoint.COPY;
import static io.ottla.cli.backup.StoredCheckpoint.DEAD_LETTERS;
import static io.ottla.cli.backup.StoredCheckpoint.END_OFFSETS;
import static io.ottla.cli.backup.StoredCheckpoint.NEXT_OFFSETS;
import static io.ottla.cli.backup.StoredCheckpoint.REDRIVE_OFFSETS;
import static io.ottla.cli.backup.StoredCheckpoint.SIGNERS;
import static io.ottla.cli.backup.StoredCheckpoint.UNSETTLED;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.Reply;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.IntToLongFunction;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Translates a queue's checkpoint to the offsets of the restored topics, and sends it to a queue that was created with
 * the start position {@code restore}. For a backup without a checkpoint, it sends the queue's positions.
 */
final class CheckpointRestore {
  private static final int PAGE_RECORDS = 5_000;
  private static final int MAX_SIGNERS = 8;
  private static final Comparator<JsonNode> BY_POSITION =
      Comparator.<JsonNode>comparingInt(record -> record.path("partition").asInt())
          .thenComparingLong(record -> record.path("offset").asLong());

  private final ClusterClient client;
  private final StoredQueue queue;
  private final JsonNode stored;
  private final RestoredTopic topic;
  private final @Nullable RestoredTopic letters;
  private final Consumer<String> warnings;

  /** @param letters null unless the queue's dead-letter topic has the backup's records */
  CheckpointRestore(ClusterClient client, StoredQueue queue, RestoredTopic topic, @Nullable RestoredTopic letters,
      Consumer<String> warnings) {
    this.client = client;
    this.queue = queue;
    this.stored = queue.checkpoint().json();
    this.topic = topic;
    this.letters = letters;
    this.warnings = warnings;
  }

  void run() {
    long[] next = new long[topic.partitionCount()];
    for (int partition = 0; partition < next.length; partition++) {
      next[partition] = topic.translate(partition, queue.nextOffset(partition));
    }
    List<JsonNode> unsettled = new ArrayList<>();
    // A copy can also be listed with its original, if the queue has replaced the original between two pages.
    Set<JsonNode> listedCopies = new TreeSet<>(BY_POSITION);
    stored.path(COPIES).forEach(listedCopies::add);
    int absent = 0;
    // The pages of an ordered queue start with each partition's highest offsets.
    for (JsonNode record : stored.path(UNSETTLED).valueStream().sorted(BY_POSITION).toList()) {
      if (record.path("offset").asLong() >= queue.nextOffset(record.path("partition").asInt())) {
        continue;
      }
      ObjectNode original = translate(record, topic);
      if (original != null) {
        ObjectNode copy = record.has(COPY) ? translate(record.path(COPY), letters) : null;
        unsettled.add(copy == null ? original.without(COPY) : original.set(COPY, copy));
      } else if (record.path(COPY) instanceof ObjectNode position) {
        listedCopies.add(record.asObject().deepCopy().without(COPY).setAll(position));
      } else {
        absent++;
      }
    }
    List<JsonNode> copies =
        listedCopies.stream().<JsonNode>mapMulti((copy, found) -> Optional.ofNullable(translate(copy, letters))
            .ifPresent(found)).toList();
    absent += listedCopies.size() - copies.size();
    // The copies come first, because only records of the topic can be delivered without being listed.
    if (send(COPIES, copies) < copies.size()) {
      throw new CommandFailure(ExitCode.FAILED, "its " + copies.size() + " redriven copies exceed the coordinator's "
          + "memory for queues; give the brokers a larger heap");
    }
    if (absent > 0) {
      warnings.accept("has lost " + absent + " unsettled records, which are not in the restored topics");
    }
    List<JsonNode> rest = unsettled.subList(send(UNSETTLED, unsettled), unsettled.size());
    for (JsonNode record : rest) {
      int partition = record.path("partition").asInt();
      next[partition] = Math.min(next[partition], record.path("offset").asLong());
    }
    if (!rest.isEmpty()) {
      warnings.accept("has more unsettled records than the coordinator's memory for queues allows, so it also delivers "
          + "the settled records after the first " + (unsettled.size() - rest.size()) + " of them again");
    }
    complete(next);
  }

  /** Returns a record with its restored offset, or null if it is not in the restored topic. */
  private static @Nullable ObjectNode translate(JsonNode record, @Nullable RestoredTopic contents) {
    int partition = record.path("partition").asInt();
    long offset = record.path("offset").asLong();
    return contents != null && partition < contents.partitionCount()
        && contents.translate(partition, offset + 1) > contents.translate(partition, offset)
            ? record.asObject().deepCopy().put("offset", contents.translate(partition, offset))
            : null;
  }

  /** Returns the number of leading records that the queue has accepted. */
  private int send(String field, List<JsonNode> records) {
    int sent = 0;
    while (sent < records.size()) {
      List<JsonNode> page = records.subList(sent, Math.min(records.size(), sent + PAGE_RECORDS));
      ObjectNode body = Json.object();
      body.putArray(field).addAll(page);
      int accepted = ClusterClient.checked(post(body)).json().path("accepted").asInt();
      sent += accepted;
      if (accepted < page.size()) {
        break;
      }
    }
    return sent;
  }

  private void complete(long[] next) {
    ObjectNode body = Json.object();
    body.set(NEXT_OFFSETS, array(next.length, partition -> next[partition]));
    if (letters != null) {
      body.set(DEAD_LETTERS, deadLetters(letters));
    }
    Reply reply = post(body);
    if (reply.status() == 403 && !body.path(DEAD_LETTERS).path(SIGNERS).isEmpty()) {
      body.withObjectProperty(DEAD_LETTERS).remove(SIGNERS);
      reply = post(body);
      warnings.accept("cannot redrive its restored dead letters, because this user lacks WRITE on topic "
          + queue.topic());
    }
    ClusterClient.checked(reply);
  }

  private ObjectNode deadLetters(RestoredTopic contents) {
    JsonNode source = stored.path(DEAD_LETTERS);
    int partitions = contents.partitionCount();
    ObjectNode result = Json.object();
    result.set(END_OFFSETS, array(partitions, contents::end));
    result.set(REDRIVE_OFFSETS, translateAll(source.path(REDRIVE_OFFSETS), contents));
    source.path("windows").valueStream().limit(partitions).forEach(result.withArrayProperty("windows")::add);
    source.path("late").forEach(letter -> result.withArrayProperty("late").add(letter));
    int surplus = Math.max(0, source.path(SIGNERS).size() - MAX_SIGNERS);
    source.path(SIGNERS).valueStream().skip(surplus).forEach(signer -> {
      ObjectNode restored = signer.asObject().deepCopy();
      restored.set(END_OFFSETS, signer.path(END_OFFSETS).isEmpty() ? array(partitions, contents::end)
          : translateAll(signer.path(END_OFFSETS), contents));
      restored.set("shifts", array(topic.partitionCount(),
          partition -> signer.path("shifts").path(partition).asLong() + topic.shift(partition)));
      result.withArrayProperty(SIGNERS).add(restored);
    });
    return result;
  }

  private static ArrayNode translateAll(JsonNode offsets, RestoredTopic contents) {
    return array(contents.partitionCount(),
        partition -> contents.translate(partition, offsets.path(partition).asLong()));
  }

  private static ArrayNode array(int partitions, IntToLongFunction offset) {
    ArrayNode offsets = Json.array();
    for (int partition = 0; partition < partitions; partition++) {
      offsets.add(offset.applyAsLong(partition));
    }
    return offsets;
  }

  private Reply post(JsonNode body) {
    return client.write("POST", queue.address().path("/checkpoint"), body);
  }
}
