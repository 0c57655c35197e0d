package io.ottla.broker.http.api.queue;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.Warnings;
import io.ottla.broker.http.api.docs.ApiDoc;
import io.ottla.broker.http.api.docs.ErrorResponse;
import io.ottla.broker.http.api.docs.RecordShapes.Required;
import io.ottla.broker.http.api.docs.ResponseHeader;
import io.ottla.broker.queue.AuthorizedQueues;
import io.ottla.broker.queue.QueueCall;
import io.ottla.broker.queue.core.Copies;
import io.ottla.broker.queue.core.ListedRecord;
import io.ottla.broker.queue.core.RecordAction;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.queue.QueueKind;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Lists the unsettled records of queues and subscriptions, cancels them, and makes them due. */
@RestController
@RequestMapping(produces = MediaTypes.JSON)
public final class QueueRecordsController {
  private static final String LIST = "Returns leased, delayed and retrying records in the order of partition and "
      + "offset, without leasing them. The work for a page is limited, so a page can be short or empty. Continue "
      + "until `next_cursor` is null.";
  private static final String CANCEL = "Settles a waiting record without a delivery or a dead letter. The record "
      + "stays in the topic. The request can be retried. The response has a warning if the record has been delivered.";
  private static final String DUE = "Ends the record's delay, or its wait for a retry.";
  private static final String STATE = "`leased`, `delayed` or `retrying`. The default is all three.";
  private static final String PARTITION = "Lists only this partition.";
  private static final String CURSOR = "The `next_cursor` of the previous response.";
  private static final String MAX_RECORDS = "From 1 to 1,000. The default is 100.";
  private static final String COPY = "True for a redriven copy, whose position is in the dead-letter topic.";
  private static final String CANCELLED = "This request or an earlier one has cancelled the record.";
  private static final String IS_DUE = "The record is due.";
  private static final Pattern POSITION = Pattern.compile("(\\d{1,10})-(\\d{1,18})");

  @Required({"partition", "offset", "state", "delivery_count"})
  record QueueRecord(int partition, long offset,
      @Schema(allowableValues = {
          "leased", "delayed", "retrying"}) String state,
      @Schema(description = "The number of deliveries so far.") int deliveryCount,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Schema(
          description = "Unless the record is leased. The present time if it is already due.") @Nullable Long dueAt,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Schema(
          description = "Only if the record is leased.") @Nullable Long leaseExpiresAt,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) @Schema(description = COPY) boolean copy){
    static QueueRecord of(ListedRecord record) {
      boolean leased = record.state() == ListedRecord.State.LEASED;
      return new QueueRecord(Copies.topicPartition(record.partition()), record.offset(),
          record.state().name().toLowerCase(Locale.ROOT), record.deliveries(), leased ? null : record.untilMs(),
          leased ? record.untilMs() : null, Copies.areIn(record.partition()));
    }
  }

  @ApiDoc(example = "{'records':[{'partition':0,'offset':42,'state':'delayed','delivery_count':0,"
      + "'due_at':1700000060000}],'next_cursor':null}")
  record QueueRecordList(List<QueueRecord> records,
      @Schema(description = "Null in the last page.") @Nullable String nextCursor) {}

  @Operation(operationId = "listQueueRecords", summary = "List a queue's unsettled records",
      description = LIST, tags = "Queues")
  @ApiDoc(errors = {ErrorResponse.NO_QUEUE, ErrorResponse.QUEUE_CONFLICT})
  @GetMapping("/queues/{queue}/records")
  ResponseEntity<QueueRecordList> listOfQueue(AuthorizedQueues queues, @PathVariable String queue,
      @Parameter(description = STATE) @RequestParam(required = false) @Nullable String state,
      @Parameter(description = PARTITION) @RequestParam(required = false) @Nullable Integer partition,
      @Parameter(description = CURSOR) @RequestParam(required = false) @Nullable String cursor,
      @Parameter(description = MAX_RECORDS) @RequestParam(name = "max_records",
          required = false) @Nullable Long maxRecords) {
    return page(queues.records(QueueKind.QUEUE, queue, states(state), partition, position(cursor),
        pageSize(maxRecords)));
  }

  @Operation(operationId = "cancelQueueRecord", summary = "Cancel a record of a queue",
      description = CANCEL, tags = "Queues")
  @ApiResponse(responseCode = "204", description = CANCELLED)
  @ApiDoc(headers = ResponseHeader.WARNING, errors = {ErrorResponse.NO_QUEUE_RECORD, ErrorResponse.RECORD_NOT_WAITING})
  @PostMapping("/queues/{queue}/records/{partition}/{offset}/cancel")
  ResponseEntity<Void> cancelInQueue(AuthorizedQueues queues, @PathVariable String queue,
      @PathVariable int partition, @PathVariable long offset,
      @Parameter(description = COPY) @RequestParam(defaultValue = "false") boolean copy) {
    return QueueResponses.done(queues.change(QueueKind.QUEUE, queue, RecordAction.CANCEL, partition, offset, copy));
  }

  @Operation(operationId = "makeQueueRecordDue", summary = "Make a record of a queue due now",
      description = DUE, tags = "Queues")
  @ApiResponse(responseCode = "204", description = IS_DUE)
  @ApiDoc(errors = {ErrorResponse.NO_QUEUE_RECORD, ErrorResponse.RECORD_NOT_WAITING})
  @PostMapping("/queues/{queue}/records/{partition}/{offset}/due")
  ResponseEntity<Void> dueInQueue(AuthorizedQueues queues, @PathVariable String queue,
      @PathVariable int partition, @PathVariable long offset,
      @Parameter(description = COPY) @RequestParam(defaultValue = "false") boolean copy) {
    return QueueResponses.done(queues.change(QueueKind.QUEUE, queue, RecordAction.DUE, partition, offset, copy));
  }

  @Operation(operationId = "listSubscriptionRecords", summary = "List a subscription's unsettled records",
      description = LIST, tags = "Subscriptions")
  @ApiDoc(errors = {ErrorResponse.NO_QUEUE, ErrorResponse.QUEUE_CONFLICT})
  @GetMapping("/subscriptions/{subscription}/records")
  ResponseEntity<QueueRecordList> listOfSubscription(AuthorizedQueues queues, @PathVariable String subscription,
      @Parameter(description = STATE) @RequestParam(required = false) @Nullable String state,
      @Parameter(description = PARTITION) @RequestParam(required = false) @Nullable Integer partition,
      @Parameter(description = CURSOR) @RequestParam(required = false) @Nullable String cursor,
      @Parameter(description = MAX_RECORDS) @RequestParam(name = "max_records",
          required = false) @Nullable Long maxRecords) {
    return page(queues.records(QueueKind.SUBSCRIPTION, subscription, states(state), partition, position(cursor),
        pageSize(maxRecords)));
  }

  @Operation(operationId = "cancelSubscriptionRecord", summary = "Cancel a record of a subscription",
      description = CANCEL, tags = "Subscriptions")
  @ApiResponse(responseCode = "204", description = CANCELLED)
  @ApiDoc(headers = ResponseHeader.WARNING, errors = {ErrorResponse.NO_QUEUE_RECORD, ErrorResponse.RECORD_NOT_WAITING})
  @PostMapping("/subscriptions/{subscription}/records/{partition}/{offset}/cancel")
  ResponseEntity<Void> cancelInSubscription(AuthorizedQueues queues, @PathVariable String subscription,
      @PathVariable int partition, @PathVariable long offset,
      @Parameter(description = COPY) @RequestParam(defaultValue = "false") boolean copy) {
    return QueueResponses
        .done(queues.change(QueueKind.SUBSCRIPTION, subscription, RecordAction.CANCEL, partition, offset, copy));
  }

  @Operation(operationId = "makeSubscriptionRecordDue", summary = "Make a record of a subscription due now",
      description = DUE, tags = "Subscriptions")
  @ApiResponse(responseCode = "204", description = IS_DUE)
  @ApiDoc(errors = {ErrorResponse.NO_QUEUE_RECORD, ErrorResponse.RECORD_NOT_WAITING})
  @PostMapping("/subscriptions/{subscription}/records/{partition}/{offset}/due")
  ResponseEntity<Void> dueInSubscription(AuthorizedQueues queues, @PathVariable String subscription,
      @PathVariable int partition, @PathVariable long offset,
      @Parameter(description = COPY) @RequestParam(defaultValue = "false") boolean copy) {
    return QueueResponses
        .done(queues.change(QueueKind.SUBSCRIPTION, subscription, RecordAction.DUE, partition, offset, copy));
  }

  private static List<ListedRecord.State> states(@Nullable String state) {
    return switch (state) {
      case null -> List.of(ListedRecord.State.values());
      case "leased", "delayed", "retrying" -> List.of(ListedRecord.State.valueOf(state.toUpperCase(Locale.ROOT)));
      default -> throw ErrorCode.INVALID_REQUEST.exception("'state' must be leased, delayed or retrying.");
    };
  }

  private static int pageSize(@Nullable Long maxRecords) {
    if (maxRecords != null && (maxRecords < 1 || maxRecords > 1000)) {
      throw ErrorCode.INVALID_REQUEST.exception("'max_records' must be from 1 to 1000.");
    }
    return maxRecords == null ? 100 : maxRecords.intValue();
  }

  private static QueueCall.RecordPosition position(@Nullable String cursor) {
    Matcher parts = POSITION.matcher(cursor == null || cursor.isEmpty() ? "0-0" : cursor);
    if (!parts.matches() || Long.parseLong(parts.group(1)) > Integer.MAX_VALUE) {
      throw ErrorCode.INVALID_REQUEST.exception("'cursor' must be the 'next_cursor' of an earlier response.");
    }
    return new QueueCall.RecordPosition(Integer.parseInt(parts.group(1)), Long.parseLong(parts.group(2)));
  }

  private static ResponseEntity<QueueRecordList> page(QueueCall.Listed listed) {
    QueueCall.RecordPosition next = listed.next();
    List<Integer> unavailable = listed.unavailable();
    return ResponseEntity.ok()
        .headers(Warnings.headers(unavailable.isEmpty() ? List.of()
            : List.of("Delayed records may be missing, because " + unavailable.size()
                + " of the partitions cannot be read, such as partition " + unavailable.getFirst() + ".")))
        .body(new QueueRecordList(listed.records().stream().map(QueueRecord::of).toList(),
            next == null ? null : next.partition() + "-" + next.offset()));
  }
}
