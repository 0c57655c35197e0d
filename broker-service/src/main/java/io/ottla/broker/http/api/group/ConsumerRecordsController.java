package io.ottla.broker.http.api.group;

import io.ottla.broker.group.ConsumerPoll;
import io.ottla.broker.group.ConsumerPoll.TopicRecords;
import io.ottla.broker.group.ConsumerSettings;
import io.ottla.broker.group.GroupCall;
import io.ottla.broker.group.GroupGateway;
import io.ottla.broker.group.OffsetReset;
import io.ottla.broker.group.OffsetReset.PositionReset;
import io.ottla.broker.group.core.GroupDescription.MemberDescription;
import io.ottla.broker.group.core.Subscription;
import io.ottla.broker.http.api.Accept;
import io.ottla.broker.http.api.ApiFilter;
import io.ottla.broker.http.api.AuthenticationFilter;
import io.ottla.broker.http.api.ChangesState;
import io.ottla.broker.http.api.ClientListener;
import io.ottla.broker.http.api.EmbeddedFormat;
import io.ottla.broker.http.api.ErrorResponseWriter;
import io.ottla.broker.http.api.QueryParameters;
import io.ottla.broker.http.api.Warnings;
import io.ottla.broker.http.api.docs.ApiDoc;
import io.ottla.broker.http.api.docs.ErrorResponse;
import io.ottla.broker.http.api.docs.ResponseHeader;
import io.ottla.broker.http.api.records.read.DecodeParameter;
import io.ottla.broker.http.api.records.read.ReadParameters;
import io.ottla.broker.http.api.records.read.RecordFormat;
import io.ottla.broker.http.api.records.read.RecordsController;
import io.ottla.broker.http.api.records.read.RecordsJson;
import io.ottla.broker.records.RecordGateway;
import io.ottla.broker.records.decode.DecodedPage;
import io.ottla.broker.records.decode.Decoding;
import io.ottla.broker.records.decode.Decodings;
import io.ottla.broker.records.fetch.PartitionRecords;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.config.NodeConfig.HttpLimits;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.time.MonotonicClock;
import io.ottla.common.tomcat.AnyHostProtocol;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.enums.ParameterIn;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;

/**
 * The REST controller for consumer polls. It writes the response itself, because records count as delivered only after
 * the response has been flushed to the client.
 */
@RestController
@Tag(name = "Consumers")
public final class ConsumerRecordsController {
  /** The size limit of the header Offset-Skip, because proxies limit all headers together to about 4 KiB. */
  private static final int MAX_SKIP_CHARACTERS = 1_000;
  private static final int SHORT_POLL_MS = 100;

  private final MonotonicClock clock = MonotonicClock.system();
  private final HttpLimits limits;
  private final Decodings decodings;

  ConsumerRecordsController(NodeConfig config, Decodings decodings) {
    this.decodings = decodings;
    limits = config.http();
  }

  @Operation(operationId = "poll", summary = "Poll for records", description = """
      Each poll confirms that the consumer has processed the records of its previous poll. With auto commit, which is \
      the default, their offsets are committed at that point.""")
  @Parameter(name = "timeout", in = ParameterIn.QUERY, description = "The milliseconds to wait if no record is "
      + "available. The default is the consumer's setting.",
      schema = @Schema(implementation = Integer.class, minimum = "0"))
  @Parameter(name = "max_bytes", in = ParameterIn.QUERY, description = ReadParameters.MAX_BYTES,
      schema = @Schema(implementation = Integer.class, minimum = "1", defaultValue = "1048576"))
  @Parameter(name = "max_records", in = ParameterIn.QUERY, description = "The limit for the number of records. The "
      + "default is the consumer's `max.poll.records`.",
      schema = @Schema(implementation = Integer.class, minimum = "1"))
  @Parameter(name = "last_poll_id", in = ParameterIn.QUERY, schema = @Schema(implementation = String.class),
      description = "The `Poll-Id` header of the last response that the client received, or `0` before the first one. "
          + "The records of a later response are delivered again.")
  @ReadParameters.Formatted
  @ReadParameters.ReplicaChosen
  @DecodeParameter.Described
  @ApiResponse(responseCode = "200", description = "Each partition's records in offset order. The array may be empty.")
  @ApiDoc(records = {EmbeddedFormat.JSON, EmbeddedFormat.BINARY, EmbeddedFormat.TEXT, EmbeddedFormat.AUTO,
      EmbeddedFormat.AVRO, EmbeddedFormat.PROTOBUF, EmbeddedFormat.JSONSCHEMA},
      headers = {ResponseHeader.GROUP_GENERATION, ResponseHeader.OFFSET_RESET, ResponseHeader.OFFSET_SKIP,
          ResponseHeader.POLL_ID,
          ResponseHeader.CONSUMER_WARNING},
      errors = {ErrorResponse.CONSUMER_CONFLICT, ErrorResponse.UNDECODABLE_IN_POLL})
  @ChangesState
  @GetMapping("/consumers/{group}/instances/{instance}/records")
  void poll(GroupGateway groups, RecordGateway records, @PathVariable String group, @PathVariable String instance,
      HttpServletRequest request,
      HttpServletResponse response) throws IOException {
    MemberDescription consumer = groups.call(new GroupCall.DescribeMember(group, instance));
    if (request.getMethod().equals("HEAD")) {
      // Spring routes HEAD here. The response would have no body, but its records would count as delivered.
      response.setHeader("Allow", "GET");
      throw ErrorCode.METHOD_NOT_ALLOWED.exception("Method HEAD is not allowed on this path, because a poll consumes "
          + "records.");
    }
    ConsumerSettings stored = ConsumerSettings.of(consumer.settings());
    ConsumerSettings settings = ClientListener.of(request).usesShortPolls() ? stored.waiting(1, SHORT_POLL_MS) : stored;
    EmbeddedFormat format = Objects.requireNonNullElseGet(QueryParameters.acceptedFormat(request, response),
        () -> format(request, EmbeddedFormat.valueOf(settings.format())));
    request.setAttribute(ErrorResponseWriter.RESPONSE_TYPE, format.mediaType());
    int timeoutMs = limit(request, "timeout", Math.min(settings.timeoutMs(), limits.maxPollWaitMs()), 0,
        limits.maxPollWaitMs());
    int maxBytes = limit(request, "max_bytes", ReadParameters.DEFAULT_MAX_BYTES, 1, limits.maxBodyBytes());
    int maxRecords = limit(request, "max_records", settings.maxRecords(), 1, Integer.MAX_VALUE);
    if (consumer.subscription() instanceof Subscription.None) {
      throw ErrorCode.NOT_SUBSCRIBED.exception("Consumer is not subscribed to any topics or assigned any partitions");
    }
    RecordGateway replicas = records.readingFrom(QueryParameters.replica(request));
    Decoding decoding = DecodeParameter.decoding(decodings, request, format);
    if (format.usesRegistry() && Boolean.FALSE.equals(DecodeParameter.of(request))) {
      QueryParameters.warn(response, DecodeParameter.NAME, "The format " + format.shortName() + " always decodes.");
    }
    int pageBytes = AuthenticationFilter.context(request).usage().limitRead(maxBytes);
    HeldMemory memory = ApiFilter.memory(request);
    try (ConsumerPoll poll =
        new ConsumerPoll(groups, replicas, new OffsetReset(groups, records, System::currentTimeMillis), clock,
            new ConsumerPoll.Request(group, instance,
                settings, pageBytes, maxRecords, timeoutMs,
                lastPollId(request),
                () -> AnyHostProtocol.isConnected(request)))) {
      poll.expectTruncation(decoding::appliesTo);
      List<TopicRecords> found = read(poll, memory, response);
      DecodedPage page = decoding.page(pageBytes, memory);
      RecordFormat shown = RecordFormat.of(request, format, decodings);
      RecordsJson json = RecordsJson.of(found, shown, page, memory);
      String problem = json.problem();
      if (problem != null && json.shown() == 0) {
        throw undecodable(problem, found.getFirst());
      }
      if (json.shown() == 1 && json.length() > maxBytes && isGiven(request, "max_bytes")
          && ClientListener.of(request).rejectsLargeRecords()) {
        throw ErrorCode.INCOMPLETE_REQUEST.exception("Response exceeds the maximum number of bytes the consumer can "
            + "receive");
      }
      if (!poll.deliver(json.shown())) {
        page.repeat();
        json = RecordsJson.of(poll.deliverable(), shown, page, memory);
      }
      response.setHeader("Group-Generation", Long.toString(poll.epoch()));
      response.setHeader("Poll-Id", Long.toHexString(poll.receiptId()));
      reportSkips(poll.skips(), response);
      if (consumer.fenced()) {
        Warnings.add(response, "The consumer's session had expired, and this poll "
            + "rejoined the group. Records may be "
            + "delivered again. Poll more often, or raise 'session.timeout.ms'.");
      }
      json.writeTo(request, response);
      response.flushBuffer();
      poll.confirm();
    }
  }

  /** Reads the poll's records, and reports offset resets in a response header whether or not the read succeeds. */
  private static List<TopicRecords> read(ConsumerPoll poll, HeldMemory memory, HttpServletResponse response) {
    try {
      return poll.read(memory);
    } finally {
      if (!poll.resets().isEmpty()) {
        response.setHeader("Offset-Reset",
            poll.resets().stream().map(PositionReset::text).collect(Collectors.joining(", ")));
      }
    }
  }

  private static void reportSkips(List<ConsumerPoll.Skip> skips, HttpServletResponse response) {
    StringJoiner text = new StringJoiner(", ");
    for (int i = 0; i < skips.size() && text.length() < MAX_SKIP_CHARACTERS; i++) {
      text.add(skips.get(i).text());
    }
    if (!skips.isEmpty()) {
      response.setHeader("Offset-Skip", text.toString());
    }
  }

  private static @Nullable Long lastPollId(HttpServletRequest request) {
    String text = QueryParameters.text(request, "last_poll_id");
    try {
      return text == null ? null : Long.parseUnsignedLong(text, 16);
    } catch (NumberFormatException e) {
      throw ErrorCode.INVALID_QUERY_PARAMETER.exception("Query parameter 'last_poll_id' must be the Poll-Id header of "
          + "the last response "
          + "that the client received, or 0 before the first one.");
    }
  }

  private static int limit(HttpServletRequest request, String name, int absent, int min, int cap) {
    return isGiven(request, name) ? QueryParameters.number(request, name, absent, min, cap) : absent;
  }

  /** Returns whether a query parameter is present and not -1, which Confluent's clients send for "not set". */
  private static boolean isGiven(HttpServletRequest request, String name) {
    String text = QueryParameters.text(request, name);
    return text != null && !text.equals("-1");
  }

  /** Returns the format that the consumer was created with, unless the client prefers {@link EmbeddedFormat#AUTO}. */
  private static EmbeddedFormat format(HttpServletRequest request, EmbeddedFormat own) {
    boolean acceptsOtherRegistryFormat = !Accept.allows(request, own) && !Accept.allows(request, EmbeddedFormat.AUTO)
        && Stream.of(EmbeddedFormat.values()).anyMatch(other -> other.usesRegistry() && Accept.allows(request, other));
    EmbeddedFormat preferred = acceptsOtherRegistryFormat ? own : Accept.embedded(request, own);
    if (preferred == EmbeddedFormat.AUTO || Accept.allows(request, own)) {
      return preferred == EmbeddedFormat.AUTO ? preferred : own;
    }
    throw ErrorCode.CONSUMER_FORMAT_MISMATCH.exception("This consumer was created to read records as " + own.mediaType()
        + ", which the Accept header does not allow.");
  }

  private static OttlaException undecodable(String problem, TopicRecords first) {
    PartitionRecords part = first.parts().getFirst();
    long offset = part.records().getFirst().offset();
    return RecordsController.undecodable(problem, first.topic(), part.partition(), offset,
        "seek to offset " + (offset + 1));
  }
}
