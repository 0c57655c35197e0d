package io.ottla.broker.http.api.records.produce;

import io.ottla.broker.http.api.ApiFilter;
import io.ottla.broker.http.api.BaseUrl;
import io.ottla.broker.http.api.BodyReader;
import io.ottla.broker.http.api.ClientListener;
import io.ottla.broker.http.api.ErrorResponseWriter;
import io.ottla.broker.http.api.GuardHeaders;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.ProduceRoute;
import io.ottla.broker.http.api.QueryParameters;
import io.ottla.broker.http.api.StartedInterceptor;
import io.ottla.broker.queue.DelayLimits;
import io.ottla.broker.records.RecordGateway;
import io.ottla.broker.records.produce.Handling;
import io.ottla.broker.records.produce.ProduceCommand;
import io.ottla.broker.records.produce.ProducerRecord;
import io.ottla.broker.records.produce.RecordResults;
import io.ottla.broker.records.produce.Validation;
import io.ottla.broker.records.typed.RecordEncodings;
import io.ottla.broker.registry.RegistryFacade;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.config.NodeConfig.HttpLimits;
import io.ottla.common.error.OttlaException;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/**
 * Produces records from a request body without an envelope: JSON, NDJSON, text, binary data or CloudEvents. Unlike
 * {@link ProduceController}, it returns 200 only if all records were written or skipped on request, because log
 * shippers check only the status.
 */
@RestController
@Tag(name = "Records")
public final class BodyProduceController {
  private final BrokerView cluster;
  private final StartedInterceptor started;
  private final RegistryFacade registry;
  private final HttpLimits limits;
  private final BodyReader bodies;

  BodyProduceController(BrokerView cluster, StartedInterceptor started, RegistryFacade registry, NodeConfig config) {
    this.registry = registry;
    this.cluster = cluster;
    this.started = started;
    limits = config.http();
    bodies = new BodyReader(limits.maxBodyBytes());
  }

  @Operation(operationId = "produceBody", summary = "Produce any body to a topic", description = """
      The body needs no envelope. JSON becomes one record for each value or array element, NDJSON one for each line, \
      and a batch of CloudEvents one for each event. Any other body becomes one record, byte for byte. Each header \
      `Record-Header-<name>` (UTF-8) or `Record-Base64-Header-<name>` adds a header to every record. A request with \
      `ce-specversion` is a CloudEvent in binary mode. The status is 200 only if all records were written, apart from \
      invalid lines that the request skips.""")
  @BodyProduceOperation
  @SchemaParameters
  @PostMapping("/topics/{topic}/records")
  public void produce(RecordGateway records, @PathVariable String topic, HttpServletRequest request,
      HttpServletResponse response) throws IOException, InterruptedException {
    admit(records, request);
    produce(records, topic, null, request, response);
  }

  @Operation(operationId = "produceBodyToPartition", summary = "Produce any body to a partition",
      description = "Like producing any body to the topic, but all records go to this partition.")
  @BodyProduceOperation
  @SchemaParameters
  @PostMapping("/topics/{topic}/partitions/{partition}/records")
  public void produceToPartition(RecordGateway records, @PathVariable String topic, @PathVariable String partition,
      HttpServletRequest request, HttpServletResponse response) throws IOException, InterruptedException {
    admit(records, request);
    produce(records, topic, ProduceParameters.partition(cluster, topic, partition), request, response);
  }

  private static void admit(RecordGateway records, HttpServletRequest request) {
    request.setAttribute(ErrorResponseWriter.RESPONSE_TYPE, MediaTypes.JSON);
    records.admitProduce();
  }

  private void produce(RecordGateway records, String topic, @Nullable Integer partition, HttpServletRequest request,
      HttpServletResponse response) throws IOException, InterruptedException {
    ProduceParameters query = ProduceParameters.of(request, limits);
    BodyParser parser = new BodyParser(request, partition, query.textKeys(), limits, new RecordDelays(cluster, topic));
    RecordEncodings encodings = parser.encodings(new SchemaOptions(request, response, registry));
    GuardHeaders headers = GuardHeaders.of(request, partition);
    SkippingProduce skipping = SkippingProduce.isRequested(request, headers)
        ? skipping(records, topic, parser.fields(), query, request, response) : null;
    byte[] body = bodies.readInflated(request);
    GuardHeaders guard = headers.withBody(request, ProduceRoute.ANY_BODY, body);
    if (skipping != null) {
      BodyParser.ValidLines valid = parser.parseValid(body, bodies);
      DelayLimits.check(cluster.image(), topic, valid.records(), cluster.recordTimeMs());
      skipping.run(new ProduceCommand(topic, valid.records(), query.acks(), query.timeoutMs()).withEncodings(encodings)
          .withHandling(Handling.STRICT), valid.source(), guard, query.async());
      return;
    }
    List<ProducerRecord> parsed = parser.parse(body, bodies); // modifies the body
    DelayLimits.check(cluster.image(), topic, parsed, cluster.recordTimeMs());
    ProduceCommand command = new ProduceCommand(topic, parsed, query.acks(), query.timeoutMs(), Validation.ALL_FIRST,
        null, encodings, Handling.STRICT);
    RecordResults results = RecordResults.of(guard.produce(records, command, ApiFilter.memory(request), response));
    respond(topic, results, query.async(), request, response);
  }

  /**
   * Checks the request's dead-letter topic, if it has one. Every request does so, so that a mistake shows when a
   * shipper is set up, not with its first invalid line.
   */
  private SkippingProduce skipping(RecordGateway records, String topic, RecordFields fields, ProduceParameters query,
      HttpServletRequest request, HttpServletResponse response) throws InterruptedException {
    String target = QueryParameters.text(request, SkippingProduce.DEAD_LETTER_TOPIC);
    if (target == null) {
      return new SkippingProduce(records, null, null, request, response);
    }
    requireWritable(records, topic, query, request);
    try {
      started.admit(request, target, null);
      requireWritable(records, target, query, request);
      return new SkippingProduce(records, new DeadLetterLines(cluster.image(), topic, target, fields), null, request,
          response);
    } catch (OttlaException e) {
      if (e.code().retriable()) {
        throw e;
      }
      return new SkippingProduce(records, null, e.getMessage(), request, response);
    }
  }

  /** A command without records checks the ACLs, and creates a topic that may be created on first use. */
  private static void requireWritable(RecordGateway records, String topic, ProduceParameters query,
      HttpServletRequest request) {
    records.produce(new ProduceCommand(topic, List.of(), query.acks(), query.timeoutMs()), ApiFilter.memory(request));
  }

  private static void respond(String topic, RecordResults results, boolean async, HttpServletRequest request,
      HttpServletResponse response) throws IOException {
    ProduceJson.countErrors(results, request);
    ProduceJson json = ProduceJson.requiringAll(results, ClientListener.of(request));
    if (json.failure() == null && async) {
      response.setStatus(HttpServletResponse.SC_NO_CONTENT);
      return;
    }
    if (json.failure() == null && results.size() == 1 && results.offset(0) >= 0) {
      response.setHeader("Location", BaseUrl.prefix(request) + "/topics/" + topic + "/partitions/"
          + results.partition(0) + "/records/" + results.offset(0));
    }
    json.writeTo(response, MediaTypes.JSON);
  }
}
