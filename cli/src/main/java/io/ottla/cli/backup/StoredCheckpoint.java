package io.ottla.cli.backup;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.QueueAddress;
import io.ottla.cli.client.Reply;
import io.ottla.cli.terminal.Json;
import java.util.List;
import java.util.function.BiConsumer;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * A queue's unsettled records and its progress in the dead-letter topic, with the offsets of the source cluster. The
 * JSON is that of the REST API, with all pages joined.
 *
 * @param json a missing node if the backup has no checkpoint
 */
record StoredCheckpoint(JsonNode json) {
  static final String UNSETTLED = "unsettled";
  static final String COPIES = "copies";
  /** The field of an unsettled record with the position of the dead letter that it was redriven from. */
  static final String COPY = "copy";
  static final String NEXT_OFFSETS = "next_offsets";
  static final String DEAD_LETTERS = "dead_letters";
  static final String SIGNERS = "signers";
  static final String END_OFFSETS = "end_offsets";
  static final String REDRIVE_OFFSETS = "redrive_offsets";
  private static final int REPOSITIONED_CODE = 40_903;
  private static final int MAX_RESTARTS = 3;

  /** Reads all pages. */
  static StoredCheckpoint read(ClusterClient client, QueueAddress queue) {
    ObjectNode all = Json.object();
    String page = "";
    int restarts = 0;
    while (true) {
      Reply reply =
          client.read(queue.path("/checkpoint" + (page.isEmpty() ? "" : "?page=" + ClusterClient.segment(page))),
              ClusterClient.JSON);
      if (reply.errorCode() == REPOSITIONED_CODE && !page.isEmpty() && restarts++ < MAX_RESTARTS) {
        page = "";
        continue;
      }
      JsonNode body = ClusterClient.checked(reply).json();
      if (page.isEmpty()) {
        all = body.asObject().deepCopy();
      } else {
        for (String field : List.of(UNSETTLED, COPIES)) {
          body.path(field).forEach(all.withArrayProperty(field)::add);
        }
      }
      page = body.path("next_page").asString("");
      if (page.isEmpty()) {
        return new StoredCheckpoint(all.without("next_page"));
      }
    }
  }

  boolean isPresent() {
    return json.isObject();
  }

  /** Passes each partition and offset of the queue's topic that a restore translates. */
  void forEachOffset(BiConsumer<Integer, Long> action) {
    byPartition(json.path(NEXT_OFFSETS), action);
    ofRecords(json.path(UNSETTLED), action);
  }

  /** Passes each partition and offset of the dead-letter topic that a restore translates. */
  void forEachLetterOffset(BiConsumer<Integer, Long> action) {
    ofRecords(json.path(COPIES), action);
    ofRecords(json.path(UNSETTLED).findValues(COPY), action);
    byPartition(json.path(DEAD_LETTERS).path(REDRIVE_OFFSETS), action);
    json.path(DEAD_LETTERS).path(SIGNERS).forEach(signer -> byPartition(signer.path(END_OFFSETS), action));
  }

  private static void byPartition(JsonNode offsets, BiConsumer<Integer, Long> action) {
    for (int partition = 0; partition < offsets.size(); partition++) {
      action.accept(partition, offsets.path(partition).asLong());
    }
  }

  private static void ofRecords(Iterable<JsonNode> records, BiConsumer<Integer, Long> action) {
    for (JsonNode record : records) {
      action.accept(record.path("partition").asInt(), record.path("offset").asLong());
      action.accept(record.path("partition").asInt(), record.path("offset").asLong() + 1);
    }
  }
}
