package io.ottla.broker.http.api.admin;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import io.ottla.broker.admin.BrokerAdmin;
import io.ottla.broker.admin.ConfigAdmin;
import io.ottla.broker.admin.TopicAdmin;
import io.ottla.broker.http.api.Accept;
import io.ottla.broker.http.api.ClientListener;
import io.ottla.broker.http.api.EntityTag;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.PathParameters;
import io.ottla.broker.http.api.QueryParameters;
import io.ottla.broker.http.api.docs.ApiDoc;
import io.ottla.broker.http.api.docs.ResponseHeader;
import io.ottla.broker.http.api.records.read.PaginationHeaders;
import io.ottla.broker.records.RecordGateway;
import io.ottla.broker.records.fetch.OffsetLookup;
import io.ottla.broker.records.fetch.PartitionOffsets;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.metadata.settings.KeyFormat;
import io.ottla.common.metadata.settings.RecordPart;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.headers.Header;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.ExampleObject;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Describes brokers, topics and partitions from this broker's metadata. */
@RestController
@RequestMapping(produces = MediaTypes.V2)
@Tag(name = "Metadata")
public final class MetadataController {
  private static final String PARTITION_EXAMPLE =
      "{'partition':0,'leader':101,'replicas':[{'broker':101,'leader':true,'in_sync':true}]}";

  @Operation(operationId = "root", summary = "Check that the API responds",
      description = "A request that prefers `text/html` is redirected to the web console.")
  @ApiResponse(responseCode = "200", description = "An empty object, or `bridge_version` in the `strimzi` dialect.",
      useReturnTypeSchema = true)
  @ApiResponse(responseCode = "302", description = "The redirect of a browser.", content = @Content,
      headers = @Header(name = "Location", schema = @Schema(implementation = String.class)))
  @GetMapping("/")
  Map<String, String> root(ClientListener listener, HttpServletRequest request, HttpServletResponse response) {
    if (Accept.namesRegistry(request)) {
      response.setContentType(Accept.registry(request));
      return Map.of();
    }
    Accept.requireJson(request);
    return listener.reportsBridgeVersion() ? Map.of("bridge_version", MetadataLevel.VERSION) : Map.of();
  }

  @Operation(operationId = "listBrokers", summary = "List the IDs of the brokers in service")
  @ApiResponse(responseCode = "200", description = "Sorted by ID.")
  @GetMapping("/brokers")
  BrokersView brokers(BrokerAdmin brokers) {
    return new BrokersView(brokers.list().stream().filter(broker -> !broker.fenced())
        .map(BrokerRegistration::brokerId).toList());
  }

  @Operation(operationId = "listTopics", summary = "List the names of the topics")
  @ApiResponse(responseCode = "200", description = "Sorted by name, without internal topics.",
      useReturnTypeSchema = true, content = @Content(examples = @ExampleObject("[\"orders\"]")))
  @GetMapping("/topics")
  List<String> topics(TopicAdmin topics) {
    return topics.list().stream().filter(topic -> !topics.isInternal(topic)).map(TopicImage::name).toList();
  }

  @Operation(operationId = "describeTopic", summary = "Describe a topic with its partitions and effective settings")
  @ApiResponse(responseCode = "200", description = "The topic.")
  @ApiDoc(headers = {ResponseHeader.TOPIC_ID, ResponseHeader.METADATA_LEVEL, ResponseHeader.TYPED_PARTS,
      ResponseHeader.KEY_FORMAT})
  @GetMapping("/topics/{topic}")
  TopicView topic(TopicAdmin topics, ConfigAdmin configs, @PathVariable String topic, HttpServletRequest request,
      HttpServletResponse response) {
    TopicImage found = topics.find(topic).orElseThrow(() -> ClientListener.of(request).named()
        ? PathParameters.unhosted()
        : ErrorCode.UNKNOWN_TOPIC_OR_PARTITION.exception("Topic " + topic + " not found."));
    response.setHeader("Topic-Id", found.id().toString());
    response.setIntHeader("Metadata-Level", topics.metadataLevel());
    response.setHeader("Key-Format", (topics.hasTextKeys(topic) ? KeyFormat.TEXT : KeyFormat.JSON).value());
    if (found.isTyped()) {
      response.setHeader("Typed-Parts", Stream.of(RecordPart.values())
          .filter(part -> found.typing().rule(part).isTyped()).map(RecordPart::label).collect(Collectors.joining(",")));
    }
    return new TopicView(topic, configs.valuesIfAllowed(found), partitions(found));
  }

  @Operation(operationId = "listPartitions", summary = "List the partitions of a topic")
  @ApiResponse(responseCode = "200", description = "Sorted by number.")
  @GetMapping("/topics/{topic}/partitions")
  List<PartitionView> partitions(TopicAdmin topics, @PathVariable String topic) {
    return partitions(topics.describe(topic));
  }

  private static List<PartitionView> partitions(TopicImage topic) {
    List<PartitionView> views = new ArrayList<>();
    topic.partitions().forEach(state -> views.add(PartitionView.of(views.size(), state)));
    return views;
  }

  @Operation(operationId = "describePartition", summary = "Describe a partition")
  @ApiResponse(responseCode = "200", description = "The partition.")
  @GetMapping("/topics/{topic}/partitions/{partition}")
  PartitionView partition(TopicAdmin topics, @PathVariable String topic, @PathVariable String partition) {
    int number = PathParameters.partition(partition);
    return PartitionView.of(number, topics.describe(topic).partition(number)
        .orElseThrow(() -> PathParameters.unknownPartition(Integer.toString(number))));
  }

  @Operation(operationId = "partitionOffsets", summary = "Get the readable range of a partition")
  @Parameter(name = "timestamp", description = "Milliseconds since 1970, or an ISO-8601 time. The response then "
      + "also has the `offset` and `timestamp` of the first record at or after that time.")
  @ApiResponse(responseCode = "200", description = "From the log start to the offset of the next record.")
  @ApiDoc(headers = {ResponseHeader.ETAG, ResponseHeader.HIGH_WATERMARK, ResponseHeader.LAST_STABLE_OFFSET,
      ResponseHeader.LOG_START_OFFSET})
  @GetMapping("/topics/{topic}/partitions/{partition}/offsets")
  OffsetsView offsets(TopicAdmin topics, RecordGateway records, @PathVariable String topic,
      @PathVariable String partition, @RequestParam(required = false) @Nullable String timestamp,
      HttpServletResponse response) {
    int number = partition(topics, topic, partition).partition();
    // The id is read first, so that the tag never combines a re-created topic with an offset of its predecessor.
    UUID topicId = topics.describe(topic).id();
    OffsetsView offsets = offsets(records, topic, number, timestamp, response);
    // Spring would return 304 for a ResponseEntity with this tag, which does not cover the beginning offset.
    response.setHeader(EntityTag.HEADER, EntityTag.of(topicId, number, offsets.endOffset()));
    return offsets;
  }

  private static OffsetsView offsets(RecordGateway records, String topic, int number, @Nullable String timestamp,
      HttpServletResponse response) {
    if (timestamp == null) {
      PartitionOffsets range = records.offsets(topic, number);
      PaginationHeaders.range(range, response);
      return new OffsetsView(range.beginning(), range.end(), null, null);
    }
    OffsetLookup found = records.offsetAt(topic, number, QueryParameters.timestamp(timestamp));
    PaginationHeaders.range(found.range(), response);
    return new OffsetsView(found.range().beginning(), found.range().end(), found.offset(), found.timestamp());
  }

  @ApiDoc(example = "{'brokers':[101,102,103]}")
  record BrokersView(@Schema(description = "Broker IDs.") List<Integer> brokers) {}

  @ApiDoc(example = "{'name':'orders','configs':{'cleanup.policy':'delete','retention.ms':'604800000'},"
      + "'partitions':[" + PARTITION_EXAMPLE + "]}")
  record TopicView(String name, @Schema(description = "All effective settings.") SortedMap<String, String> configs,
      List<PartitionView> partitions) {}

  @ApiDoc(example = PARTITION_EXAMPLE)
  record PartitionView(int partition, @Schema(description = "A broker ID, or -1 for none.") int leader,
      @Schema(description = "The preferred leader is the first.") List<ReplicaView> replicas) {
    static PartitionView of(int number, PartitionState state) {
      return new PartitionView(number, state.leader(), state.replicas().stream()
          .map(broker -> new ReplicaView(broker, broker == state.leader(), state.isr().contains(broker))).toList());
    }
  }

  record ReplicaView(int broker, boolean leader, boolean inSync) {}

  @ApiDoc(example = "{'beginning_offset':0,'end_offset':43}")
  record OffsetsView(long beginningOffset, @Schema(
      description = "The offset of the next record, or the first offset of the oldest open "
          + "transaction.") long endOffset,
      @Schema(description = OffsetsView.AT_TIME) @JsonInclude(Include.NON_NULL) @Nullable Long offset,
      @Schema(description = OffsetsView.OF_RECORD) @JsonInclude(Include.NON_NULL) @Nullable Long timestamp) {
    static final String AT_TIME = "With `timestamp`: the first record at or after that time, or else the end.";
    static final String OF_RECORD = "The timestamp of that record. Absent if there is no such record.";
  }
}
