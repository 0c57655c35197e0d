package io.ottla.broker.http.api.v3;

import io.ottla.broker.gateway.AdminGateway;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.PathParameters;
import io.ottla.broker.http.api.PerRequest;
import io.ottla.broker.http.api.v3.request.PartitionRequests;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.http.HttpError;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.metadata.PartitionState;
import io.ottla.common.metadata.TopicImage;
import io.ottla.common.wire.ReassignPartitionsRequest;
import io.ottla.common.wire.ReassignPartitionsRequest.Target;
import io.ottla.common.wire.ReassignPartitionsResponse.Answer;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.validation.Valid;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Partitions that move to other brokers: which do, how far they are, and how to begin or stop it. */
@RestController
@RequestMapping(path = "/v3/clusters/{cluster}/topics", produces = MediaTypes.JSON)
public final class ReassignmentsController {
  private final PerRequest<BrokerView> view;
  private final PerRequest<AdminGateway> admin;

  /** Shows the image of {@code view}; changes go to {@code admin}. */
  public ReassignmentsController(PerRequest<BrokerView> view, PerRequest<AdminGateway> admin) {
    this.view = view;
    this.admin = admin;
  }

  /** All partitions that are moving. */
  @Operation(operationId = "listReassignments", tags = "Partitions", summary = "Partitions that are moving")
  @ApiResponse(responseCode = "200", description = "With what each waits for in `status`.", useReturnTypeSchema = true)
  @GetMapping("/-/partitions/-/reassignment")
  public Collection<ReassignmentResource> all(@PathVariable String cluster, HttpServletRequest request) {
    Resources at = Resources.of(request, cluster);
    MetadataImage image = view.of(request).image();
    MaintenanceMaker make = new MaintenanceMaker(at, image);
    return list(at, "/topics/-", image.topics().stream().flatMap(topic -> make.reassignments(topic).stream()).toList());
  }

  /** Begins to move, or stops moving, many partitions; each is judged for itself. */
  @Operation(operationId = "reassignPartitions", tags = "Partitions",
      summary = "Move many partitions, or stop moving them")
  @ApiResponse(responseCode = "207", description = "Each partition is judged for itself.", useReturnTypeSchema = true)
  @PostMapping("/-/partitions/-/reassignment")
  public ResponseEntity<ReassignmentResults> change(@PathVariable String cluster,
      @Valid @RequestBody PartitionRequests.ReassignMany body, HttpServletRequest request) {
    List<Target> targets = body.reassignments().stream().map(PartitionRequests.Reassignment::toCommand).toList();
    List<ReassignmentResults.Success> successes = new ArrayList<>();
    List<PartitionFailure> failures = new ArrayList<>();
    for (Answer answer : admin.of(request).administer(new ReassignPartitionsRequest(targets)).answers()) {
      ErrorCode error = answer.error();
      if (error == null) {
        successes.add(new ReassignmentResults.Success(answer.topic(), answer.partition()));
      } else {
        failures.add(new PartitionFailure(answer.topic(), answer.partition(), HttpError.of(error).errorCode(),
            message(answer, error)));
      }
    }
    return ResponseEntity.status(207).body(new ReassignmentResults(successes, failures));
  }

  /** Partitions of a topic that are moving. */
  @Operation(operationId = "listTopicReassignments", tags = "Partitions",
      summary = "Partitions of a topic that are moving")
  @ApiResponse(responseCode = "200", description = "By number.", useReturnTypeSchema = true)
  @GetMapping("/{topic}/partitions/-/reassignment")
  public Collection<ReassignmentResource> ofTopic(@PathVariable String cluster, @PathVariable String topic,
      HttpServletRequest request) {
    Resources at = Resources.of(request, cluster);
    MetadataImage image = view.of(request).image();
    return list(at, ResourceMaker.topicPath(topic),
        new MaintenanceMaker(at, image).reassignments(require(image, topic)));
  }

  private static Collection<ReassignmentResource> list(Resources at, String topicPath,
      List<ReassignmentResource> found) {
    return Collection.of("KafkaReassignmentList", at.url(topicPath + "/partitions/-/reassignment"), found);
  }

  /** How a partition moves; 404 when it does not. */
  @Operation(operationId = "describeReassignment", tags = "Partitions", summary = "How a partition moves",
      description = "404 when it is not moving, so also as soon as the move is complete.")
  @ApiResponse(responseCode = "200", description = "With what it waits for in `status`.", useReturnTypeSchema = true)
  @GetMapping("/{topic}/partitions/{partition}/reassignment")
  public ReassignmentResource one(@PathVariable String cluster, @PathVariable String topic,
      @PathVariable String partition, HttpServletRequest request) {
    Resources at = Resources.of(request, cluster);
    MetadataImage image = view.of(request).image();
    TopicImage found = require(image, topic);
    int number = PathParameters.partition(partition);
    PartitionState state = require(found, number);
    if (!state.reassigning()) {
      throw ErrorCode.NOT_FOUND.exception("Partition " + number + " of topic " + topic + " is not being reassigned.");
    }
    return new MaintenanceMaker(at, image).reassignment(found, number, state);
  }

  /** Begins to move a partition: 202 while it moves, 200 when there was nothing to wait for. */
  @Operation(operationId = "reassignPartition", tags = "Partitions", summary = "Move a partition to other brokers",
      description = "The first broker is the preferred leader. A move under way is replaced.")
  @ApiResponse(responseCode = "200", description = "There was nothing to wait for.", useReturnTypeSchema = true)
  @ApiResponse(responseCode = "202",
      description = "The new brokers copy it; the old replicas go when all of them are in sync.",
      useReturnTypeSchema = true)
  @PostMapping("/{topic}/partitions/{partition}/reassignment")
  public ResponseEntity<ReassignmentResource> begin(@PathVariable String cluster, @PathVariable String topic,
      @PathVariable String partition, @Valid @RequestBody PartitionRequests.Reassign body, HttpServletRequest request) {
    Resources at = Resources.of(request, cluster);
    int number = PathParameters.partition(partition);
    require(require(view.of(request).image(), topic), number);
    change(topic, number, body.replicas(), request);
    MetadataImage image = view.of(request).image();
    TopicImage found = require(image, topic);
    PartitionState state = require(found, number);
    return ResponseEntity.status(state.reassigning() ? 202 : 200)
        .body(new MaintenanceMaker(at, image).reassignment(found, number, state));
  }

  /** Back to the replicas it had before. */
  @Operation(operationId = "cancelReassignment", tags = "Partitions", summary = "Stop moving a partition",
      description = "404 when it is not moving.")
  @ApiResponse(responseCode = "204", description = "It stays with the brokers it had.")
  @DeleteMapping("/{topic}/partitions/{partition}/reassignment")
  public ResponseEntity<Void> cancel(@PathVariable String cluster, @PathVariable String topic,
      @PathVariable String partition, HttpServletRequest request) {
    int number = PathParameters.partition(partition);
    require(require(view.of(request).image(), topic), number);
    change(topic, number, null, request);
    return ResponseEntity.noContent().build();
  }

  private void change(String topic, int partition, @Nullable List<Integer> replicas, HttpServletRequest request) {
    Answer answer = admin.of(request).administer(new ReassignPartitionsRequest(
        List.of(new Target(topic, partition, replicas)))).answers().getFirst();
    ErrorCode error = answer.error();
    if (error != null) {
      throw new OttlaException(error, message(answer, error));
    }
  }

  private static String message(Answer answer, ErrorCode error) {
    String message = answer.message();
    return message == null ? error.name() : message;
  }

  private static TopicImage require(MetadataImage image, String topic) {
    return image.topic(topic).orElseThrow(PathParameters::unhosted);
  }

  private static PartitionState require(TopicImage topic, int partition) {
    return topic.partition(partition)
        .orElseThrow(() -> PathParameters.unknownPartition(Integer.toString(partition)));
  }
}
