package io.ottla.broker.http.api.v3;

import io.ottla.broker.gateway.RecordGateway;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.PathParameters;
import io.ottla.broker.http.api.PerRequest;
import io.ottla.broker.http.api.v3.request.PartitionRequests;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.TopicImage;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.validation.Valid;
import java.util.List;
import java.util.stream.IntStream;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Partitions and their replicas as resources. */
@RestController
@RequestMapping(path = "/v3/clusters/{cluster}/topics/{topic}/partitions", produces = MediaTypes.JSON)
public final class PartitionsController {
  private final PerRequest<BrokerView> view;
  private final PerRequest<RecordGateway> records;

  /** Shows the image of {@code view}, and offsets from the partitions' leaders. */
  public PartitionsController(PerRequest<BrokerView> view, PerRequest<RecordGateway> records) {
    this.view = view;
    this.records = records;
  }

  /** The partitions of a topic. */
  @Operation(operationId = "listPartitionResources", tags = "Partitions", summary = "The partitions of a topic")
  @ApiResponse(responseCode = "200", description = "By number.", useReturnTypeSchema = true)
  @GetMapping
  public Collection<PartitionResource> partitions(@PathVariable String cluster, @PathVariable String topic,
      HttpServletRequest request) {
    Resources at = Resources.of(request, cluster);
    ResourceMaker make = new ResourceMaker(at);
    List<PartitionState> states = requireTopic(topic, request).partitions();
    List<PartitionResource> partitions = new MappedList<>(IntStream.range(0, states.size()).boxed().toList(),
        number -> make.partition(topic, number, states.get(number)));
    return Collection.of("KafkaPartitionList", at.url(ResourceMaker.topicPath(topic) + "/partitions"), partitions);
  }

  /** One partition. */
  @Operation(operationId = "describePartitionResource", tags = "Partitions", summary = "One partition")
  @ApiResponse(responseCode = "200", description = "The partition.", useReturnTypeSchema = true)
  @GetMapping("/{partition}")
  public PartitionResource partition(@PathVariable String cluster, @PathVariable String topic,
      @PathVariable String partition, HttpServletRequest request) {
    ResourceMaker make = maker(cluster, request);
    int number = PathParameters.partition(partition);
    return make.partition(topic, number, requirePartition(topic, number, request));
  }

  /** The readable range of a partition. */
  @Operation(operationId = "partitionOffsetResource", tags = "Partitions",
      summary = "The readable range of a partition")
  @ApiResponse(responseCode = "200", description = "First offset, and the offset the next record will get.",
      useReturnTypeSchema = true)
  @GetMapping("/{partition}/offset")
  public PartitionOffsetsResource offset(@PathVariable String cluster, @PathVariable String topic,
      @PathVariable String partition, HttpServletRequest request) {
    ResourceMaker make = maker(cluster, request);
    int number = PathParameters.partition(partition);
    requirePartition(topic, number, request);
    return make.offsets(topic, number, records.of(request).offsets(topic, number));
  }

  /** Deletes the oldest records of a partition. */
  @Operation(operationId = "deleteRecords", tags = "Partitions", summary = "Delete the oldest records of a partition")
  @ApiResponse(responseCode = "200", description = "The records below are gone.", useReturnTypeSchema = true)
  @PostMapping("/{partition}/records:delete")
  public DeletedRecordsResource deleteRecords(@PathVariable String cluster, @PathVariable String topic,
      @PathVariable String partition, @Valid @RequestBody PartitionRequests.DeleteRecords body,
      HttpServletRequest request) {
    int number = PathParameters.partition(partition);
    requirePartition(topic, number, request);
    try {
      return new DeletedRecordsResource(records.of(request).deleteRecords(topic, number, body.beforeOffset()));
    } catch (OttlaException e) {
      if (e.code() == ErrorCode.OFFSET_OUT_OF_RANGE) {
        throw ErrorCode.INVALID_OFFSET.exception(
            "Offset " + body.beforeOffset() + " lies beyond what is committed, which ends at "
                + records.of(request).offsets(topic, number).end() + ".");
      }
      throw e;
    }
  }

  /** The replicas of a partition, in assignment order. */
  @Operation(operationId = "listReplicas", tags = "Partitions", summary = "The replicas of a partition")
  @ApiResponse(responseCode = "200", description = "In assignment order, the preferred leader first.",
      useReturnTypeSchema = true)
  @GetMapping("/{partition}/replicas")
  public Collection<ReplicaResource> replicas(@PathVariable String cluster, @PathVariable String topic,
      @PathVariable String partition, HttpServletRequest request) {
    Resources at = Resources.of(request, cluster);
    ResourceMaker make = new ResourceMaker(at);
    int number = PathParameters.partition(partition);
    PartitionState state = requirePartition(topic, number, request);
    List<ReplicaResource> replicas = state.replicas().stream()
        .map(broker -> make.replica(topic, number, state, broker)).toList();
    return Collection.of("KafkaReplicaList", at.url(ResourceMaker.partitionPath(topic, number) + "/replicas"),
        replicas);
  }

  /** One replica. */
  @Operation(operationId = "describeReplica", tags = "Partitions", summary = "One replica of a partition")
  @ApiResponse(responseCode = "200", description = "The replica.", useReturnTypeSchema = true)
  @GetMapping("/{partition}/replicas/{broker}")
  public ReplicaResource replica(@PathVariable String cluster, @PathVariable String topic,
      @PathVariable String partition, @PathVariable String broker, HttpServletRequest request) {
    ResourceMaker make = maker(cluster, request);
    int number = PathParameters.partition(partition);
    int id = PathParameters.broker(broker);
    PartitionState state = requirePartition(topic, number, request);
    if (!state.isReplica(id)) {
      throw ErrorCode.NOT_FOUND.exception("Broker " + id + " holds no replica of this partition.");
    }
    return make.replica(topic, number, state, id);
  }

  private ResourceMaker maker(String cluster, HttpServletRequest request) {
    return new ResourceMaker(Resources.of(request, cluster));
  }

  private TopicImage requireTopic(String topic, HttpServletRequest request) {
    return view.of(request).image().topic(topic).orElseThrow(PathParameters::unhosted);
  }

  private PartitionState requirePartition(String topic, int partition, HttpServletRequest request) {
    return requireTopic(topic, request).partition(partition)
        .orElseThrow(() -> PathParameters.unknownPartition(Integer.toString(partition)));
  }
}
