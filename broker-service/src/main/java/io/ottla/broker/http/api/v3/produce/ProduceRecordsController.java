package io.ottla.broker.http.api.v3.produce;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ottla.broker.gateway.AccessCheck;
import io.ottla.broker.gateway.RecordGateway;
import io.ottla.broker.http.api.ApiFilter;
import io.ottla.broker.http.api.BodyReader;
import io.ottla.broker.http.api.JsonBodyResolver;
import io.ottla.broker.http.api.JsonInput;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.PerRequest;
import io.ottla.broker.http.api.v2.CompactJson;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.config.NodeConfig.HttpLimits;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.MemoryBudget;
import io.ottla.common.time.MonotonicClock;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Writes records in the v3 dialect. */
@RestController
@RequestMapping(path = "/v3/clusters/{cluster}/topics/{topic}", produces = MediaTypes.JSON)
public final class ProduceRecordsController {
  private static final int MAX_ID = 80;

  private final PerRequest<RecordGateway> records;
  private final BrokerView view;
  private final HttpLimits limits;
  private final BodyReader bodies;
  private final RecordStream.Services services;

  /**
   * Writes to {@code records}, within the limits.
   *
   * @param memory what the batches of streams are taken from
   */
  public ProduceRecordsController(PerRequest<RecordGateway> records, BrokerView view, HttpLimits limits,
      ObjectMapper json,
      MemoryBudget memory, MonotonicClock clock) {
    this.records = records;
    this.view = view;
    this.limits = limits;
    this.bodies = new BodyReader(limits.maxBodyBytes());
    this.services = new RecordStream.Services(json, memory, clock, limits.maxRecords());
  }

  /** Writes records that come one after the other, and reports each as soon as it is written. */
  @PostMapping("/records")
  public void stream(@PathVariable String cluster, @PathVariable String topic, HttpServletRequest request,
      HttpServletResponse response)
      throws IOException, InterruptedException {
    records.of(request).admitProduce();
    JsonBodyResolver.requireJson(request);
    boolean chunked = request.getHeader("Transfer-Encoding") != null;
    if (!chunked && request.getContentLengthLong() <= 0) {
      throw ErrorCode.EMPTY_BODY.exception("The request body is empty.");
    }
    AccessCheck check = chunked ? records.of(request).openStream(topic) : AccessCheck.NONE;
    InputStream body = chunked ? BodyReader.open(request) : whole(request);
    response.setContentType(MediaTypes.JSON);
    if (chunked && request.getHeader("Expect") == null) {
      response.flushBuffer(); // the client may wait for this before it sends a record
    }
    new RecordStream(request, response.getOutputStream(), producer(topic, request), check, services,
        ApiFilter.memory(request))
        .run(new DocumentReader(body, limits.maxBodyBytes(), ApiFilter.memory(request)));
  }

  /**
   * A client that announces how much it sends may read nothing before it has sent all of it, so no report must hold it
   * up.
   */
  private InputStream whole(HttpServletRequest request) throws IOException {
    byte[] body = bodies.readBytes(request);
    ApiFilter.memory(request).reserve(0);
    return new ByteArrayInputStream(body);
  }

  /** Writes a batch. */
  @PostMapping("/records:batch")
  public ResponseEntity<BatchReport> batch(@PathVariable String cluster, @PathVariable String topic,
      HttpServletRequest request) throws IOException {
    records.of(request).admitProduce();
    JsonBodyResolver.requireJson(request);
    byte[] body = bodies.read(request);
    List<RecordDocument> documents = JsonInput.read(body, json -> entries(json, body));
    Set<String> ids = new HashSet<>();
    for (RecordDocument document : documents) {
      String id = document.id();
      if (id == null || id.isEmpty() || id.length() > MAX_ID || !ids.add(id)) {
        throw notABatch("Each entry needs an 'id' of its own, a string of 1 to " + MAX_ID + " characters.");
      }
    }
    List<RecordReport.Written> successes = new ArrayList<>();
    List<RecordReport.Failed> failures = new ArrayList<>();
    for (RecordReport report : producer(topic, request).write(documents, ApiFilter.memory(request))) {
      switch (report) {
        case RecordReport.Written written -> successes.add(written);
        case RecordReport.Failed failed -> {
          ApiFilter.countError(request, failed.errorCode());
          failures.add(failed);
        }
      }
    }
    return ResponseEntity.status(207).body(new BatchReport(successes, failures));
  }

  private List<RecordDocument> entries(JsonParser json, byte[] body) throws IOException {
    JsonToken first = json.nextToken();
    if (first != null && first != JsonToken.START_OBJECT) {
      throw ErrorCode.MALFORMED_BODY.exception("The request body must be an object with 'entries'.");
    }
    List<RecordDocument> entries = new ArrayList<>();
    for (String name = first == null ? null : json.nextFieldName(); name != null; name = json.nextFieldName()) {
      JsonToken token = json.nextToken();
      if (!name.equals("entries") || (token != JsonToken.START_ARRAY && token != JsonToken.VALUE_NULL)) {
        throw ErrorCode.MALFORMED_BODY.exception("The request body has one member, the array 'entries'.");
      }
      while (token == JsonToken.START_ARRAY && json.nextToken() != JsonToken.END_ARRAY) {
        if (entries.size() == limits.maxRecords()) {
          throw notABatch("A batch may hold " + limits.maxRecords() + " entries.");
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

  private DocumentProducer producer(String topic, HttpServletRequest request) {
    return new DocumentProducer(records.of(request), view.clusterId(), topic, limits.produceTimeoutMs());
  }
}
