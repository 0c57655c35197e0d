package io.ottla.broker.http.api.docs;

import io.ottla.broker.http.api.EmbeddedFormat;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.TailType;
import io.swagger.v3.core.converter.AnnotatedType;
import io.swagger.v3.core.converter.ModelConverters;
import io.swagger.v3.core.converter.ResolvedSchema;
import io.swagger.v3.oas.annotations.OpenAPIDefinition;
import io.swagger.v3.oas.annotations.info.Info;
import io.swagger.v3.oas.annotations.info.License;
import io.swagger.v3.oas.annotations.media.ExampleObject;
import io.swagger.v3.oas.annotations.tags.Tag;
import io.swagger.v3.oas.models.Components;
import io.swagger.v3.oas.models.OpenAPI;
import io.swagger.v3.oas.models.Operation;
import io.swagger.v3.oas.models.PathItem;
import io.swagger.v3.oas.models.Paths;
import io.swagger.v3.oas.models.examples.Example;
import io.swagger.v3.oas.models.media.Content;
import io.swagger.v3.oas.models.media.JsonSchema;
import io.swagger.v3.oas.models.media.MediaType;
import io.swagger.v3.oas.models.media.Schema;
import io.swagger.v3.oas.models.parameters.Parameter;
import io.swagger.v3.oas.models.parameters.RequestBody;
import io.swagger.v3.oas.models.responses.ApiResponse;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.springdoc.core.customizers.OpenApiCustomizer;
import org.springdoc.core.customizers.OperationCustomizer;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.util.StringUtils;
import org.springframework.web.method.HandlerMethod;

/**
 * Completes the OpenAPI document that springdoc generates from the controllers. It applies {@link ApiDoc}, and adds
 * what the operations share: path parameters, errors, and examples that work on this cluster.
 */
@OpenAPIDefinition(info = @Info(title = "Ottla", version = "v2 and v3", description = """
    A log cluster with Apache Kafka's architecture and a plain HTTP interface. This document has every operation. The \
    examples use names that start with `swagger-`.

    Any broker serves any request, and forwards it to a partition's leader if necessary. Errors always have the form \
    `{"error_code":40401,"message":"Topic orders not found.","outcome":"refused"}`. A request that deletes or \
    administers fails with 400 if it has an option that it does not support. For other requests, a `Warning` header \
    names each option that has no effect. Every path also works with a trailing slash, and `/v3` also as \
    `/kafka/v3`. This document describes the dialect of Confluent's REST proxy; \
    other listeners may use that of Strimzi's bridge or Redpanda's proxy. `/livez` reports whether this broker is \
    alive, and `/readyz` whether it should receive requests.""",
    license = @License(name = "Apache-2.0", url = "https://www.apache.org/licenses/LICENSE-2.0.txt")),
    tags = {@Tag(name = "Records", description = "Produce, read, tail and search records."),
        @Tag(name = "Consumers", description = "Consumer groups share the partitions of topics and commit their "
            + "offsets. Any broker serves any consumer."),
        @Tag(name = "Queues",
            description = "Workers receive single records with a lease, and acknowledge, release or reject them."),
        @Tag(name = "Subscriptions", description = "The cluster posts each record of a topic to a URL."),
        @Tag(name = "Transactions",
            description = "Write to several topics atomically, and list and abort transactions."),
        @Tag(name = "Schema registry",
            description = "Confluent's Schema Registry API, for Avro, Protobuf and JSON Schema."),
        @Tag(name = "Partitions", description = "Describe the placement of a topic, reassign replicas, elect leaders."),
        @Tag(name = "Settings", description = "Retention, compaction and all other settings."),
        @Tag(name = "Topics", description = "Create, list, describe, grow and delete topics."),
        @Tag(name = "Brokers", description = "Describe the cluster and its brokers, and decommission a broker."),
        @Tag(name = "Mirrors", description = "Copy another cluster with identical offsets, and switch to the copy."),
        @Tag(name = "Security", description = "Users, API keys, ACLs and quotas."),
        @Tag(name = "Metadata", description = "Topics, partitions and brokers in the v2 API of Kafka's REST proxies."),
        @Tag(name = "Console", description = "The web console's sessions, and its views of the cluster.")})
public final class ApiDescription implements OperationCustomizer, OpenApiCustomizer {
  /**
   * The order of the paths in the document, chosen so that the examples work from top to bottom. Each path is
   * identified by one of its operation ids. Other paths follow alphabetically.
   */
  private static final List<String> ORDER = List.of("""
      createTopicShort listTopicResources produce readRecords readTopicRecords produceToPartition readRecord produceRecords
      tailPartition tailTopic searchRecords
      produceBatch createConsumer subscribe assignPartitions poll commitOffsets seek seekToBeginning seekToEnd
      seekToCommitted
      listGroups listConsumerGroups listGroupConsumers describeGroupConsumer listConsumerAssignments
      describeConsumerAssignment listLags describeLag describeLagSummary deleteConsumer
      describeConsumerGroupOffsets deleteConsumerGroupOffsets listGroupOffsets describeConsumerGroup
      tailGroup
      listQueues putQueue receive extend release ack reject queuePositions redriveQueue seekQueue
      pauseQueue resumeQueue listQueueRecords cancelQueueRecord makeQueueRecordDue
      queueCheckpoint restoreQueueCheckpoint
      listSubscriptions putSubscription pauseSubscription resumeSubscription subscriptionPositions redriveSubscription
      seekSubscription rotateSubscriptionSecret subscriptionCheckpoint restoreSubscriptionCheckpoint
      listSubscriptionRecords cancelSubscriptionRecord makeSubscriptionRecordDue
      writeAtomically listTransactions describeTransaction abortTransaction takeBackupPoint
      registerSchema listSubjects listRegisteredSchemas describeRegisteredSchema registeredSchemaText
      describeSchemaByGuid listSchemaSubjects listSchemaVersions checkSchema checkSchemaWithVersion subjectVersionText
      listSchemaReferrers describeSubjectVersion describeRegistryConfig describeSubjectConfig describeRegistryMode
      describeSubjectMode lookUpSchema listSchemaTypes listSchemaContexts exportRegistry raiseNextSchemaId
      listPartitionResources describePartitionResource partitionOffsetResource deleteRecords listReplicas
      describeReplica describeReassignment listTopicReassignments listReassignments electLeader
      electTopicLeaders electLeaders listTopicConfigs setTopicConfig alterTopicConfigs listAllTopicConfigs
      setSchema listClusterConfigs setClusterConfig alterClusterConfigs listBrokerConfigs describeBrokerConfig
      listAllBrokerConfigs growTopic listClusters describeCluster listBrokerResources listBrokerStates
      describeBrokerState checkBrokerRestart listBrokerReplicas describeDecommission unregisterBroker
      listFeatures upgradeFeatures listUsers describeUser setPassword listAcls createAcls listApiKeys
      describeApiKey listQuotas alterQuotas listTopics listPartitions partitionOffsets listBrokers root"""
      .split("\\s+"));

  private final Supplier<Examples> examples;
  private final Map<String, ApiDoc> docs = new ConcurrentHashMap<>();

  /**
   * @param brokers returns the ids of the active brokers, for use in the examples
   */
  public ApiDescription(Supplier<List<Integer>> brokers) {
    examples = () -> new Examples(brokers.get());
  }

  @Override
  public Operation customize(Operation operation, HandlerMethod handler) {
    ApiDoc doc = handler.getMethodAnnotation(ApiDoc.class);
    docs.put(operation.getOperationId(), doc == null ? AnnotationUtils.synthesizeAnnotation(ApiDoc.class) : doc);
    if (handler.hasMethodAnnotation(QueryOrBody.class)) {
      operation.setDescription((Objects.requireNonNullElse(operation.getDescription(), "") + " "
          + (operation.getRequestBody() == null ? "A JSON body may have the query parameters as its fields."
              : "The optional fields of the body may also be query parameters."))
          .strip());
    }
    return operation;
  }

  @Override
  public void customise(OpenAPI api) {
    Components components = api.getComponents();
    RecordSchemas.declare(components);
    Arrays.stream(ResponseHeader.values()).forEach(header -> header.declare(components));
    Examples local = examples.get();
    Paths ordered = new Paths();
    api.getPaths().entrySet().stream().sorted(Map.Entry.comparingByKey())
        .sorted(Comparator.comparingInt(path -> position(path.getValue())))
        .forEach(path -> ordered.put(path.getKey(), path.getValue()));
    ordered.forEach((path, item) -> item.readOperationsMap().forEach((method, operation) -> {
      ApiDoc doc = Objects.requireNonNull(docs.get(operation.getOperationId()));
      describeRequest(path, operation, doc, components);
      operation.getResponses().forEach((status, response) -> describeSuccess(status, response, doc));
      local.addTo(operation, components);
      List<ErrorResponse> errors = new ArrayList<>(GuardDocs.addTo(operation));
      moveRegistryParametersLast(operation);
      errors.addAll(List.of(doc.errors()));
      ErrorResponse.addAll(path, method, operation, errors, components);
      if (operation.getOperationId().equals("poll")) {
        preferPlainJson(Objects.requireNonNull(operation.getResponses().get("200")));
      }
    }));
    // The root also responds to the clients of the schema registry, but its errors keep the types of the v2 API.
    ApiResponse success = Objects.requireNonNull(ordered.get("/")).getGet().getResponses().get("200");
    Content root = Objects.requireNonNull(success).getContent();
    Stream.of(MediaTypes.REGISTRY, MediaTypes.REGISTRY_UNVERSIONED, MediaTypes.JSON)
        .forEach(type -> root.addMediaType(type, root.get(MediaTypes.V2)));
    components.getSchemas().values().forEach(Examples::removeFrom);
    api.setPaths(ordered);
  }

  /** Generated clients request the first media type. This one keeps the consumer's format, and follows key.format. */
  private static void preferPlainJson(ApiResponse records) {
    Content content = new Content().addMediaType(MediaTypes.JSON, RecordSchemas.records(EmbeddedFormat.JSON));
    content.putAll(records.getContent());
    records.setContent(content);
  }

  /** Generated clients take their arguments by position, so later parameters must follow the released headers. */
  private static void moveRegistryParametersLast(Operation operation) {
    if (operation.getParameters() != null) {
      operation.setParameters(operation.getParameters().stream()
          .sorted(Comparator.comparing(one -> one.getName().matches("encode|(key|value)_(schema_id|message)")))
          .toList());
    }
  }

  private static int position(PathItem path) {
    return path.readOperations().stream().mapToInt(operation -> ORDER.indexOf(operation.getOperationId()))
        .filter(index -> index >= 0).min().orElse(ORDER.size());
  }

  private static void describeRequest(String path, Operation operation, ApiDoc doc, Components components) {
    if (operation.getParameters() != null) { // generated clients take their arguments in this order
      operation.setParameters(operation.getParameters().stream().sorted(Comparator.comparingInt(
          (Parameter one) -> one.getIn().equals("path") ? path.indexOf("{" + one.getName() + "}") : path.length()))
          .toList());
      operation.getParameters().forEach(ApiDescription::excludeNull);
    }
    if (doc.body() != Void.class) {
      operation.setRequestBody(new RequestBody().content(new Content().addMediaType(MediaTypes.defaultFor(path),
          new MediaType().schema(schema(doc.body(), components)))));
    }
    if (operation.getRequestBody() != null) {
      operation.getRequestBody().getContent().forEach(ApiDescription::allowAnyJson);
      MediaType body = operation.getRequestBody().getContent().values().iterator().next();
      if (!doc.example().isEmpty()) {
        body.setExample(Examples.parse(doc.example()));
      }
      for (ExampleObject one : doc.examples()) {
        body.addExamples(one.name(), new Example().summary(one.summary()).value(Examples.parse(one.value())));
      }
    }
  }

  /** Springdoc gives a {@code @Nullable} parameter the type null, but a URL can only omit a parameter. */
  private static void excludeNull(Parameter parameter) {
    Schema<?> schema = parameter.getSchema();
    if (schema != null && schema.getTypes() != null && schema.getTypes().contains("null")) {
      schema.getTypes().remove("null");
    }
  }

  /** Swagger turns a schema without a type into a string, which a generated client would send in quotes. */
  private static void allowAnyJson(String mediaType, MediaType body) {
    Schema<?> schema = body.getSchema();
    if (mediaType.matches(".*[/+]json") && schema != null && Set.of("string").equals(schema.getTypes())) {
      body.setSchema(new JsonSchema().description(schema.getDescription()));
    }
  }

  private static void describeSuccess(String status, ApiResponse response, ApiDoc doc) {
    Arrays.stream(doc.headers()).forEach(header -> header.addTo(response));
    ResponseHeader.WARNING.addTo(response);
    if (status.equals("204")) {
      response.setContent(null);
    } else if (doc.records().length > 0) {
      Content content = new Content();
      for (EmbeddedFormat format : doc.records()) {
        content.addMediaType(format.mediaType(), RecordSchemas.records(format));
      }
      content.putAll(Objects.requireNonNullElse(response.getContent(), Map.of()));
      response.setContent(content);
    } else if (response.getContent() != null && response.getContent().containsKey(TailType.LINES)) {
      response.setContent(withTextLines(response.getContent()));
    }
  }

  /** Inserts {@link TailType#TEXT_LINES} before NDJSON, so that a generated Python client selects it. */
  private static Content withTextLines(Content declared) {
    Content content = new Content();
    declared.forEach((type, body) -> {
      if (type.equals(TailType.LINES)) {
        content.addMediaType(TailType.TEXT_LINES, body);
      }
      content.addMediaType(type, body);
    });
    return content;
  }

  /** Adds the schema of a type to the components, and returns a reference to it. */
  static Schema<?> schema(Class<?> type, Components components) {
    ResolvedSchema resolved = ModelConverters.getInstance(true)
        .resolveAsResolvedSchema(new AnnotatedType(type).resolveAsRef(true));
    resolved.referencedSchemas.forEach(components.getSchemas()::putIfAbsent);
    return resolved.schema;
  }

  /** Converts {@code RETRY_AFTER} to {@code RetryAfter} or {@code Retry-After}. */
  static String capitalized(Enum<?> constant, String separator) {
    return Arrays.stream(constant.name().toLowerCase(Locale.ROOT).split("_")).map(StringUtils::capitalize)
        .collect(Collectors.joining(separator));
  }
}
