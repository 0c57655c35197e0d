package io.ottla.broker.http.api.v2;

import io.ottla.broker.access.Access;
import io.ottla.broker.gateway.RecordGateway;
import io.ottla.broker.http.api.ClientEntrance;
import io.ottla.broker.http.api.ClientListener;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.PathParameters;
import io.ottla.broker.http.api.PerRequest;
import io.ottla.broker.http.api.QueryParameters;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.ResourceType;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import jakarta.servlet.http.HttpServletRequest;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RestController;

/** Brokers, topics and partitions as this broker's image of the metadata shows them. */
@RestController
public final class MetadataController {
  private final PerRequest<BrokerView> cluster;
  private final PerRequest<RecordGateway> records;
  private final Access access;

  /**
   * Reads the image of {@code cluster}, and offsets from the partitions' leaders.
   *
   * @param access who may see settings
   */
  public MetadataController(PerRequest<BrokerView> cluster, PerRequest<RecordGateway> records, Access access) {
    this.cluster = cluster;
    this.records = records;
    this.access = access;
  }

  /** Says that this is the API. */
  @Operation(operationId = "root", tags = "Metadata", summary = "Nothing but a sign of life")
  @ApiResponse(responseCode = "200", description = "An empty object, or `bridge_version` in the `strimzi` dialect.",
      useReturnTypeSchema = true)
  @GetMapping(path = "/", produces = MediaTypes.V2)
  public Map<String, String> root(HttpServletRequest request) {
    return ClientListener.of(request).reportsBridgeVersion()
        ? Map.of("bridge_version", MetadataLevel.VERSION)
        : Map.of();
  }

  /** Ids of the brokers in service. */
  @Operation(operationId = "listBrokers", tags = "Metadata", summary = "Ids of the brokers in service")
  @ApiResponse(responseCode = "200", description = "In order.", useReturnTypeSchema = true)
  @GetMapping(path = "/brokers", produces = MediaTypes.V2)
  public BrokersView brokers(HttpServletRequest request) {
    return new BrokersView(cluster.of(request).image().brokers().values().stream().filter(broker -> !broker.fenced())
        .map(BrokerRegistration::brokerId).toList());
  }

  /** Names of the topics that are not internal. */
  @GetMapping(path = "/topics", produces = MediaTypes.V2)
  public List<String> topics(HttpServletRequest request) {
    MetadataImage image = cluster.of(request).image();
    String internal = image.offsetsTopic().map(TopicImage::name).orElse(null);
    return image.topicIdsByName().keySet().stream().filter(name -> !name.equals(internal)).toList();
  }

  /** A topic with its partitions and the settings in force. */
  @Operation(operationId = "describeTopic", tags = "Metadata",
      summary = "A topic with its partitions and all settings in force")
  @ApiResponse(responseCode = "200", description = "The topic.", useReturnTypeSchema = true)
  @GetMapping(path = "/topics/{topic}", produces = MediaTypes.V2)
  public TopicView topic(@PathVariable String topic, HttpServletRequest request) {
    MetadataImage image = cluster.of(request).image();
    TopicImage found = image.topic(topic).orElseThrow(PathParameters::unhosted);
    return new TopicView(topic,
        access.allows(ClientEntrance.context(request), AclOperation.DESCRIBE_CONFIGS, ResourceType.TOPIC, topic)
            ? image.effectiveTopicConfigs(found.id())
            : Collections.emptySortedMap(),
        PartitionView.of(found));
  }

  /** The partitions of a topic. */
  @Operation(operationId = "listPartitions", tags = "Metadata", summary = "The partitions of a topic")
  @ApiResponse(responseCode = "200", description = "By number.", useReturnTypeSchema = true)
  @GetMapping(path = "/topics/{topic}/partitions", produces = MediaTypes.V2)
  public List<PartitionView> partitions(@PathVariable String topic, HttpServletRequest request) {
    return PartitionView.of(requireTopic(topic, request));
  }

  /** One partition. */
  @Operation(operationId = "describePartition", tags = "Metadata", summary = "One partition")
  @ApiResponse(responseCode = "200", description = "The partition.", useReturnTypeSchema = true)
  @GetMapping(path = "/topics/{topic}/partitions/{partition}", produces = MediaTypes.V2)
  public PartitionView partition(@PathVariable String topic, @PathVariable String partition,
      HttpServletRequest request) {
    int number = PathParameters.partition(partition);
    return PartitionView.of(number, requirePartition(topic, number, request));
  }

  /** The readable range of a partition; with {@code timestamp} also the first record at or after that time. */
  @GetMapping(path = "/topics/{topic}/partitions/{partition}/offsets", produces = MediaTypes.V2)
  public OffsetsView offsets(@PathVariable String topic, @PathVariable String partition, HttpServletRequest request) {
    int number = PathParameters.partition(partition);
    requirePartition(topic, number, request);
    Long timestamp = QueryParameters.timestamp(request);
    return timestamp == null
        ? OffsetsView.of(records.of(request).offsets(topic, number))
        : OffsetsView.of(records.of(request).offsetAt(topic, number, timestamp));
  }

  private TopicImage requireTopic(String topic, HttpServletRequest request) {
    return cluster.of(request).image().topic(topic).orElseThrow(() -> PathParameters.unknownTopic(topic));
  }

  private PartitionState requirePartition(String topic, int partition, HttpServletRequest request) {
    return requireTopic(topic, request).partition(partition)
        .orElseThrow(() -> PathParameters.unknownPartition(Integer.toString(partition)));
  }
}
