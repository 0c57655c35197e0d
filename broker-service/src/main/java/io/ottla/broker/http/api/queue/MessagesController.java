package io.ottla.broker.http.api.queue;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import io.ottla.broker.http.api.ApiFilter;
import io.ottla.broker.http.api.ClientListener;
import io.ottla.broker.http.api.EmbeddedFormat;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.QueryParameters;
import io.ottla.broker.http.api.Warnings;
import io.ottla.broker.http.api.docs.ApiDoc;
import io.ottla.broker.http.api.docs.ErrorResponse;
import io.ottla.broker.http.api.docs.QueryOrBody;
import io.ottla.broker.http.api.docs.QueueTopic;
import io.ottla.broker.http.api.docs.RecordSchemas;
import io.ottla.broker.http.api.docs.RecordShapes.Required;
import io.ottla.broker.http.api.records.read.DecodeParameter;
import io.ottla.broker.http.api.records.read.RecordFormat;
import io.ottla.broker.queue.AuthorizedQueues;
import io.ottla.broker.queue.ReceiveCommand;
import io.ottla.broker.queue.core.Lease;
import io.ottla.broker.queue.core.Message;
import io.ottla.broker.queue.core.QueuePartition;
import io.ottla.broker.queue.core.Settlement;
import io.ottla.broker.records.decode.Decoding;
import io.ottla.broker.records.decode.Decodings;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.http.HttpError;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.metadata.queue.QueueKind;
import io.ottla.common.metadata.queue.QueueSettings;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.enums.ParameterIn;
import io.swagger.v3.oas.annotations.media.ArraySchema;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** The requests of a queue's workers: they receive records and settle them. */
@RestController
@RequestMapping(path = "/queues/{queue}", produces = MediaTypes.JSON)
@Tag(name = "Queues")
public final class MessagesController {
  private static final int MAX_RECORDS = 1000;
  private static final int MAX_REASON_LENGTH = 1024;
  private static final int MAX_RECEIPT_LENGTH = 200;
  private static final String RECEIPTS = "From 1 to 1,000 receipts.";
  private static final String SETTLED = "At least one receipt was accepted. Otherwise the response has the status and "
      + "the error of the first receipt, and also `results`.";
  private static final String REPLACE = " Replace the example's receipt with one from `receive`.";

  private final NodeConfig.HttpLimits limits;
  private final Decodings decodings;

  MessagesController(NodeConfig config, Decodings decodings) {
    this.decodings = decodings;
    limits = config.http();
  }

  @Schema(description = "A record, as a read returns it, with its lease.")
  @ApiDoc(example = "{'topic':'orders','key':'user-7','value':{'amount':12},'partition':0,'offset':42,"
      + "'timestamp':1700000000000,'receipt':'AAAAAAAAAAAAAAAAAAAAKg','delivery_count':1,"
      + "'lease_expires_at':1700000030000}")
  @Required({"topic", "key", "value", "partition", "offset", "timestamp", "receipt", "delivery_count",
      "lease_expires_at"})
  record ReceivedRecord(String topic, Object key, Object value, int partition, long offset, long timestamp,
      List<ReceivedHeader> headers, @Schema(allowableValues = {"text", "base64"}) String keyEncoding,
      @Schema(allowableValues = {"text", "base64"}) String valueEncoding,
      @Schema(description = RecordSchemas.SCHEMA_ID) int keySchemaId,
      @Schema(description = RecordSchemas.SCHEMA_ID) int valueSchemaId,
      @Schema(description = RecordSchemas.MESSAGE_NAME) String keyMessage,
      @Schema(description = RecordSchemas.MESSAGE_NAME) String valueMessage,
      @Schema(description = RecordSchemas.DECODE_ERROR) String keyDecodeError,
      @Schema(description = RecordSchemas.DECODE_ERROR) String valueDecodeError,
      @Schema(description = RecordSchemas.DECODED) String keyDecoded,
      @Schema(description = RecordSchemas.DECODED) String valueDecoded, String receipt,
      @Schema(description = "Counted from 1.") int deliveryCount, long leaseExpiresAt){}

  record ReceivedHeader(String key, @Schema(description = "In base64.") @Nullable String value) {}

  record AckRequest(@Schema(description = RECEIPTS) List<String> receipts) {}

  @Required("receipts")
  record ReleaseRequest(@Schema(description = RECEIPTS) List<String> receipts,
      @Schema(minimum = "0", maximum = "604800000",
          description = "The default is the queue's wait for this delivery.") Long delayMs,
      @Schema(maxLength = MAX_REASON_LENGTH,
          description = "Stored in the dead letter if this was the last delivery.") String reason,
      @Schema(defaultValue = "true",
          description = "False returns records that were not processed: their deliveries do not count, and they are "
              + "available immediately or after `delay_ms`.") Boolean countDelivery) {}

  @Required("receipts")
  record ExtendRequest(@Schema(description = RECEIPTS) List<String> receipts,
      @Schema(minimum = "1000", maximum = "43200000",
          description = "The default is the queue's `lease_ms`.") Long leaseMs) {}

  @Required("receipts")
  record RejectRequest(@Schema(description = RECEIPTS) List<String> receipts,
      @Schema(maxLength = MAX_REASON_LENGTH, description = "Stored in the dead letters.") String reason) {}

  @Required({"receipt", "error_code", "error"})
  record ReceiptResult(String receipt, @JsonProperty("error_code") @Nullable Integer errorCode, @Nullable String error,
      @JsonProperty("lease_expires_at") @JsonInclude(JsonInclude.Include.NON_NULL) @Schema(
          description = "Only for an extended lease.") @Nullable Long leaseExpiresAt) {}

  @ApiDoc(example = "{'results':[{'receipt':'AAAAAAAAAAAAAAAAAAAAKg','error_code':null,'error':null}]}")
  record ReceiptResults(
      @Schema(description = "One entry per receipt, in the order of the request.") List<ReceiptResult> results) {}

  @Operation(operationId = "receive", summary = "Receive records from a queue", description = """
      Leases available records, and returns as soon as there is one. No other worker gets a record during its lease, \
      even after a broker has failed. Settle each record with its receipt, or it is delivered again.""")
  @Parameter(name = "max_records", in = ParameterIn.QUERY, description = "The limit for the number of records.",
      schema = @Schema(implementation = Integer.class, minimum = "1", maximum = "1000", defaultValue = "1"))
  @Parameter(name = "timeout", in = ParameterIn.QUERY,
      description = "The milliseconds to wait if no record is available.",
      schema = @Schema(implementation = Integer.class, minimum = "0", defaultValue = "0"))
  @Parameter(name = "lease_ms", in = ParameterIn.QUERY, description = "Overrides the queue's `lease_ms`.",
      schema = @Schema(implementation = Integer.class, minimum = "1000", maximum = "43200000"))
  @Parameter(name = "max_bytes", in = ParameterIn.QUERY,
      description = "The limit for the bytes of keys and values, which the first record may exceed.",
      schema = @Schema(implementation = Integer.class, minimum = "1", defaultValue = "1048576"))
  @Parameter(name = "format", in = ParameterIn.QUERY,
      description = "The encoding of keys and values. A record that it cannot represent is returned in the format "
          + "`auto`.",
      schema = @Schema(implementation = String.class, allowableValues = {"auto", "json", "text", "binary"},
          defaultValue = "auto"))
  @DecodeParameter.Described
  @ApiResponse(responseCode = "200", description = "The leased records. The array may be empty.",
      content = @Content(mediaType = MediaTypes.JSON,
          array = @ArraySchema(schema = @Schema(implementation = ReceivedRecord.class))))
  @ApiDoc(errors = ErrorResponse.NO_QUEUE)
  @QueryOrBody
  @PostMapping("/receive")
  void receive(AuthorizedQueues queues, @PathVariable String queue, HttpServletRequest request,
      HttpServletResponse response) throws IOException {
    // The parameters of this request include the fields of its body.
    AuthorizedQueues.Found found =
        queues.onTopic(QueryParameters.text(request, QueueTopic.PARAMETER)).readable(QueueKind.QUEUE, queue);
    EmbeddedFormat format = Objects.requireNonNullElse(QueryParameters.format(request), EmbeddedFormat.AUTO);
    ReceiveCommand command = new ReceiveCommand(
        QueryParameters.number(request, "max_records", 1, 1, MAX_RECORDS),
        QueryParameters.number(request, "max_bytes", 1024 * 1024, 1, limits.maxBodyBytes()),
        QueryParameters.number(request, "lease_ms", 0, QueueSettings.MIN_LEASE_MS, QueueSettings.MAX_LEASE_MS),
        QueryParameters.number(request, "timeout", 0, 0, limits.maxPollWaitMs()));
    Decoding decoding = DecodeParameter.decoding(decodings, request, format);
    HeldMemory memory = ApiFilter.memory(request);
    List<Message> messages = queues.receive(found, command, memory);
    MessagesJson json;
    try {
      json = new MessagesJson(found, messages, RecordFormat.of(request, format, decodings),
          decoding.page(command.maxBytes(), memory), memory);
      List<Lease> excess = messages.subList(json.count(), messages.size()).stream().map(Message::lease).toList();
      if (!excess.isEmpty()) { // the coordinator knows only the stored size of the records
        queues.settle(found, excess, Settlement.RETURN);
      }
    } catch (OttlaException e) {
      queues.giveBack(found, messages);
      throw e;
    }
    json.writeTo(request, response);
  }

  @Operation(operationId = "ack", summary = "Acknowledge records",
      description = "The records are never delivered again. Repeating the request succeeds." + REPLACE)
  @ApiResponse(responseCode = "200", description = SETTLED, useReturnTypeSchema = true)
  @ApiDoc(example = "{'receipts':['RECEIPT']}", errors = {ErrorResponse.NO_QUEUE, ErrorResponse.LEASE_LOST})
  @PostMapping("/ack")
  ResponseEntity<ReceiptResults> ack(AuthorizedQueues queues, @PathVariable String queue, @RequestBody AckRequest body,
      ClientListener listener) {
    return settle(queues, queue, body.receipts(), Settlement.ACK, listener);
  }

  @Operation(operationId = "release", summary = "Release records for another delivery",
      description = "A record whose last allowed delivery is released is dead." + REPLACE)
  @ApiResponse(responseCode = "200", description = SETTLED, useReturnTypeSchema = true)
  @ApiDoc(example = "{'receipts':['RECEIPT'],'delay_ms':0}",
      errors = {ErrorResponse.NO_QUEUE, ErrorResponse.LEASE_LOST})
  @QueryOrBody
  @PostMapping("/release")
  ResponseEntity<ReceiptResults> release(AuthorizedQueues queues, @PathVariable String queue,
      @RequestBody ReleaseRequest body,
      ClientListener listener) {
    long delayMs = QueueFields.number("delay_ms", body.delayMs(), Settlement.DEFAULT, 0, QueueSettings.MAX_DELAY_MS);
    Settlement.Action action =
        Boolean.FALSE.equals(body.countDelivery()) ? Settlement.Action.RETURN : Settlement.Action.RELEASE;
    return settle(queues, queue, body.receipts(),
        new Settlement(action, delayMs, reason(body.reason(), "The last delivery was released.")), listener);
  }

  @Operation(operationId = "extend", summary = "Extend leases",
      description = "Each lease ends `lease_ms` from now, and keeps its receipt." + REPLACE)
  @ApiResponse(responseCode = "200", description = SETTLED, useReturnTypeSchema = true)
  @ApiDoc(example = "{'receipts':['RECEIPT'],'lease_ms':30000}",
      errors = {ErrorResponse.NO_QUEUE, ErrorResponse.LEASE_LOST})
  @QueryOrBody
  @PostMapping("/extend")
  ResponseEntity<ReceiptResults> extend(AuthorizedQueues queues, @PathVariable String queue,
      @RequestBody ExtendRequest body,
      ClientListener listener) {
    return settle(queues, queue, body.receipts(),
        new Settlement(Settlement.Action.EXTEND, QueueFields.leaseMs(body.leaseMs(), Settlement.DEFAULT), ""),
        listener);
  }

  @Operation(operationId = "reject", summary = "Reject records",
      description = "The records are dead, and are copied to the dead-letter topic if the queue has one." + REPLACE)
  @ApiResponse(responseCode = "200", description = SETTLED, useReturnTypeSchema = true)
  @ApiDoc(example = "{'receipts':['RECEIPT'],'reason':'The amount is negative.'}",
      errors = {ErrorResponse.NO_QUEUE, ErrorResponse.LEASE_LOST})
  @QueryOrBody
  @PostMapping("/reject")
  ResponseEntity<ReceiptResults> reject(AuthorizedQueues queues, @PathVariable String queue,
      @RequestBody RejectRequest body,
      ClientListener listener) {
    String reason = reason(body.reason(), "");
    return settle(queues, queue, body.receipts(), new Settlement(Settlement.Action.REJECT, Settlement.DEFAULT, reason),
        listener);
  }

  private static ResponseEntity<ReceiptResults> settle(AuthorizedQueues queues, String name,
      @Nullable List<String> given,
      Settlement how,
      ClientListener listener) {
    AuthorizedQueues.Found found = queues.readable(QueueKind.QUEUE, name);
    List<String> receipts = validated(given);
    List<Optional<Lease>> parsed =
        receipts.stream().map(receipt -> Optional.ofNullable(Receipt.parse(found.queue(), receipt))).toList();
    List<Lease> leases = parsed.stream().flatMap(Optional::stream).toList();
    AuthorizedQueues.Settled settled =
        leases.isEmpty() ? new AuthorizedQueues.Settled(List.of(), List.of()) : queues.settle(found, leases, how);
    Iterator<Long> outcomes = settled.results().iterator();
    List<ReceiptResult> results = new ArrayList<>();
    for (int i = 0; i < receipts.size(); i++) {
      long outcome = parsed.get(i).isPresent() ? outcomes.next() : QueuePartition.LOST;
      ErrorCode error = error(parsed.get(i));
      results.add(outcome == QueuePartition.LOST
          ? new ReceiptResult(receipts.get(i), listener.errorCode(HttpError.of(error)), message(error), null)
          : new ReceiptResult(receipts.get(i), null, null, outcome == 0 ? null : outcome));
    }
    if (results.stream().allMatch(result -> result.error() != null)) {
      ErrorCode first = error(parsed.getFirst());
      throw new OttlaException(first, message(first), Map.of("results", results));
    }
    return ResponseEntity.ok().headers(Warnings.headers(settled.warnings())).body(new ReceiptResults(results));
  }

  private static String reason(@Nullable String given, String absent) {
    if (given != null && given.codePointCount(0, given.length()) > MAX_REASON_LENGTH) {
      throw ErrorCode.INCOMPLETE_REQUEST.exception("'reason' may have at most " + MAX_REASON_LENGTH + " characters.");
    }
    return Objects.requireNonNullElse(given, absent);
  }

  private static List<String> validated(@Nullable List<String> given) {
    List<String> receipts = QueueFields.required("receipts", given);
    if (receipts.isEmpty() || receipts.size() > MAX_RECORDS) {
      throw ErrorCode.INCOMPLETE_REQUEST.exception("'receipts' must have from 1 to " + MAX_RECORDS + " receipts.");
    }
    if (receipts.stream().anyMatch(receipt -> receipt == null || receipt.length() > MAX_RECEIPT_LENGTH)) {
      throw ErrorCode.MALFORMED_BODY
          .exception("A receipt must be a string of at most " + MAX_RECEIPT_LENGTH + " characters.");
    }
    return receipts;
  }

  /** Returns the error of a receipt that was not accepted. */
  private static ErrorCode error(Optional<Lease> lease) {
    return lease.isPresent() ? ErrorCode.LEASE_LOST : ErrorCode.INVALID_REQUEST;
  }

  private static String message(ErrorCode error) {
    return error == ErrorCode.LEASE_LOST
        ? "The lease is lost: the record was released, settled or delivered again, or the queue was repositioned."
        : "The receipt is malformed or belongs to another queue.";
  }
}
