package io.ottla.broker.http.api.queue;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.docs.ApiDoc;
import io.ottla.broker.http.api.docs.ErrorResponse;
import io.ottla.broker.http.api.docs.QueryOrBody;
import io.ottla.broker.http.api.docs.RecordShapes.Required;
import io.ottla.broker.http.api.docs.ResponseHeader;
import io.ottla.broker.queue.AuthorizedQueues;
import io.ottla.broker.queue.PushSettings;
import io.ottla.broker.queue.QueueAdmin;
import io.ottla.broker.queue.QueueCall;
import io.ottla.broker.queue.core.PushFailure;
import io.ottla.broker.queue.webhook.CustomHeaders;
import io.ottla.broker.queue.webhook.WebhookSignature;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.queue.QueueDefinition;
import io.ottla.common.metadata.queue.QueueKind;
import io.ottla.common.metadata.queue.QueueSettings;
import io.ottla.common.metadata.queue.Webhook;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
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
import org.springframework.web.bind.annotation.RestController;

/** Manages push subscriptions. A secret appears only in the response to the request that creates it. */
@RestController
@RequestMapping(path = "/subscriptions", produces = MediaTypes.JSON)
@Tag(name = "Subscriptions")
public final class SubscriptionsController {
  /** The schedule that Standard Webhooks recommends: from 5 seconds to 24 hours. */
  private static final List<Long> DEFAULT_RETRY_MS =
      List.of(5_000L, 300_000L, 1_800_000L, 7_200_000L, 18_000_000L, 36_000_000L, 50_400_000L, 72_000_000L,
          86_400_000L);
  private static final String DECODE = "Whether keys and values with a schema id are posted as JSON. If absent, those "
      + "of a typed topic are.";
  private static final String RATE_LIMIT = "The limit for requests to the URL, including retries. Null for no limit.";
  private static final String HEADER_NAMES = "The names of the custom request headers.";
  /** A record's lease outlasts its attempt by this time. */
  private static final int LEASE_MARGIN_MS = 5_000;

  @Required({"topic", "url"})
  // A client may send a description back without removing the fields that it does not know.
  @JsonIgnoreProperties({"needs_owner", "blocked_reason", "dead_letter_error", "read_error", "throttled_until",
      "restoring", "key_backlogs"})
  @SuppressWarnings("NullableOptional") // null is an absent field, and an empty value is a JSON null
  record PushRequest(String topic,
      @Schema(description = "Must be allowed by the broker setting `webhook.allowed.destinations`.") String url,
      @Schema(types = {
          "string", "integer"},
          description = QueueFields.START
              + " The default is `earliest`. It applies only when the subscription is created.") Object start,
      @Schema(description = QueueFields.DEAD_LETTER_TOPIC) @Nullable String deadLetterTopic,
      @Schema(
          description = "`whsec_` and the base64 of 24 to 64 bytes. If absent, a new subscription gets a random "
              + "secret, and an existing one keeps its secret.") String secret,
      @Schema(
          description = "Up to 20 waits between attempts, from 100 ms to 7 days. The default is nine waits from 5 "
              + "seconds to 24 hours.") List<Long> retryMs,
      @Schema(minimum = "1000", maximum = "30000", defaultValue = "15000") Long timeoutMs,
      @Schema(minimum = "1", maximum = "100", defaultValue = "10",
          description = "The limit for concurrent attempts in each partition.") Long maxInFlight,
      @Schema(description = DECODE) @Nullable Boolean decode,
      @Schema(allowableValues = {"none", "key"}, defaultValue = "none",
          description = QueueFields.ORDERING) @Nullable String ordering,
      @Schema(description = QueueFields.FILTER) @Nullable Optional<String> filter,
      @Schema(minimum = "1", maximum = "100000", description = RATE_LIMIT) @Nullable Optional<Long> rateLimitPerSecond,
      @Schema(description = "Up to 20 custom request headers. If absent, an existing subscription keeps its headers, "
          + "and its URL cannot change while it has any.") @Nullable Map<String, String> headers,
      @Schema(description = "Only with the start position `restore`: the headers whose values must be set before the "
          + "subscription can be resumed. Otherwise, it has no effect.") @Nullable List<String> headerNames,
      @Schema(description = QueueFields.REQUEST_OWNER) @Nullable String owner){
    PushSettings push() {
      if (secret != null && !WebhookSignature.isSecret(secret)) {
        throw ErrorCode.INCOMPLETE_REQUEST
            .exception("'secret' must be whsec_ followed by the base64 of 24 to 64 bytes.");
      }
      return new PushSettings(QueueFields.required("url", url),
          (int) QueueFields.number("timeout_ms", timeoutMs, 15_000, 1_000, 30_000), secret, decode,
          rateLimitPerSecond == null || rateLimitPerSecond.isEmpty() ? null
              : (int) QueueFields.number("rate_limit_per_second", rateLimitPerSecond.get(), 0, 1, 100_000),
          customHeaders());
    }

    private @Nullable List<Webhook.Header> customHeaders() {
      if (headers != null) {
        return CustomHeaders.parse(headers);
      }
      return QueueDefinition.RESTORE.equals(start) && headerNames != null && !headerNames.isEmpty()
          ? CustomHeaders.withoutValues(headerNames) : null;
    }

    QueueSettings settings() {
      List<Long> waits = RetryFields.waits(Objects.requireNonNullElse(retryMs, DEFAULT_RETRY_MS), 100);
      return new QueueSettings(push().timeoutMs() + LEASE_MARGIN_MS, waits.size() + 1, waits, deadLetterTopic,
          (int) QueueFields.number("max_in_flight", maxInFlight, 10, 1, 100), QueueFields.ordered(ordering),
          QueueFields.filter(filter == null ? null : filter.orElse(null)));
    }

    @Override
    public String toString() {
      return "PushRequest[topic=" + topic + "]";
    }
  }

  record LastFailure(long at, @Schema(description = "Null if the receiver did not respond.") @Nullable Integer status,
      String error) {}

  @Schema(name = "PushSubscription")
  @ApiDoc(example = "{'name':'billing-hook','topic':'orders','url':'https://example.com/hook','start':'earliest',"
      + "'dead_letter_topic':null,'retry_ms':[5000,300000],'timeout_ms':15000,'max_in_flight':10,'ordering':'none',"
      + "'filter':null,'rate_limit_per_second':null,'header_names':[],'state':'active',"
      + "'counts':{'available':0,'leased':1,'delayed':0,'dead':0},'last_failure':null}")
  @Required({"name", "topic", "url", "start", "dead_letter_topic", "retry_ms", "timeout_ms", "max_in_flight",
      "ordering", "filter", "rate_limit_per_second", "header_names", "state", "counts", "last_failure"})
  record PushResource(String name, String topic, String url, @Schema(types = {
      "string", "integer"}) Object start,
      @Nullable String deadLetterTopic, List<Long> retryMs, int timeoutMs, int maxInFlight,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Schema(description = DECODE) @Nullable Boolean decode,
      @Schema(allowableValues = {"none", "key"}, description = QueueFields.ORDERING) String ordering,
      @Schema(description = QueueFields.FILTER) @Nullable String filter,
      @Schema(description = RATE_LIMIT) @Nullable Integer rateLimitPerSecond,
      @Schema(description = HEADER_NAMES) List<String> headerNames,
      @Schema(allowableValues = {"active", "paused", "disabled"}) String state,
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
      @Nullable LastFailure lastFailure,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Schema(
          description = "Only while the receiver is overloaded: the earliest time of the next "
              + "attempt.") @Nullable Long throttledUntil,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) @Schema(description = QueueFields.RESTORING) boolean restoring,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Schema(
          description = "Only in the response that creates the subscription.") @Nullable String secret,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) @Schema(
          description = "Only in the response that creates the subscription.") Map<String, String> headers){
    static PushResource of(QueueAdmin.Described described, boolean withSecret) {
      QueueDefinition queue = described.found().queue();
      Webhook webhook = Objects.requireNonNull(queue.webhook());
      QueueCall.Status status = described.status();
      PushFailure failure = status == null ? null : status.lastFailure();
      Map<String, String> headers = new LinkedHashMap<>();
      webhook.customHeaders().stream().filter(header -> withSecret && header.secret() != null)
          .forEach(header -> headers.put(header.name(), header.value()));
      return new PushResource(queue.name(), described.found().topic(), webhook.url(), QueueFields.start(queue),
          described.deadLetterTopic(), queue.settings().retryDelaysMs(), webhook.timeoutMs(),
          queue.settings().maxInFlight(), webhook.decode(),
          QueueFields.ordering(queue.settings()), queue.settings().filter(), webhook.rateLimitPerSecond(),
          webhook.customHeaders().stream().map(Webhook.Header::name).toList(),
          webhook.state().name().toLowerCase(Locale.ROOT),
          described.owner(), described.needsOwner(), described.blockedReason(),
          QueueBodies.Counts.of(status), QueueBodies.Backlog.of(status), described.deadLetterError(),
          status == null ? null : status.readError(),
          failure == null ? null : new LastFailure(failure.atMs(), failure.status(), failure.error()),
          status == null ? null : status.throttledUntilMs(),
          status != null && status.restoring(),
          withSecret ? webhook.secret() : null, headers);
    }

    @Override
    public String toString() {
      return "PushResource[name=" + name + "]";
    }
  }

  @ApiDoc(example = "{'subscriptions':[]}")
  record PushSubscriptionList(List<PushResource> subscriptions) {}

  @Required({})
  record RotateSecretRequest(@Schema(minimum = "0", maximum = "604800000", defaultValue = "86400000",
      description = "For how long the old secret also signs.") Long keepOldMs) {}

  @ApiDoc(example = "{'secret':'whsec_…'}")
  record NewWebhookSecret(String secret) {
    @Override
    public String toString() {
      return "NewWebhookSecret";
    }
  }

  @Operation(operationId = "listSubscriptions", summary = "List push subscriptions")
  @GetMapping
  PushSubscriptionList list(QueueAdmin queues) {
    return new PushSubscriptionList(
        queues.list(QueueKind.SUBSCRIPTION).stream().map(one -> PushResource.of(one, false)).toList());
  }

  @Operation(operationId = "putSubscription", summary = "Create a push subscription, or replace its settings",
      description = """
          The cluster posts each record of the topic to the URL, signed as Standard Webhooks specifies. Brokers allow \
          no destination until `webhook.allowed.destinations` is set, so the example needs that setting.""")
  @ApiResponse(responseCode = "200", description = "The subscription existed.", useReturnTypeSchema = true)
  @ApiResponse(responseCode = "201", description = "The subscription was created. Store its secret.",
      useReturnTypeSchema = true)
  @ApiDoc(example = "{'topic':'orders','url':'http://127.0.0.1:8000/hook'}", headers = ResponseHeader.WARNING,
      errors = {ErrorResponse.QUEUE_CONFLICT, ErrorResponse.DESTINATION_DENIED})
  @PutMapping("/{subscription}")
  ResponseEntity<PushResource> put(QueueAdmin queues, @PathVariable String subscription,
      @RequestBody PushRequest body) {
    QueueAdmin.Put put = queues.put(subscription, QueueFields.required("topic", body.topic()),
        QueueFields.start("start", body.start()), body.settings(), body.push(),
        current -> QueueFields.requireDeliverySettings(current, body.ordering() != null, body.filter() != null,
            body.rateLimitPerSecond() != null));
    PushResource saved = PushResource.of(put.description(), put.created());
    List<String> warnings = new ArrayList<>();
    if (body.headers() == null && body.headerNames() != null
        && !body.headerNames().equals(Objects.requireNonNullElse(saved.headerNames(), List.of()))) {
      warnings.add("'header_names' is ignored. To change the headers, specify 'headers'.");
    }
    return QueueResponses.saved(put, body.owner(), warnings).body(saved);
  }

  // Generated clients use this id. The id without the suffix belongs to the subscription of a consumer.
  @Operation(operationId = "describeSubscription_1", summary = "Get a subscription's settings, state and counts")
  @ApiDoc(errors = ErrorResponse.NO_QUEUE)
  @GetMapping("/{subscription}")
  PushResource describe(QueueAdmin queues, @PathVariable String subscription) {
    return PushResource.of(queues.describe(QueueKind.SUBSCRIPTION, subscription), false);
  }

  @Operation(operationId = "deleteSubscription", summary = "Delete a push subscription")
  @ApiResponse(responseCode = "204", description = "The subscription was deleted.")
  @ApiDoc(errors = ErrorResponse.NO_QUEUE)
  @DeleteMapping("/{subscription}")
  ResponseEntity<Void> delete(QueueAdmin queues, @PathVariable String subscription) {
    queues.delete(QueueKind.SUBSCRIPTION, subscription);
    return ResponseEntity.noContent().build();
  }

  @Operation(operationId = "pauseSubscription", summary = "Pause a subscription")
  @ApiResponse(responseCode = "204", description = "No further attempts begin.")
  @ApiDoc(errors = ErrorResponse.NO_QUEUE)
  @PostMapping("/{subscription}/pause")
  ResponseEntity<Void> pause(QueueAdmin queues, @PathVariable String subscription) {
    queues.setPaused(subscription, true);
    return ResponseEntity.noContent().build();
  }

  @Operation(operationId = "resumeSubscription", summary = "Resume a paused or disabled subscription")
  @ApiResponse(responseCode = "204", description = "The subscription is active.")
  @ApiDoc(errors = {ErrorResponse.NO_QUEUE, ErrorResponse.QUEUE_CONFLICT})
  @PostMapping("/{subscription}/resume")
  ResponseEntity<Void> resume(QueueAdmin queues, @PathVariable String subscription) {
    queues.setPaused(subscription, false);
    return ResponseEntity.noContent().build();
  }

  @Operation(operationId = "subscriptionPositions", summary = "Get a subscription's position in each partition")
  @ApiDoc(errors = ErrorResponse.NO_QUEUE)
  @GetMapping("/{subscription}/positions")
  QueueBodies.Positions positions(QueueAdmin queues, @PathVariable String subscription) {
    return QueueBodies.Positions.of(queues.describe(QueueKind.SUBSCRIPTION, subscription));
  }

  @Operation(operationId = "seekSubscription", summary = "Replay or purge a subscription")
  @ApiResponse(responseCode = "204", description = "The subscription was repositioned.")
  @ApiDoc(example = "{'to':'earliest'}", errors = ErrorResponse.NO_QUEUE)
  @PostMapping("/{subscription}/seek")
  ResponseEntity<Void> seek(QueueAdmin queues, @PathVariable String subscription, @RequestBody QueueBodies.Seek body) {
    return QueueResponses.done(queues.seek(QueueKind.SUBSCRIPTION, subscription, body.start()));
  }

  @Operation(operationId = "redriveSubscription", summary = "Post a subscription's dead records again",
      description = "Delivers the original of each dead letter again, or else its copy, once.")
  @ApiDoc(example = "{'max_records':1000}", errors = {ErrorResponse.NO_QUEUE, ErrorResponse.QUEUE_CONFLICT})
  @QueryOrBody
  @PostMapping("/{subscription}/redrive")
  QueueBodies.RedriveResult redrive(AuthorizedQueues queues, @PathVariable String subscription,
      @RequestBody(required = false) QueueBodies.@Nullable RedriveRequest body) {
    return QueueBodies.RedriveResult.of(queues, QueueKind.SUBSCRIPTION, subscription, body);
  }

  @Operation(operationId = "rotateSubscriptionSecret", summary = "Replace a subscription's secret")
  @ApiDoc(example = "{'keep_old_ms':86400000}", errors = ErrorResponse.NO_QUEUE)
  @QueryOrBody
  @PostMapping("/{subscription}/rotate-secret")
  NewWebhookSecret rotateSecret(QueueAdmin queues, @PathVariable String subscription,
      @RequestBody(required = false) @Nullable RotateSecretRequest body) {
    return new NewWebhookSecret(queues.rotateSecret(subscription, QueueFields.number("keep_old_ms",
        body == null ? null : body.keepOldMs(), 86_400_000, 0, QueueSettings.MAX_DELAY_MS)));
  }
}
