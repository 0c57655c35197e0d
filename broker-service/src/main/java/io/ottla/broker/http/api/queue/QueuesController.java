package io.ottla.broker.http.api.queue;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.ottla.broker.group.GroupAdmin;
import io.ottla.broker.group.core.ShareMessages.Subscriber;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.Warnings;
import io.ottla.broker.http.api.docs.ApiDoc;
import io.ottla.broker.http.api.docs.ErrorResponse;
import io.ottla.broker.http.api.docs.QueryOrBody;
import io.ottla.broker.http.api.docs.RecordShapes.Required;
import io.ottla.broker.http.api.docs.ResponseHeader;
import io.ottla.broker.queue.AuthorizedQueues;
import io.ottla.broker.queue.QueueAdmin;
import io.ottla.broker.queue.QueueCall;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueKind;
import io.ottla.common.metadata.queue.QueueSettings;
import io.ottla.common.security.AclOperation;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.PutMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Creates, describes, repositions and deletes queues. */
@RestController
@RequestMapping(path = "/queues", produces = MediaTypes.JSON)
@Tag(name = "Queues")
public final class QueuesController {
  @Required("topic")
  // A client may send a description back without removing the fields that it does not know.
  @JsonIgnoreProperties({"needs_owner", "blocked_reason", "dead_letter_error", "read_error", "restoring",
      "key_backlogs", "members"})
  @SuppressWarnings("NullableOptional") // null is an absent field, and an empty value is a JSON null
  record QueueRequest(String topic,
      @Schema(types = {
          "string", "integer"},
          description = QueueFields.START
              + " The default is `earliest`. It applies only when the queue is created.") Object start,
      @Schema(minimum = "1000", maximum = "43200000", defaultValue = "30000") Long leaseMs,
      @Schema(minimum = "1", maximum = "1000",
          description = "The default is 1000 without a dead-letter topic. With one, it is 5, or as many as needed to "
              + "use all waits of `retry_ms`.") Long maxDeliveries,
      @Schema(minimum = "0", maximum = "604800000",
          description = "The same wait after each release or expired lease.") Long retryDelayMs,
      @Schema(description = QueueFields.DEAD_LETTER_TOPIC) @Nullable String deadLetterTopic,
      @Schema(minimum = "1", maximum = "100000", defaultValue = "2000",
          description = "The limit for leased records in each partition.") Long maxInFlight,
      @Schema(description = "Instead of `retry_delay_ms`: up to 20 waits of up to 7 days, for the first, the second "
          + "and each further failed delivery. The last wait repeats. The default is 1 s, 5 s, 30 s, 2 min and "
          + "10 min without a dead-letter topic, and no wait with one.") List<Long> retryMs,
      @Schema(allowableValues = {"none", "key"}, defaultValue = "none",
          description = QueueFields.ORDERING) @Nullable String ordering,
      @Schema(description = QueueFields.FILTER) @Nullable Optional<String> filter,
      @Schema(description = "Has no effect: use `pause` and `resume`. A client can send a description's value "
          + "back. `true` is rejected unless the queue is paused.") @Nullable Boolean paused,
      @Schema(description = "Has no effect: use the query parameter. A client can send a description's value "
          + "back.") @Nullable Boolean shareGroup,
      @Schema(description = "For restores: if false, retention does not wait for a queue that the request creates "
          + "with the query parameter `share_group`.") @Nullable Boolean holdsRetention,
      @Schema(description = QueueFields.REQUEST_OWNER) @Nullable String owner){
    QueueSettings settings() {
      List<Long> waits = RetryFields.schedule(retryDelayMs, retryMs, deadLetterTopic != null);
      int deliveries = deadLetterTopic == null ? QueueSettings.MAX_DELIVERIES : Math.max(5, waits.size() + 1);
      return new QueueSettings((int) QueueFields.leaseMs(leaseMs, 30_000),
          (int) QueueFields.number("max_deliveries", maxDeliveries, deliveries, 1, QueueSettings.MAX_DELIVERIES),
          waits, deadLetterTopic,
          (int) QueueFields.number("max_in_flight", maxInFlight, 2000, 1, 100_000), QueueFields.ordered(ordering),
          QueueFields.filter(filter == null ? null : filter.orElse(null)));
    }

    void requireApplicableTo(@Nullable QueueDefinition current) {
      QueueFields.requireDeliverySettings(current, ordering != null, filter != null, true);
      if (Boolean.TRUE.equals(paused) && (current == null || !current.pausedNow())) {
        throw ErrorCode.INCOMPLETE_REQUEST
            .exception("'paused' cannot pause a queue. Remove the field, and use the queue's endpoint 'pause'.");
      }
    }
  }

  @Schema(name = "ShareConsumer")
  @Required({"member_id", "client_id", "client_host"})
  record Member(String memberId, String clientId, String clientHost) {}

  @Schema(name = "Queue")
  @ApiDoc(example = "{'name':'jobs','topic':'orders','start':'earliest','lease_ms':30000,'max_deliveries':1000,"
      + "'retry_delay_ms':1000,'dead_letter_topic':null,'max_in_flight':2000,'ordering':'none','filter':null,"
      + "'paused':false,'counts':{'available':7,'leased':2,'delayed':0,'dead':1}}")
  @Required({"name", "topic", "start", "lease_ms", "max_deliveries", "retry_delay_ms", "dead_letter_topic",
      "max_in_flight", "ordering", "filter", "paused", "counts"})
  record QueueResource(String name, String topic, @Schema(types = {
      "string", "integer"}) Object start, int leaseMs,
      int maxDeliveries, @Schema(description = "The first wait.") long retryDelayMs,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) @Schema(
          description = "All waits. Absent if the queue has only one.") List<Long> retryMs,
      @Nullable String deadLetterTopic, int maxInFlight,
      @Schema(allowableValues = {"none", "key"}, description = QueueFields.ORDERING) String ordering,
      @Schema(description = QueueFields.FILTER) @Nullable String filter,
      @Schema(description = "True while the queue leases no records.") boolean paused,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) @Schema(
          description = "True if the queue was created for a share group.") boolean shareGroup,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Schema(description = "False if retention and compaction do not wait "
          + "for the queue, and otherwise absent. A `PUT` makes them wait.") @Nullable Boolean holdsRetention,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Schema(description = QueueFields.OWNER) @Nullable String owner,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) @Schema(description = QueueFields.NEEDS_OWNER) boolean needsOwner,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Schema(
          description = QueueFields.BLOCKED_REASON) @Nullable String blockedReason,
      QueueBodies.@Nullable Counts counts,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) List<QueueBodies.Backlog> keyBacklogs,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Schema(
          description = QueueFields.DEAD_LETTER_ERROR) @Nullable String deadLetterError,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Schema(
          description = QueueFields.READ_ERROR) @Nullable String readError,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) @Schema(
          description = "The partitions without a leader, whose new records are not "
              + "counted.") List<Integer> unavailablePartitions,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) @Schema(description = QueueFields.RESTORING) boolean restoring,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) @Schema(
          description = "The Kafka share consumers of the queue. Absent if there are none, in a list, and in the "
              + "response to `PUT`.") List<Member> members){
    static QueueResource of(QueueAdmin.Described described) {
      return withMembers(described, List.of());
    }

    static QueueResource withMembers(QueueAdmin.Described described, List<Subscriber> members) {
      QueueDefinition queue = described.found().queue();
      QueueSettings settings = queue.settings();
      QueueCall.Status status = described.status();
      return new QueueResource(queue.name(), described.found().topic(), QueueFields.start(queue), settings.leaseMs(),
          settings.maxDeliveries(), settings.retryDelayMs(1),
          settings.retryDelaysMs().size() > 1 ? settings.retryDelaysMs() : List.of(), described.deadLetterTopic(),
          settings.maxInFlight(), QueueFields.ordering(settings), settings.filter(), queue.pausedNow(),
          queue.ofShareGroup(), queue.holdsRetention() ? null : false,
          described.owner(), described.needsOwner(), described.blockedReason(),
          QueueBodies.Counts.of(status), QueueBodies.Backlog.of(status), described.deadLetterError(),
          status == null ? null : status.readError(),
          status == null ? List.of() : status.unavailable(),
          status != null && status.restoring(),
          members.stream().map(one -> new Member(one.id(), one.clientId(), one.host())).toList());
    }
  }

  @ApiDoc(example = "{'queues':[]}")
  record QueueList(List<QueueResource> queues) {}

  @Operation(operationId = "listQueues", summary = "List queues")
  @GetMapping
  QueueList list(QueueAdmin queues) {
    return new QueueList(queues.list(QueueKind.QUEUE).stream().map(QueueResource::of).toList());
  }

  @Operation(operationId = "putQueue", summary = "Create a queue, or replace its settings", description = """
      A queue hands out the records of a topic to any number of workers, and removes nothing from the topic. Absent \
      settings get their defaults, but a stored `ordering` or `filter` must be specified. Queues share their names \
      with consumer groups and subscriptions.""")
  @ApiResponse(responseCode = "200", description = "The queue existed.", useReturnTypeSchema = true)
  @ApiResponse(responseCode = "201", description = "The queue was created.", useReturnTypeSchema = true)
  @ApiDoc(example = "{'topic':'orders','lease_ms':30000,'retry_ms':[1000,10000,60000,600000]}",
      headers = ResponseHeader.WARNING, errors = ErrorResponse.QUEUE_CONFLICT)
  @PutMapping("/{queue}")
  ResponseEntity<QueueResource> put(QueueAdmin queues, @PathVariable String queue, @RequestBody QueueRequest body,
      @Parameter(description = "If true, a new queue is that of a share group: its name can be any group id, and can "
          + "have queues for other topics.") @RequestParam(name = "share_group",
              defaultValue = "false") boolean shareGroup) {
    String topic = QueueFields.required("topic", body.topic());
    List<String> warnings = new ArrayList<>();
    boolean holds = !Boolean.FALSE.equals(body.holdsRetention());
    QueueAdmin.Put put = queues.put(queue, topic, QueueFields.start("start", body.start()), body.settings(), null,
        shareGroup, holds, body::requireApplicableTo);
    int waits = body.retryMs() == null ? 0 : body.retryMs().size();
    if (waits > 1 && body.maxDeliveries() != null && waits >= body.maxDeliveries()) {
      warnings.add("'retry_ms' has " + waits + " waits, but a record is dead after " + body.maxDeliveries()
          + " deliveries. To use all waits, set 'max_deliveries' to at least " + (waits + 1) + ".");
    }
    if (Boolean.FALSE.equals(body.paused()) && put.description().found().queue().pausedNow()) {
      warnings.add("'paused' is ignored. To resume the queue, use its endpoint 'resume'.");
    }
    if (body.shareGroup() != null && body.shareGroup() != put.description().found().queue().ofShareGroup()) {
      warnings.add("'share_group' in the body is ignored. To set it, create the queue with the query parameter "
          + "'share_group'.");
    }
    if (!holds && put.description().found().queue().holdsRetention()) {
      warnings.add("'holds_retention' is ignored, so retention waits for this queue. The field applies only to a new "
          + "queue with the query parameter 'share_group'.");
    }
    return QueueResponses.saved(put, body.owner(), warnings).body(QueueResource.of(put.description()));
  }

  @Operation(operationId = "describeQueue", summary = "Get a queue's settings and counts")
  @ApiDoc(headers = ResponseHeader.WARNING, errors = ErrorResponse.NO_QUEUE)
  @GetMapping("/{queue}")
  ResponseEntity<QueueResource> describe(QueueAdmin queues, GroupAdmin groups, @PathVariable String queue) {
    QueueAdmin.Described described = queues.describe(QueueKind.QUEUE, queue);
    Optional<List<Subscriber>> members = groups.shareConsumers(queue, described.found().topic());
    return ResponseEntity.ok().headers(Warnings.headers(members.isPresent() ? List.of()
        : List.of("'members' is omitted, because the group's coordinator is unavailable or loading.")))
        .body(QueueResource.withMembers(described, members.orElse(List.of())));
  }

  @Operation(operationId = "deleteQueue", summary = "Delete a queue", description = "The topic's records are kept.")
  @ApiResponse(responseCode = "204", description = "The queue was deleted.")
  @ApiDoc(errors = {ErrorResponse.NO_QUEUE, ErrorResponse.QUEUE_HAS_MEMBERS})
  @DeleteMapping("/{queue}")
  ResponseEntity<Void> delete(QueueAdmin queues, AuthorizedQueues lookup, GroupAdmin groups,
      @PathVariable String queue) {
    AuthorizedQueues.Found found = lookup.find(QueueKind.QUEUE, queue, AclOperation.DELETE);
    groups.requireNoShareConsumers(found.queue(), found.topic());
    queues.delete(QueueKind.QUEUE, queue);
    return ResponseEntity.noContent().build();
  }

  @Operation(operationId = "pauseQueue", summary = "Pause a queue",
      description = "Workers can still settle their records. Their receive requests wait until the queue is resumed.")
  @ApiResponse(responseCode = "204", description = "The queue leases no further records.")
  @ApiDoc(errors = {ErrorResponse.NO_QUEUE, ErrorResponse.QUEUE_CONFLICT})
  @PostMapping("/{queue}/pause")
  ResponseEntity<Void> pause(QueueAdmin queues, @PathVariable String queue) {
    return QueueResponses.done(queues.setQueuePaused(queue, true));
  }

  @Operation(operationId = "resumeQueue", summary = "Resume a paused queue")
  @ApiResponse(responseCode = "204", description = "The queue leases records.")
  @ApiDoc(errors = {ErrorResponse.NO_QUEUE, ErrorResponse.QUEUE_CONFLICT})
  @PostMapping("/{queue}/resume")
  ResponseEntity<Void> resume(QueueAdmin queues, @PathVariable String queue) {
    return QueueResponses.done(queues.setQueuePaused(queue, false));
  }

  @Operation(operationId = "queuePositions", summary = "Get a queue's position in each partition")
  @ApiDoc(errors = ErrorResponse.NO_QUEUE)
  @GetMapping("/{queue}/positions")
  QueueBodies.Positions positions(QueueAdmin queues, @PathVariable String queue) {
    return QueueBodies.Positions.of(queues.describe(QueueKind.QUEUE, queue));
  }

  @Operation(operationId = "seekQueue", summary = "Replay or purge a queue",
      description = "The repositioned partitions get new delivery counts, and their receipts become invalid.")
  @ApiResponse(responseCode = "204", description = "The queue was repositioned.")
  @ApiDoc(example = "{'to':'earliest'}", errors = ErrorResponse.NO_QUEUE)
  @PostMapping("/{queue}/seek")
  ResponseEntity<Void> seek(QueueAdmin queues, @PathVariable String queue, @RequestBody QueueBodies.Seek body) {
    return QueueResponses.done(queues.seek(QueueKind.QUEUE, queue, body.start()));
  }

  @Operation(operationId = "redriveQueue", summary = "Deliver a queue's dead records again",
      description = "Delivers the original of each dead letter again, or else its copy, once.")
  @ApiDoc(example = "{'max_records':1000}", errors = {ErrorResponse.NO_QUEUE, ErrorResponse.QUEUE_CONFLICT})
  @QueryOrBody
  @PostMapping("/{queue}/redrive")
  QueueBodies.RedriveResult redrive(AuthorizedQueues queues, @PathVariable String queue,
      @RequestBody(required = false) QueueBodies.@Nullable RedriveRequest body) {
    return QueueBodies.RedriveResult.of(queues, QueueKind.QUEUE, queue, body);
  }
}
