package io.ottla.broker.http.api.v3;

import io.ottla.broker.gateway.AdminGateway;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.PathParameters;
import io.ottla.broker.http.api.PerRequest;
import io.ottla.broker.http.api.v3.request.PartitionRequests;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.error.OttlaException;
import io.ottla.common.http.HttpError;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.wire.ElectLeadersRequest;
import io.ottla.common.wire.ElectLeadersResponse;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.validation.Valid;
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Elections on request: of preferred leaders, or of any replica where no other can lead. */
@RestController
@RequestMapping(path = "/v3/clusters/{cluster}/topics", produces = MediaTypes.JSON)
public final class ElectionsController {
  private final PerRequest<BrokerView> view;
  private final PerRequest<AdminGateway> admin;

  /** Elections are held by {@code admin}. */
  public ElectionsController(PerRequest<BrokerView> view, PerRequest<AdminGateway> admin) {
    this.view = view;
    this.admin = admin;
  }

  /** Elects in all topics. */
  @Operation(operationId = "electLeaders", tags = "Partitions", summary = "Elect leaders in all topics",
      description = "UNCLEAN needs the name of a topic and is refused here.")
  @ApiResponse(responseCode = "200", description = "Partitions led as asked already are in neither list.",
      useReturnTypeSchema = true)
  @PostMapping("/-/partitions/-/leader:elect")
  public ElectionResults everywhere(@PathVariable String cluster,
      @Valid @RequestBody(required = false) PartitionRequests.@Nullable Elect body, HttpServletRequest request) {
    return results(elect(body, null, null, request));
  }

  /** Elects in all partitions of a topic. */
  @Operation(operationId = "electTopicLeaders", tags = "Partitions", summary = "Elect leaders in a topic")
  @ApiResponse(responseCode = "200", description = "Partitions led as asked already are in neither list.",
      useReturnTypeSchema = true)
  @PostMapping("/{topic}/partitions/-/leader:elect")
  public ElectionResults inTopic(@PathVariable String cluster, @PathVariable String topic,
      @Valid @RequestBody(required = false) PartitionRequests.@Nullable Elect body, HttpServletRequest request) {
    require(topic, request);
    return results(elect(body, topic, null, request));
  }

  /** Elects in one partition; refused when the one asked for cannot lead. */
  @Operation(operationId = "electLeader", tags = "Partitions", summary = "Elect the leader of a partition")
  @ApiResponse(responseCode = "200",
      description = "The partition is led as asked; `elected` is empty when it was already.",
      useReturnTypeSchema = true)
  @PostMapping("/{topic}/partitions/{partition}/leader:elect")
  public ElectionResults inPartition(@PathVariable String cluster, @PathVariable String topic,
      @PathVariable String partition, @Valid @RequestBody(required = false) PartitionRequests.@Nullable Elect body,
      HttpServletRequest request) {
    int number = PathParameters.partition(partition);
    if (require(topic, request).partition(number).isEmpty()) {
      throw PathParameters.unknownPartition(partition);
    }
    ElectLeadersResponse held = elect(body, topic, number, request);
    if (!held.failures().isEmpty()) {
      ElectLeadersResponse.Failure failure = held.failures().getFirst();
      throw new OttlaException(failure.code(), failure.message());
    }
    return results(held);
  }

  private ElectLeadersResponse elect(PartitionRequests.@Nullable Elect body, @Nullable String topic,
      @Nullable Integer partition, HttpServletRequest request) {
    return admin.of(request)
        .administer(new ElectLeadersRequest(PartitionRequests.Elect.typeOf(body), topic, partition));
  }

  private TopicImage require(String topic, HttpServletRequest request) {
    return view.of(request).image().topic(topic).orElseThrow(PathParameters::unhosted);
  }

  private static ElectionResults results(ElectLeadersResponse held) {
    return new ElectionResults(
        held.elected().stream()
            .map(one -> new ElectionResults.Elected(one.topic(), one.partition(), one.leader(), one.unclean()))
            .toList(),
        held.failures().stream()
            .map(one -> new PartitionFailure(one.topic(), one.partition(), HttpError.of(one.code()).errorCode(),
                one.message()))
            .toList());
  }
}
