package io.ottla.broker.http.api.records.read;

import io.ottla.broker.http.api.Accept;
import io.ottla.broker.http.api.ApiFilter;
import io.ottla.broker.http.api.ClientListener;
import io.ottla.broker.http.api.EmbeddedFormat;
import io.ottla.broker.http.api.ErrorResponseWriter;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.MinimumDataRate;
import io.ottla.broker.http.api.PathParameters;
import io.ottla.broker.http.api.QueryParameters;
import io.ottla.broker.http.api.TailType;
import io.ottla.broker.http.api.docs.ApiDoc;
import io.ottla.broker.http.api.docs.ErrorResponse;
import io.ottla.broker.http.api.docs.ResponseHeader;
import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.records.RecordGateway;
import io.ottla.broker.records.decode.Decoding;
import io.ottla.broker.records.decode.Decodings;
import io.ottla.broker.records.decode.RecordMatcher;
import io.ottla.broker.records.fetch.BatchPage;
import io.ottla.broker.records.fetch.PartitionOffsets;
import io.ottla.broker.records.fetch.PartitionRecords;
import io.ottla.broker.records.fetch.ReadCommand;
import io.ottla.broker.records.fetch.ReadResult;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.config.NodeConfig.HttpLimits;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.tomcat.AnyHostProtocol;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.enums.ParameterIn;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;

/** The REST controller for stateless reads of one partition from any offset. A read can be a long poll. */
@RestController
@Tag(name = "Records")
public final class RecordsController {
  static final String FOLLOW_LINK = "follow the Link header";

  private final HttpLimits limits;
  private final TailOpener tails;
  private final Decodings decodings;

  RecordsController(NodeConfig config, TailOpener tails, Decodings decodings) {
    this.decodings = decodings;
    this.tails = tails;
    limits = config.http();
  }

  @Operation(operationId = "readRecords", summary = "Read records from any offset", description = """
      The broker keeps no state: the headers `Next-Offset` and `Link` with `rel=next` describe the next request. With \
      `timeout`, the request waits for the first record. `format` or `Accept` selects the encoding of keys and values. The \
      default is binary. The `auto` format can represent every record: it returns JSON as JSON and anything else as \
      text or base64, and names the encoding. Only records that are on every in-sync replica are returned.""")
  @Parameter(name = "offset", in = ParameterIn.QUERY, example = "earliest",
      description = "A number, `earliest`, `latest`, or `-N` for N records before the end.",
      schema = @Schema(implementation = String.class, defaultValue = "latest"))
  @Parameter(name = "timestamp", in = ParameterIn.QUERY, schema = @Schema(implementation = String.class),
      description = "Instead of `offset`: milliseconds since 1970, or an ISO-8601 time. The read starts at the first "
          + "record at or after that time, or else at the end.")
  @ReadParameters.Described
  @ReadParameters.Isolated
  @ReadParameters.Formatted
  @ReadParameters.ReplicaChosen
  @DecodeParameter.Described
  @FilterParameters.Described
  @ApiResponse(responseCode = "200", description = "The records in offset order. The array may be empty.",
      content = @Content(mediaType = MediaTypes.BATCHES, schema = @Schema(type = "string", format = "binary",
          description = "Whole Kafka record batches (v2) as they are stored. `max_bytes` and `max_records` end the "
              + "response between two batches.")))
  @ApiDoc(records = {EmbeddedFormat.AUTO, EmbeddedFormat.JSON, EmbeddedFormat.BINARY, EmbeddedFormat.TEXT},
      headers = {ResponseHeader.START_OFFSET, ResponseHeader.NEXT_OFFSET, ResponseHeader.HIGH_WATERMARK,
          ResponseHeader.LAST_STABLE_OFFSET,
          ResponseHeader.LOG_START_OFFSET, ResponseHeader.TOPIC_ID, ResponseHeader.LINK, ResponseHeader.FILTER_APPLIED},
      errors = {ErrorResponse.TRIMMED, ErrorResponse.OUT_OF_RANGE, ErrorResponse.UNDECODABLE})
  @GetMapping("/topics/{topic}/partitions/{partition}/records")
  public void read(RecordGateway records, @PathVariable String topic, @PathVariable String partition,
      HttpServletRequest request,
      HttpServletResponse response) throws IOException {
    int number = PathParameters.partition(partition);
    TailType tail = Accept.preferredTail(request, true);
    if (tail != null) {
      tails.partition(command(topic, number, request), tail, request, response);
      return;
    }
    RecordGateway replicas = records.readingFrom(QueryParameters.replica(request));
    if (Accept.prefersBatches(request)) {
      if (FilterParameters.of(request) != null) {
        throw ErrorCode.INVALID_QUERY_PARAMETER.exception("Record batches cannot be filtered. Remove the query "
            + "parameters 'filter', 'text' and 'key', or request a JSON format in the Accept header.");
      }
      for (String name : List.of("format", DecodeParameter.NAME)) {
        if (QueryParameters.text(request, name) != null) {
          QueryParameters.warn(response, name, "The Accept header selects record batches.");
        }
      }
      readBatches(replicas, command(topic, number, request), request, response);
      return;
    }
    EmbeddedFormat format = ReadParameters.format(request, response);
    request.setAttribute(ErrorResponseWriter.RESPONSE_TYPE, format.mediaType());
    ReadCommand command = command(topic, number, request);
    Decoding decoding = DecodeParameter.decoding(decodings, request, format);
    HeldMemory memory = ApiFilter.memory(request);
    FilteredRead filtered = FilteredRead.of(decodings, format, request);
    ReadResult result = read(records, command,
        () -> filtered == null ? replicas.read(command, memory) : filtered.read(replicas, command), response, request);
    String undecided = filtered == null ? null : filtered.problem();
    if (undecided != null) {
      PaginationHeaders.at(result.nextOffset() + 1, result, request, response);
      throw RecordMatcher.undecidable(undecided, topic, number, result.nextOffset(), FOLLOW_LINK);
    }
    RecordsJson json = RecordsJson.of(topic,
        List.of(new PartitionRecords(number, result.records())), RecordFormat.of(request, format, decodings),
        DecodeParameter.page(decoding, topic, command.maxBytes(), request), memory);
    String problem = json.problem();
    long nextOffset = json.shown() == result.records().size() ? result.nextOffset()
        : result.records().get(json.shown()).offset();
    if (problem != null && json.shown() == 0) {
      // a client that follows the headers of the error response skips this record
      PaginationHeaders.at(nextOffset + 1, result, request, response);
      throw undecodable(problem, topic, number, nextOffset, "read from offset " + (nextOffset + 1));
    }
    PaginationHeaders.at(nextOffset, result, request, response);
    if (filtered != null) {
      response.setHeader(FilterParameters.APPLIED, "true");
    }
    json.writeTo(request, response);
  }

  private static void readBatches(RecordGateway records, ReadCommand command, HttpServletRequest request,
      HttpServletResponse response)
      throws IOException {
    BatchPage page = read(records, command, () -> records.readBatches(command, ApiFilter.memory(request)), response,
        request);
    PaginationHeaders.at(page, request, response);
    ByteBuffer batches = page.batches();
    response.setContentType(MediaTypes.BATCHES);
    response.setContentLength(batches.remaining());
    MinimumDataRate.enforce(AnyHostProtocol.bulkOutput(request, response)).write(batches.array(),
        batches.arrayOffset() + batches.position(), batches.remaining());
  }

  private ReadCommand command(String topic, int partition, HttpServletRequest request) {
    ReadParameters query = ReadParameters.of(request, limits);
    if (query.time() != null && query.offset() != null) {
      throw ErrorCode.INVALID_QUERY_PARAMETER.exception("Query parameters 'offset' and 'timestamp' are mutually "
          + "exclusive.");
    }
    return new ReadCommand(topic, partition, query.time() == null ? offset(query.offset()) : query.time(),
        query.maxBytes(), query.minBytes(), query.maxRecords(), query.timeoutMs(), query.topicId())
        .with(query.isolation());
  }

  /** Parses a number, {@code earliest}, {@code latest} (the default), or {@code -N} for N records before the end. */
  public static OffsetSpec offset(@Nullable String text) {
    if (text == null || text.equals("latest")) {
      return OffsetSpec.latest();
    }
    if (text.equals("earliest")) {
      return OffsetSpec.earliest();
    }
    try {
      long number = Long.parseLong(text);
      return number >= 0
          ? new OffsetSpec.At(number)
          : new OffsetSpec.BeforeEnd(-Math.max(number, Integer.MIN_VALUE));
    } catch (NumberFormatException e) {
      throw ErrorCode.INVALID_QUERY_PARAMETER.exception("Query parameter 'offset' must be a number, earliest, latest, "
          + "or -N.");
    }
  }

  private static <A> A read(RecordGateway records, ReadCommand command, Supplier<A> read, HttpServletResponse response,
      HttpServletRequest request) {
    try {
      return read.get();
    } catch (OttlaException e) {
      if (e.code() == ErrorCode.OFFSET_TRIMMED || e.code() == ErrorCode.OFFSET_OUT_OF_RANGE) {
        throw outOfRange(records, command, e.code(), request, response);
      }
      throw e;
    }
  }

  /** Creates the error for an offset outside the log, and sets the headers with the log's range. */
  public static OttlaException outOfRange(RecordGateway records, ReadCommand command, ErrorCode cause,
      HttpServletRequest request, HttpServletResponse response) {
    PartitionOffsets range = records.offsets(command.topic(), command.partition());
    PaginationHeaders.range(range, response);
    ErrorCode code =
        ClientListener.of(request).treatsOutOfRangeAsBadQuery() ? ErrorCode.INVALID_QUERY_PARAMETER : cause;
    return code.exception("Offset " + command.from()
        + (cause == ErrorCode.OFFSET_TRIMMED ? " was removed" : " is beyond the end") + "; read from "
        + range.beginning() + " (offset=earliest) to " + range.end(command.isolation()) + " (offset=latest).");
  }

  /** Creates the error for a record that the requested format cannot represent, with a hint on how to skip it. */
  public static OttlaException undecodable(String problem, String topic, int partition, long offset, String skipHint) {
    Map<String, Object> where = new LinkedHashMap<>();
    where.put("topic", topic);
    where.put("partition", partition);
    where.put("offset", offset);
    return new OttlaException(ErrorCode.UNDECODABLE_RECORD,
        problem + " at offset " + offset + ". To read every record with format=auto, specify "
            + EmbeddedFormat.AUTO.mediaType() + " in the Accept header; to skip this record, " + skipHint + ".",
        where);
  }
}
