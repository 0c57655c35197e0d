package io.ottla.broker.http.api.records.produce.v3;

import io.ottla.broker.http.api.ApiFilter;
import io.ottla.broker.http.api.BodyReader;
import io.ottla.broker.http.api.GuardHeaders;
import io.ottla.broker.http.api.JsonBodyResolver;
import io.ottla.broker.http.api.JsonInput;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.ProduceRoute;
import io.ottla.broker.http.api.docs.ApiDoc;
import io.ottla.broker.http.api.records.produce.CompactJson;
import io.ottla.broker.http.api.records.produce.SchemaOptions;
import io.ottla.broker.http.api.records.produce.SchemaParameters;
import io.ottla.broker.records.RecordGateway;
import io.ottla.broker.registry.RegistryFacade;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.security.AccessCheck;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.config.NodeConfig.HttpLimits;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.ottla.common.time.MonotonicClock;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.ExampleObject;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.ObjectMapper;

/**
 * The v3 controller that produces records, as a stream or as a batch. For speed, both routes parse their bodies without
 * data binding.
 */
@Tag(name = "Records")
@RestController
@RequestMapping(path = "/v3/clusters/{cluster}/topics/{topic}", produces = MediaTypes.JSON)
public final class ProduceRecordsController {
  private static final int MAX_ID = 80;

  private final BrokerView view;
  private final RegistryFacade registry;
  private final HttpLimits limits;
  private final BodyReader bodies;
  private final RecordStream.Services services;

  ProduceRecordsController(BrokerView view, RegistryFacade registry, NodeConfig config, ObjectMapper json) {
    this.registry = registry;
    this.view = view;
    this.limits = config.http();
    this.bodies = new BodyReader(limits.maxBodyBytes());
    this.services = new RecordStream.Services(json, MonotonicClock.system(), limits.maxRecords());
  }

  @Operation(operationId = "produceRecords", summary = "Produce a stream of records", description = """
      The body is a sequence of JSON objects, not an array. The broker reports each record in order, as soon as it is \
      written. A client that sends `Transfer-Encoding: chunked` may keep the request open and wait for a report before \
      it sends the next record. The error of a single record appears in its report, with status 200. `-` in place of \
      the cluster id means this cluster.""")
  @ApiResponse(responseCode = "200", description = "One report for each record, in order.",
      content = @Content(schema = @Schema(implementation = ProduceSchemas.ProduceReport.class),
          examples = @ExampleObject("""
              {'error_code':200,'cluster_id':'c1','topic_name':'orders','partition_id':0,'offset':42,
              'timestamp':'2026-02-05T19:14:42Z','key':{'type':'BINARY','size':3},
              'value':{'type':'STRING','size':5}}""")))
  @ApiDoc(body = ProduceSchemas.ProduceRecordRequest.class, examples = {
      @ExampleObject(name = "json", summary = "JSON",
          value = "{'key':{'type':'STRING','data':'user-7'},'value':{'type':'JSON','data':{'amount':12}}}"),
      @ExampleObject(name = "everything", summary = "All fields of a record", value = """
          {'partition_id':0,'key':{'type':'BINARY','data':'Zm9v'},'value':{'type':'STRING','data':'hello'},
          'timestamp':'2026-02-05T19:14:42Z','headers':[{'name':'trace','value':'YWJj'}]}""")})
  @SchemaParameters
  @PostMapping("/records")
  void stream(RecordGateway records, HeldMemory memory, @PathVariable String topic, HttpServletRequest request,
      HttpServletResponse response) throws IOException, InterruptedException {
    records.admitProduce();
    JsonBodyResolver.requireJson(request);
    boolean chunked = request.getHeader("Transfer-Encoding") != null;
    if (!chunked && request.getContentLengthLong() <= 0) {
      throw ErrorCode.EMPTY_BODY.exception("The request body is empty.");
    }
    DocumentProducer producer = producer(records, topic, request, response);
    GuardHeaders guard = GuardHeaders.of(request, null);
    if (guard.isPresent()) {
      if (chunked) {
        throw ErrorCode.INVALID_REQUEST.exception("Idempotency-Key cannot protect a stream without Content-Length. "
            + "Send the records with a Content-Length, or remove the key.");
      }
      produceWithKey(producer, guard, memory, request, response);
      return;
    }
    AccessCheck check = chunked ? records.openStream(topic) : AccessCheck.NONE;
    try (InputStream body = chunked ? BodyReader.open(request, memory) : whole(request)) {
      response.setContentType(MediaTypes.JSON);
      if (chunked && request.getHeader("Expect") == null) {
        response.flushBuffer(); // the client may wait for the response headers before it sends a record
      }
      new RecordStream(request, response.getOutputStream(), producer, check, services, memory)
          .run(new DocumentReader(body, limits.maxBodyBytes(), memory));
    }
  }

  /** Produces all records of the body as one request, because the key identifies them together. */
  private void produceWithKey(DocumentProducer producer, GuardHeaders headers, HeldMemory memory,
      HttpServletRequest request, HttpServletResponse response) throws IOException {
    byte[] body = bodies.read(request);
    GuardHeaders guard = headers.withBody(request, ProduceRoute.V3_RECORDS, body);
    DocumentReader reader = new DocumentReader(new ByteArrayInputStream(body), limits.maxBodyBytes(), memory);
    List<RecordDocument> documents = reader.readUpTo(limits.maxRecords() + 1);
    if (documents.size() > limits.maxRecords()) {
      throw ErrorCode.REQUEST_TOO_LARGE.exception("A request with an Idempotency-Key may contain at most "
          + limits.maxRecords() + " records. Split it into requests with different keys.");
    }
    memory.add((long) RecordStream.OBJECTS_BYTES * documents.size());
    List<RecordReport> reports = producer.write(documents, memory, guard, response);
    response.setContentType(MediaTypes.JSON);
    RecordStream.write(reports, services.json(), request, response.getOutputStream());
  }

  /**
   * Reads the whole body before any report is written. A client that sends Content-Length may not read the response
   * until it has sent the whole body, so writing reports earlier could block.
   */
  private InputStream whole(HttpServletRequest request) throws IOException {
    byte[] body = bodies.readBytes(request);
    ApiFilter.memory(request).reserve(0);
    return new ByteArrayInputStream(body);
  }

  @Operation(operationId = "produceBatch", summary = "Produce a batch of records",
      description = "Each entry succeeds or fails independently. The status is 207 in either case.")
  @ApiResponse(responseCode = "207", description = "The result for each entry.")
  @ApiDoc(body = ProduceSchemas.ProduceBatchRequest.class, example = """
      {'entries':[{'id':'1','value':{'type':'STRING','data':'hello'}},
      {'id':'2','value':{'type':'BINARY','data':'!'}}]}""")
  @SchemaParameters
  @PostMapping("/records:batch")
  @ResponseStatus(HttpStatus.MULTI_STATUS)
  BatchReport batch(RecordGateway records, HeldMemory memory, @PathVariable String topic, HttpServletRequest request,
      HttpServletResponse response) throws IOException {
    records.admitProduce();
    JsonBodyResolver.requireJson(request);
    DocumentProducer producer = producer(records, topic, request, response);
    GuardHeaders headers = GuardHeaders.of(request, null);
    byte[] body = bodies.read(request);
    GuardHeaders guard = headers.withBody(request, ProduceRoute.V3_BATCH, body);
    List<RecordDocument> documents = JsonInput.read(body, json -> entries(json, body));
    Set<String> ids = new HashSet<>();
    for (RecordDocument document : documents) {
      String id = document.id();
      if (id == null || id.isEmpty() || id.length() > MAX_ID || !ids.add(id)) {
        throw notABatch("Each entry needs a unique 'id', a string of 1 to " + MAX_ID + " characters.");
      }
    }
    List<RecordReport.Written> successes = new ArrayList<>();
    List<RecordReport.Failed> failures = new ArrayList<>();
    for (RecordReport report : producer.write(documents, memory, guard, response)) {
      switch (report) {
        case RecordReport.Written written -> successes.add(written);
        case RecordReport.Failed failed -> {
          ApiFilter.countError(request, failed.errorCode());
          failures.add(failed);
        }
      }
    }
    return new BatchReport(successes, failures);
  }

  @ApiDoc(example = """
      {'successes':[{'id':'1','cluster_id':'c1','topic_name':'orders','partition_id':0,'offset':42,
      'timestamp':'2026-02-05T19:14:42Z','value':{'type':'STRING','size':5}}],'failures':[{'id':'2','error_code':400,
      'message':'Bad Request: data="!" is not a valid base64 string.','outcome':'refused'}]}""")
  record BatchReport(List<RecordReport.Written> successes, List<RecordReport.Failed> failures) {}

  private List<RecordDocument> entries(JsonParser json, byte[] body) {
    JsonToken first = json.nextToken();
    if (first != null && first != JsonToken.START_OBJECT) {
      throw ErrorCode.MALFORMED_BODY.exception("The request body must be an object with 'entries'.");
    }
    List<RecordDocument> entries = new ArrayList<>();
    for (String name = first == null ? null : json.nextName(); name != null; name = json.nextName()) {
      JsonToken token = json.nextToken();
      if (!name.equals("entries") || (token != JsonToken.START_ARRAY && token != JsonToken.VALUE_NULL)) {
        throw ErrorCode.MALFORMED_BODY.exception("The request body must have exactly one field, the array 'entries'.");
      }
      while (token == JsonToken.START_ARRAY && json.nextToken() != JsonToken.END_ARRAY) {
        if (entries.size() == limits.maxRecords()) {
          throw notABatch("A batch may contain at most " + limits.maxRecords() + " entries.");
        }
        entries.add(RecordDocument.read(CompactJson.take(json, body), true));
      }
    }
    if (entries.isEmpty()) {
      throw notABatch("'entries' is missing or empty.");
    }
    return entries;
  }

  private static OttlaException notABatch(String message) {
    return ErrorCode.INVALID_PRODUCE_BATCH.exception(message);
  }

  private DocumentProducer producer(RecordGateway records, String topic, HttpServletRequest request,
      HttpServletResponse response) {
    return new DocumentProducer(records, new SchemaOptions(request, response, registry), view.clusterId(), topic,
        limits.produceTimeoutMs());
  }
}
