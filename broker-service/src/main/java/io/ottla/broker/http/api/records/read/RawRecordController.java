package io.ottla.broker.http.api.records.read;

import io.ottla.broker.http.api.ApiFilter;
import io.ottla.broker.http.api.CrossOriginFilter;
import io.ottla.broker.http.api.EmbeddedFormat;
import io.ottla.broker.http.api.ErrorResponseWriter;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.MinimumDataRate;
import io.ottla.broker.http.api.PathParameters;
import io.ottla.broker.http.api.QueryParameters;
import io.ottla.broker.http.api.docs.ApiDoc;
import io.ottla.broker.http.api.docs.ErrorResponse;
import io.ottla.broker.http.api.docs.ResponseHeader;
import io.ottla.broker.http.api.records.produce.BodyFormat;
import io.ottla.broker.partition.OffsetSpec;
import io.ottla.broker.records.RecordGateway;
import io.ottla.broker.records.decode.Decodings;
import io.ottla.broker.records.fetch.PartitionOffsets;
import io.ottla.broker.records.fetch.PartitionRecords;
import io.ottla.broker.records.fetch.RawRecordHeaders;
import io.ottla.broker.records.fetch.ReadCommand;
import io.ottla.broker.records.fetch.ReadResult;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.record.PackedRecords;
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
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;

/** Returns one record as an HTTP resource: its value is the body, and its other fields are response headers. */
@RestController
@Tag(name = "Records")
public final class RawRecordController {
  private final Decodings decodings;

  RawRecordController(Decodings decodings) {
    this.decodings = decodings;
  }

  @Operation(operationId = "readRecord", summary = "Read the value of one record",
      description = """
      The body is the record's value, byte for byte, and the Content-Type is the record's header `content-type`. The \
      response has the record's headers as `Record-Header-<name>`, or as `Record-Base64-Header-<name>` if they are \
      not printable ASCII, and its CloudEvents attributes as `ce-<name>`. A browser runs no scripts in a stored \
      page.""")
  @Parameter(name = "format", in = ParameterIn.QUERY,
      description = "Returns the whole record as a JSON object, with its key and value in this encoding.",
      schema = @Schema(implementation = String.class, allowableValues = {"auto", "json", "text", "binary"}))
  @Parameter(name = "topic_id", in = ParameterIn.QUERY, schema = @Schema(implementation = UUID.class),
      description = "The expected ID of the topic. If the name belongs to another topic, the response is 404 (40403).")
  @ReadParameters.Isolated
  @ReadParameters.ReplicaChosen
  @DecodeParameter.Described
  @ApiResponse(responseCode = "200", description = "The value, or with `format` the record as JSON.",
      content = @Content(mediaType = "*/*", schema = @Schema(type = "string", format = "binary")))
  @ApiResponse(responseCode = "204", description = "The record is a tombstone.")
  @ApiDoc(headers = {ResponseHeader.RECORD_TOPIC, ResponseHeader.RECORD_PARTITION, ResponseHeader.RECORD_OFFSET,
      ResponseHeader.RECORD_TIMESTAMP, ResponseHeader.RECORD_KEY, ResponseHeader.RECORD_KEY_BASE64},
      errors = {ErrorResponse.NO_RECORD, ErrorResponse.TRIMMED, ErrorResponse.OUT_OF_RANGE,
          ErrorResponse.UNDECODABLE_RECORD})
  @GetMapping("/topics/{topic}/partitions/{partition}/records/{offset}")
  void read(RecordGateway records, @PathVariable String topic, @PathVariable String partition,
      @PathVariable String offset, HttpServletRequest request, HttpServletResponse response) throws IOException {
    // A stored page gets an opaque origin and runs no scripts. ApiFilter has already disabled MIME sniffing.
    response.setHeader("Content-Security-Policy", "sandbox");
    request.setAttribute(ErrorResponseWriter.RESPONSE_TYPE, MediaTypes.JSON);
    int number = PathParameters.partition(partition);
    EmbeddedFormat format = QueryParameters.format(request);
    PackedRecords record =
        fetch(records.readingFrom(QueryParameters.replica(request)), topic, number, offset(offset), request, response);
    if (format == null) {
      if (Boolean.TRUE.equals(DecodeParameter.of(request))) {
        QueryParameters.warn(response, DecodeParameter.NAME, "The body is the stored value. Specify format=auto.");
      }
      writeValue(topic, number, record, request, response);
      return;
    }
    RecordsJson json = RecordsJson.of(topic, List.of(new PartitionRecords(number, record)),
        RecordFormat.of(request, format, decodings),
        DecodeParameter.page(DecodeParameter.decoding(decodings, request, format), topic, 1, request),
        ApiFilter.memory(request));
    if (json.problem() != null) {
      throw new OttlaException(ErrorCode.UNDECODABLE_RECORD, "The record at offset " + record.offset(0)
          + " cannot be represented in the format " + format.shortName() + ". Read it with format=auto.",
          Map.of("topic", topic, "partition", number, "offset", record.offset(0)));
    }
    json.writeSingleTo(request, response);
  }

  private static long offset(String text) {
    try {
      long offset = Long.parseLong(text);
      if (offset >= 0) {
        return offset;
      }
    } catch (NumberFormatException e) {
      // rejected below
    }
    throw ErrorCode.INVALID_REQUEST.exception("The offset in the path must be a whole number of at least 0.");
  }

  /** Returns a list with exactly the record at this offset. */
  private static PackedRecords fetch(RecordGateway records, String topic, int partition, long offset,
      HttpServletRequest request, HttpServletResponse response) {
    ReadResult result;
    try {
      result = records.read(new ReadCommand(topic, partition, new OffsetSpec.At(offset), 1, 1, 1, 0,
          QueryParameters.uuid(request, "topic_id")).with(QueryParameters.isolation(request)),
          ApiFilter.memory(request));
    } catch (OttlaException e) {
      boolean outside = e.code() == ErrorCode.OFFSET_TRIMMED || e.code() == ErrorCode.OFFSET_OUT_OF_RANGE;
      throw outside ? outside(e.code(), offset, records.offsets(topic, partition), response) : e;
    }
    PackedRecords found = PackedRecords.of(result.records());
    if (!found.isEmpty() && found.offset(0) == offset) {
      return found;
    }
    // Only a read that has moved past the offset proves a gap. The record may have been committed after an empty read.
    if (result.nextOffset() <= offset) {
      throw outside(ErrorCode.OFFSET_OUT_OF_RANGE, offset,
          result.range(), response);
    }
    throw ErrorCode.RECORD_NOT_FOUND.exception("Partition " + topic + "-" + partition + " has no record at offset "
        + offset
        + ", because compaction has removed it, its transaction was aborted, or the offset holds a transaction "
        + "marker.");
  }

  private static OttlaException outside(ErrorCode code, long offset, PartitionOffsets range,
      HttpServletResponse response) {
    PaginationHeaders.range(range, response);
    if (code == ErrorCode.OFFSET_OUT_OF_RANGE && offset >= range.end() && offset < range.highWatermark()) {
      return code.exception("Offset " + offset + " is not readable yet, because the transaction that starts at offset "
          + range.end() + " is still open.");
    }
    return code
        .exception("Offset " + offset + (code == ErrorCode.OFFSET_TRIMMED ? " was removed" : " has no record yet")
            + "; the partition starts at offset " + range.beginning() + " and ends before " + range.end() + ".");
  }

  private static void writeValue(String topic, int partition, PackedRecords record, HttpServletRequest request,
      HttpServletResponse response) throws IOException {
    RawRecordHeaders stored = new RawRecordHeaders(topic, partition, record);
    List<Map.Entry<String, String>> headers = stored.lines();
    headers.forEach(header -> response.addHeader(header.getKey(), header.getValue()));
    CrossOriginFilter.expose(response, headers.stream().map(Map.Entry::getKey).distinct().toList());
    int size = record.valueSize(0);
    if (size < 0) {
      response.setStatus(HttpServletResponse.SC_NO_CONTENT);
      return;
    }
    AnyHostProtocol.setExactContentType(request, response, stored.contentTypeOr(() -> BodyFormat.OCTET_STREAM));
    response.setContentLength(size);
    MinimumDataRate.enforce(AnyHostProtocol.bulkOutput(request, response)).write(record.bytes(0), record.valueAt(0),
        size);
  }
}
