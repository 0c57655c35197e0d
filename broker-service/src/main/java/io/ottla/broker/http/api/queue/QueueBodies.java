package io.ottla.broker.http.api.queue;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.ottla.broker.http.api.docs.ApiDoc;
import io.ottla.broker.http.api.docs.RecordShapes.Required;
import io.ottla.broker.queue.AuthorizedQueues;
import io.ottla.broker.queue.QueueAdmin;
import io.ottla.broker.queue.QueueCall;
import io.ottla.broker.queue.QueueStart;
import io.ottla.broker.queue.core.QueueCounts;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.queue.QueueKind;
import io.swagger.v3.oas.annotations.media.Schema;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The request and response bodies that queues and subscriptions share. */
final class QueueBodies {
  private QueueBodies() {
  }

  @Schema(name = "QueueCounts", description = "Null in a list or after a change if the coordinator has not responded.")
  @Required({"available", "leased", "delayed", "dead"})
  record Counts(
      @Schema(description = "Includes the offsets that the queue has not looked at yet.") long available, long leased,
      long delayed, @Schema(description = "The running total of dead records.") long dead,
      @Schema(description = "The running total of the records that were removed from the topic before they were "
          + "settled.") long lost,
      @Schema(description = "The dead records that are not yet in the dead-letter topic.") long pendingDeadLetters,
      @Schema(description = "The running total of the records that did not match the filter.") long filtered,
      @Schema(description = "The running total of cancelled records.") long cancelled,
      @Schema(description = "The records that wait for an earlier record of their key.") long waitingForKey) {
    static @Nullable Counts of(QueueCall.@Nullable Status status) {
      if (status == null) {
        return null;
      }
      QueueCounts counts = status.counts();
      return new Counts(counts.available(), counts.leased(), counts.delayed(), counts.dead(), counts.lost(),
          counts.dying(), counts.filtered(), counts.cancelled(), counts.waitingForKey());
    }
  }

  @Schema(name = "KeyBacklog", description = "A key whose backlog stops an ordered queue from reading ahead.")
  @Required({"partition", "offset", "waiting"})
  record Backlog(int partition, @Schema(description = "The key's first unsettled record.") long offset,
      @Schema(description = "The number of the key's records that wait.") int waiting) {
    static List<Backlog> of(QueueCall.@Nullable Status status) {
      return status == null || status.keyBacklogs() == null ? List.of()
          : status.keyBacklogs().stream().map(one -> new Backlog(one.partition(), one.offset(), one.waiting()))
              .toList();
    }
  }

  @Schema(name = "QueueSeek")
  @Required({})
  record Seek(@Schema(types = {
      "string", "integer"}, description = QueueFields.START) Object to,
      @Schema(
          description = "Instead of `to`: an offset for each partition, starting with partition "
              + "0. A partition without one is not repositioned.") List<Long> positions){
    QueueStart start() {
      if (positions == null) {
        return QueueFields.start("to", QueueFields.required("to", to));
      }
      if (to != null || positions.stream().anyMatch(offset -> offset == null || offset < 0)) {
        throw ErrorCode.INCOMPLETE_REQUEST
            .exception("'positions' must contain offsets of at least 0, and cannot be combined with 'to'.");
      }
      return new QueueStart.AtOffsets(positions);
    }
  }

  @Schema(name = "QueuePositions")
  @ApiDoc(example = "{'positions':[42,17,0]}")
  record Positions(
      @Schema(description = "For each partition, the lowest offset that is not settled.") List<Long> positions) {
    static Positions of(QueueAdmin.Described queue) {
      return new Positions(Objects.requireNonNull(queue.status()).positions());
    }
  }

  @Required({})
  record RedriveRequest(@Schema(minimum = "1", maximum = "10000", defaultValue = "1000") Long maxRecords) {}

  @ApiDoc(example = "{'redriven':3,'missing':0}")
  @Required({"redriven", "missing"})
  record RedriveResult(int redriven,
      @Schema(description = "The dead letters without an original and a complete, signed copy.") int missing,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) @Schema(
          description = "True if the request stopped before the end of the dead-letter topic.") boolean more,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) @Schema(
          description = "The dead letters that were deleted or compacted before a redrive.") int removed) {
    static RedriveResult of(AuthorizedQueues queues, QueueKind kind, String name, @Nullable RedriveRequest body) {
      QueueCall.Redriven result = queues.redrive(kind, name,
          (int) QueueFields.number("max_records", body == null ? null : body.maxRecords(), 1000, 1, 10_000));
      return new RedriveResult(result.redriven(), result.missing(), result.more(), result.removed());
    }
  }
}
