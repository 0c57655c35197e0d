package io.ottla.broker.http.api.transaction;

import io.ottla.broker.group.GroupGateway;
import io.ottla.broker.http.api.ApiFilter;
import io.ottla.broker.http.api.BodyReader;
import io.ottla.broker.http.api.GuardHeaders;
import io.ottla.broker.http.api.JsonBytes;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.docs.ApiDoc;
import io.ottla.broker.http.api.docs.ErrorResponse;
import io.ottla.broker.http.api.records.produce.EnvelopeFormat;
import io.ottla.broker.http.api.records.produce.SchemaParameters;
import io.ottla.broker.http.api.transaction.AtomicWriteSchemas.AtomicWriteRequest;
import io.ottla.broker.http.api.transaction.AtomicWriteSchemas.AtomicWriteResponse;
import io.ottla.broker.queue.DelayLimits;
import io.ottla.broker.records.produce.RecordResults;
import io.ottla.broker.registry.RegistryFacade;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.broker.security.RequestContext;
import io.ottla.broker.transaction.AtomicWriteCommand;
import io.ottla.broker.transaction.AtomicWriteResult;
import io.ottla.broker.transaction.AuthorizedAtomicWrites;
import io.ottla.broker.transaction.TransactionFacade;
import io.ottla.common.config.NodeConfig;
import io.ottla.common.config.NodeConfig.HttpLimits;
import io.ottla.common.error.OttlaException;
import io.ottla.common.http.HttpError;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.enums.ParameterIn;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.ExampleObject;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.parameters.RequestBody;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.List;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Runs a whole transaction in one request. The request's virtual thread blocks until the transaction has ended. */
@RestController
@Tag(name = "Transactions")
public final class AtomicWriteController {
  private static final byte[] OFFSETS = JsonBytes.ascii("{\"offsets\":[");
  private static final byte[] TOPIC = JsonBytes.ascii("{\"topic\":");
  private static final byte[] PARTITION = JsonBytes.ascii(",\"partition\":");
  private static final byte[] OFFSET = JsonBytes.ascii(",\"offset\":");
  private static final int BYTES_PER_ENTRY = 64;

  private final TransactionFacade transactions;
  private final BrokerView cluster;
  private final RegistryFacade registry;
  private final HttpLimits limits;

  AtomicWriteController(TransactionFacade transactions, BrokerView cluster, RegistryFacade registry,
      NodeConfig config) {
    this.registry = registry;
    this.transactions = transactions;
    this.cluster = cluster;
    this.limits = config.http();
  }

  @Operation(operationId = "writeAtomically", summary = "Write to several topics and commit offsets atomically",
      description = """
      Commits all records and offsets of the request in one transaction, or none of them. The records have the fields \
      and formats of a produce request, and each one names its `topic`. After a permanent error, the consumer \
      in `commit` receives the uncommitted records of the listed partitions again.""")
  @Parameter(name = "timeout", in = ParameterIn.QUERY,
      description = "The milliseconds after which the transaction is aborted.",
      schema = @Schema(implementation = Integer.class, minimum = "1"))
  @Parameter(name = "text_keys", in = ParameterIn.QUERY,
      description = "Whether a string key in the JSON format is stored without its quotes. With `application/json`, "
          + "the default follows the topic's `key.format`. Otherwise it is false.",
      schema = @Schema(implementation = Boolean.class))
  @SchemaParameters
  @RequestBody(required = true, content = {
      @Content(mediaType = MediaTypes.JSON, schema = @Schema(implementation = AtomicWriteRequest.class), examples = {
          @ExampleObject(name = "records", summary = "Two records", value = """
              {"records":[{"topic":"orders","key":"user-7","value":{"amount":-5}},
              {"topic":"orders","key":"user-8","value":{"amount":5}}]}"""),
          @ExampleObject(name = "offsets", summary = "A record and a group's offset", value = """
              {"records":[{"topic":"orders","key":"user-7","value":{"total":12}}],
              "commit":{"group":"totals","offsets":[{"topic":"orders","partition":0,"next_offset":1}]}}""")}),
      @Content(mediaType = "application/vnd.kafka.json.v2+json",
          schema = @Schema(implementation = AtomicWriteRequest.class),
          examples = @ExampleObject("{'records':[{'topic':'orders','key':'user-7','value':{'amount':12}}]}")),
      @Content(mediaType = "application/vnd.kafka.binary.v2+json",
          schema = @Schema(implementation = AtomicWriteRequest.class),
          examples = @ExampleObject("{'records':[{'topic':'orders','key':'dXNlci03','value':'aGVsbG8='}]}")),
      @Content(mediaType = "application/vnd.kafka.text.v2+json",
          schema = @Schema(implementation = AtomicWriteRequest.class),
          examples = @ExampleObject("{'records':[{'topic':'orders','key':'user-7','value':'hello'}]}")),
      @Content(mediaType = EnvelopeFormat.AVRO, schema = @Schema(implementation = AtomicWriteRequest.class)),
      @Content(mediaType = EnvelopeFormat.PROTOBUF, schema = @Schema(implementation = AtomicWriteRequest.class)),
      @Content(mediaType = EnvelopeFormat.JSON_SCHEMA, schema = @Schema(implementation = AtomicWriteRequest.class))})
  @ApiResponse(responseCode = "200", description = "The transaction has committed.",
      content = @Content(mediaType = MediaTypes.JSON, schema = @Schema(implementation = AtomicWriteResponse.class)))
  @ApiDoc(errors = {ErrorResponse.WRITE_TARGET_NOT_FOUND, ErrorResponse.WRITE_CONFLICT})
  @PostMapping("/transactions")
  void write(RequestContext context, GroupGateway groups, HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    AuthorizedAtomicWrites writes = transactions.forAtomicWrites(context);
    writes.admit();
    byte[] requestBody = new BodyReader(limits.maxBodyBytes()).readBytes(request);
    ConsumerRewind rewind = new ConsumerRewind(requestBody, limits.maxRecords(), ApiFilter.memory(request));
    AtomicWriteCommand command;
    AtomicWriteResult result;
    try {
      command = AtomicWriteBody.parse(requestBody, request, response, cluster, registry, limits);
      DelayLimits.check(cluster.image(), command.topics(), command.records(), cluster.recordTimeMs());
      result = writes.write(command, ApiFilter.memory(request));
    } catch (OttlaException e) {
      if (e.code().retriable() && HttpError.of(e.code()).status() == HttpServletResponse.SC_CONFLICT) {
        response.setHeader("Retry-After", "1");
      }
      throw rewind.after(e, groups);
    }
    if (result.replayed()) {
      response.setHeader(GuardHeaders.REPLAYED, "true");
    }
    if (command.key() != null) {
      response.setHeader(GuardHeaders.WINDOW, Long.toString(result.windowMs()));
    }
    JsonBytes body = json(command.topics(), result.records());
    response.setContentType(MediaTypes.JSON);
    response.setContentLength(body.length());
    body.writeTo(response.getOutputStream());
  }

  private static JsonBytes json(List<String> topics, RecordResults records) {
    JsonBytes out = new JsonBytes(BYTES_PER_ENTRY * (1 + topics.size())).raw(OFFSETS);
    for (int i = 0; i < topics.size(); i++) {
      if (i > 0) {
        out.raw(',');
      }
      out.raw(TOPIC).string(topics.get(i)).raw(PARTITION).number(records.partition(i)).raw(OFFSET)
          .number(records.offset(i)).raw('}');
    }
    return out.raw(']').raw('}');
  }
}
