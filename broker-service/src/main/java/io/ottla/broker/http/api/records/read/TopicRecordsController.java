package io.ottla.broker.http.api.records.read;

import io.ottla.broker.http.api.Accept;
import io.ottla.broker.http.api.ApiFilter;
import io.ottla.broker.http.api.EmbeddedFormat;
import io.ottla.broker.http.api.ErrorResponseWriter;
import io.ottla.broker.http.api.PathParameters;
import io.ottla.broker.http.api.QueryParameters;
import io.ottla.broker.http.api.StartedInterceptor;
import io.ottla.broker.http.api.TailType;
import io.ottla.broker.http.api.docs.ApiDoc;
import io.ottla.broker.http.api.docs.ErrorResponse;
import io.ottla.broker.http.api.docs.ResponseHeader;
import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.partition.ReadPosition;
import io.ottla.broker.records.RecordGateway;
import io.ottla.broker.records.decode.Decoding;
import io.ottla.broker.records.decode.Decodings;
import io.ottla.broker.records.decode.RecordMatcher;
import io.ottla.broker.records.fetch.PartitionRecords;
import io.ottla.broker.records.fetch.TopicReadCommand;
import io.ottla.broker.records.fetch.TopicReadResult;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.config.NodeConfig.HttpLimits;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.record.Record;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.enums.ParameterIn;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;

/** The REST controller for stateless reads of a whole topic. Each response has the cursor for the next request. */
@RestController
@Tag(name = "Records")
public final class TopicRecordsController {
  private final HttpLimits limits;
  private final TailOpener tails;
  private final StartedInterceptor started;
  private final BrokerView cluster;
  private final Decodings decodings;

  TopicRecordsController(NodeConfig config, TailOpener tails, StartedInterceptor started, BrokerView cluster,
      Decodings decodings) {
    this.decodings = decodings;
    this.tails = tails;
    this.started = started;
    this.cluster = cluster;
    limits = config.http();
  }

  @Operation(operationId = "readTopicRecords", summary = "Read records from all partitions", description = """
      A read starts at an offset or a time, or continues from a cursor. The headers `Next-Cursor` and `Link` with \
      `rel=next` contain the cursor for the next request. Partitions are served round-robin, and partitions that are \
      added later are read from their start. If a position is no longer in its log, the error response has headers \
      that skip the lost records.""")
  @Parameter(name = "cursor", in = ParameterIn.QUERY, schema = @Schema(implementation = String.class),
      description = "The header `Next-Cursor` of the previous response.")
  @Parameter(name = "offset", in = ParameterIn.QUERY, description = "Without a cursor: `earliest` or `latest`.",
      example = "earliest", schema = @Schema(implementation = String.class, defaultValue = "latest"))
  @Parameter(name = "timestamp", in = ParameterIn.QUERY, schema = @Schema(implementation = String.class),
      description = "Instead of `offset`: milliseconds since 1970, or an ISO-8601 time. In each partition, the read "
          + "starts at the first record at or after that time.")
  @ReadParameters.Described
  @ReadParameters.Isolated
  @ReadParameters.Formatted
  @PartitionSelection.Described
  @ReadParameters.ReplicaChosen
  @DecodeParameter.Described
  @FilterParameters.Described
  @ApiResponse(responseCode = "200", description = "Each partition's records in offset order. The array may be empty.")
  @ApiDoc(records = {EmbeddedFormat.AUTO, EmbeddedFormat.JSON, EmbeddedFormat.BINARY, EmbeddedFormat.TEXT},
      headers = {ResponseHeader.NEXT_CURSOR, ResponseHeader.TOPIC_ID, ResponseHeader.UNAVAILABLE_PARTITIONS,
          ResponseHeader.LINK, ResponseHeader.FILTER_APPLIED},
      errors = {ErrorResponse.TRIMMED_IN_TOPIC, ErrorResponse.OUT_OF_RANGE_IN_TOPIC,
          ErrorResponse.UNDECODABLE_IN_TOPIC})
  @GetMapping("/topics/{topic}/records")
  public void read(RecordGateway records, @PathVariable String topic, HttpServletRequest request,
      HttpServletResponse response)
      throws IOException, InterruptedException {
    TailType tail = Accept.preferredTail(request, false);
    if (tail != null) {
      tails.topic(command(topic, request), tail, request, response);
      return;
    }
    long startMs = System.currentTimeMillis();
    EmbeddedFormat format = ReadParameters.format(request, response);
    request.setAttribute(ErrorResponseWriter.RESPONSE_TYPE, format.mediaType());
    TopicReadCommand command = command(topic, request);
    Decoding decoding = DecodeParameter.decoding(decodings, request, format);
    HeldMemory memory = ApiFilter.memory(request);
    RecordGateway replicas = records.readingFrom(QueryParameters.replica(request));
    FilteredRead filtered = FilteredRead.of(decodings, format, request);
    TopicReadResult result = filtered == null ? replicas.readTopic(command, memory) : filtered.read(replicas, command);
    if (result.lost() != null) {
      // a client that follows the headers of the error response skips the lost records
      PaginationHeaders.at(new TopicCursor(result.next(), result.topicId()), startMs, request, response);
      throw result.lost();
    }
    RecordsJson json = RecordsJson.of(topic, result.records(), RecordFormat.of(request, format, decodings),
        DecodeParameter.page(decoding, topic, command.maxBytes(), request), memory);
    List<ReadPosition> next = next(result, json.shown(), json.problem() != null);
    String problem = json.problem();
    String undecided = filtered == null ? null : filtered.problem();
    if (undecided != null || (problem != null && json.shown() == 0)) {
      ReadPosition at = next.getFirst();
      long offset = ((OffsetSpec.At) at.from()).offset();
      next.set(0, new ReadPosition(at.partition(), new OffsetSpec.At(offset + 1)));
      PaginationHeaders.at(new TopicCursor(next, result.topicId()), startMs, request, response);
      throw undecided != null
          ? RecordMatcher.undecidable(undecided, topic, at.partition(), offset, RecordsController.FOLLOW_LINK)
          : RecordsController.undecodable(Objects.requireNonNull(problem), topic, at.partition(), offset,
              RecordsController.FOLLOW_LINK);
    }
    PaginationHeaders.at(new TopicCursor(next, result.topicId()), startMs, request, response);
    if (!result.unavailable().isEmpty()) {
      response.setHeader("Unavailable-Partitions",
          result.unavailable().stream().map(String::valueOf).collect(Collectors.joining(",")));
    }
    if (filtered != null) {
      response.setHeader(FilterParameters.APPLIED, "true");
    }
    json.writeTo(request, response);
  }

  private TopicReadCommand command(String topic, HttpServletRequest request) throws InterruptedException {
    String text = request.getParameter(TopicCursor.PARAMETER);
    TopicCursor cursor = text == null ? null : TopicCursor.parse(text);
    ReadParameters query = ReadParameters.of(request, limits);
    if (cursor != null && query.topicId() != null && !query.topicId().equals(cursor.topicId())) {
      throw ErrorCode.INVALID_QUERY_PARAMETER.exception("Query parameters 'cursor' and 'topic_id' name different "
          + "topics.");
    }
    if (Stream.of(cursor, query.time(), query.offset()).filter(Objects::nonNull).count() > 1) {
      throw ErrorCode.INVALID_QUERY_PARAMETER.exception("Query parameters 'cursor', 'offset' and 'timestamp' are "
          + "mutually exclusive.");
    }
    // The start position applies to the partitions that the cursor does not list. If there is a cursor, those
    // partitions are new, so they are read from their first record.
    List<Integer> selected = PartitionSelection.of(request);
    String offset = cursor == null ? query.offset() : "earliest";
    OffsetSpec start =
        query.time() != null ? query.time() : selected.isEmpty() ? start(offset) : RecordsController.offset(offset);
    TopicReadCommand all = new TopicReadCommand(topic, cursor == null ? List.of() : cursor.positions(), start,
        query.maxBytes(),
        query.minBytes(), query.maxRecords(), query.timeoutMs(), cursor == null ? query.topicId() : cursor.topicId())
        .with(query.isolation());
    if (selected.isEmpty()) {
      return all;
    }
    String highest = selected.getLast().toString();
    started.admit(request, topic, highest);
    if (cluster.image().topic(topic).filter(known -> known.partition(selected.getLast()).isEmpty()).isPresent()) {
      throw PathParameters.unknownPartition(highest);
    }
    return all.only(selected);
  }

  private static OffsetSpec start(@Nullable String offset) {
    return switch (Objects.requireNonNullElse(offset, "latest")) {
      case "earliest" -> OffsetSpec.earliest();
      case "latest" -> OffsetSpec.latest();
      default -> throw ErrorCode.INVALID_QUERY_PARAMETER.exception(
          "Query parameter 'offset' must be earliest or latest when all partitions are read; use 'cursor' to specify "
              + "offsets.");
    };
  }

  /**
   * Returns the positions for the next request, given that only the first {@code shown} records are sent. The first
   * position is that of the record that the format cannot represent, or else of a partition that has had to wait.
   */
  static List<ReadPosition> next(TopicReadResult result, int shown, boolean problemFirst) {
    List<ReadPosition> next = new ArrayList<>(result.next());
    int before = 0;
    for (PartitionRecords part : result.records()) {
      before += part.records().size();
    }
    for (PartitionRecords part : result.records().reversed()) {
      before -= part.records().size();
      int left = Math.max(0, shown - before);
      if (left < part.records().size()) {
        Record first = part.records().get(left);
        next.replaceAll(at -> at.partition() == part.partition()
            ? new ReadPosition(at.partition(), new OffsetSpec.At(first.offset()))
            : at);
        if (problemFirst ? shown >= before : left == 0) {
          while (next.getFirst().partition() != part.partition()) {
            Collections.rotate(next, -1);
          }
        }
      }
    }
    return next;
  }
}
