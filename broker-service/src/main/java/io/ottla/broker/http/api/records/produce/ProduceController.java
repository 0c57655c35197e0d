package io.ottla.broker.http.api.records.produce;

import io.ottla.broker.http.api.ApiFilter;
import io.ottla.broker.http.api.BodyReader;
import io.ottla.broker.http.api.ClientListener;
import io.ottla.broker.http.api.GuardHeaders;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.ProduceRoute;
import io.ottla.broker.queue.DelayLimits;
import io.ottla.broker.records.RecordGateway;
import io.ottla.broker.records.produce.ProduceCommand;
import io.ottla.broker.records.produce.ProducerRecord;
import io.ottla.broker.records.produce.RecordResult;
import io.ottla.broker.records.produce.RecordResults;
import io.ottla.broker.records.produce.Validation;
import io.ottla.broker.registry.RegistryFacade;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.config.NodeConfig.HttpLimits;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.memory.HeldMemory;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/**
 * Produces records. This is the hot path, so it parses and writes bytes without message converters. The request's
 * virtual thread blocks until the records are acknowledged.
 */
@RestController
@Tag(name = "Records")
public final class ProduceController {
  private final BrokerView cluster;
  private final RegistryFacade registry;
  private final HttpLimits limits;
  private final BodyReader bodies;

  ProduceController(BrokerView cluster, RegistryFacade registry, NodeConfig config) {
    this.registry = registry;
    this.cluster = cluster;
    limits = config.http();
    bodies = new BodyReader(limits.maxBodyBytes());
  }

  @Operation(operationId = "produce", summary = "Produce records to a topic", description = """
      The records of a partition are written in the order of the request. The Content-Type selects the encoding of \
      keys and values: any JSON (`application/json`), base64 (binary) or plain strings (text). A JSON value is stored \
      as compact text, with its numbers unchanged. The formats avro, protobuf and jsonschema, and JSON on a typed \
      topic, are encoded with a schema from the registry. With `application/json`, a record that is older than \
      `retention.ms` fails the request. With the other media types, the header `Prefer: handling=strict` selects that \
      check, and `Prefer: handling=lenient` lifts the limit on a record's headers for a restore.""")
  @ProduceOperation
  @SchemaParameters
  @PostMapping("/topics/{topic}")
  public void produce(RecordGateway records, @PathVariable String topic, HttpServletRequest request,
      HttpServletResponse response) throws IOException {
    produce(records, topic, null, request, response);
  }

  @Operation(operationId = "produceToPartition", summary = "Produce records to a partition",
      description = "Like producing to the topic. A record may name the same partition, but not another one.")
  @ProduceOperation
  @SchemaParameters
  @PostMapping("/topics/{topic}/partitions/{partition}")
  public void produceToPartition(RecordGateway records, @PathVariable String topic, @PathVariable String partition,
      HttpServletRequest request, HttpServletResponse response) throws IOException {
    produce(records, topic, ProduceParameters.partition(cluster, topic, partition), request, response);
  }

  private void produce(RecordGateway records, String topic, @Nullable Integer partition, HttpServletRequest request,
      HttpServletResponse response) throws IOException {
    records.admitProduce();
    EnvelopeFormat format = EnvelopeFormat.of(request).withJsonParts(request);
    SchemaOptions schemas = new SchemaOptions(request, response, registry);
    ProduceParameters query = ProduceParameters.of(request, limits);
    HeldMemory memory = ApiFilter.memory(request);
    GuardHeaders headers = GuardHeaders.of(request, partition);
    byte[] body = bodies.readBytes(request);
    GuardHeaders guard = headers.withBody(request, ProduceRoute.ENVELOPE, body);
    ClientListener listener = ClientListener.of(request);
    // The records point into the body, and both count against the memory budget.
    List<ProducerRecord> parsed = ProduceParser.parse(body, format, query.textKeys(), partition,
        listener.allowsRepeatedPartition(), limits.maxRecords(), new RecordDelays(cluster, topic), memory);
    memory.reserve(0);
    ProduceCommand command = new ProduceCommand(topic, parsed, query.acks(), query.timeoutMs(), Validation.SCHEMA_FIRST,
        null, format.encodings(parsed, schemas, query.textKeys()), format.handling(request));
    DelayLimits.check(cluster.image(), topic, parsed, cluster.recordTimeMs());
    RecordResults results;
    try {
      results = RecordResults.of(guard.produce(records, command, memory, response));
    } catch (OttlaException e) {
      if (e.code() != ErrorCode.UNKNOWN_TOPIC || !listener.failsRecordsOfUnknownTopics()) {
        throw e;
      }
      results =
          RecordResults.of(Collections.nCopies(parsed.size(), new RecordResult.Failed(null, e.code(), e.getMessage())));
    }
    ProduceJson.countErrors(results, request);
    ProduceJson json = ProduceJson.of(results, listener);
    if (query.async() && json.failure() == null) {
      response.setStatus(HttpServletResponse.SC_NO_CONTENT);
      return;
    }
    json.writeTo(response, MediaTypes.V2);
  }
}
