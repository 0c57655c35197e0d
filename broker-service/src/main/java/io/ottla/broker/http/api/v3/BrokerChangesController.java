package io.ottla.broker.http.api.v3;

import io.ottla.broker.gateway.AdminGateway;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.PathParameters;
import io.ottla.broker.http.api.PerRequest;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.MetadataImage;
import io.ottla.common.wire.DecommissionBrokerRequest;
import io.ottla.common.wire.UnregisterBrokerRequest;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import jakarta.servlet.http.HttpServletRequest;
import java.time.Duration;
import java.util.List;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** The end of a broker's life: what each has to do, how to take everything from one, and how to forget one. */
@RestController
@RequestMapping(path = "/v3/clusters/{cluster}/brokers", produces = MediaTypes.JSON)
public final class BrokerChangesController {
  private static final Duration PATIENCE = Duration.ofSeconds(3);

  private final BrokerView view;
  private final PerRequest<AdminGateway> admin;

  /** Shows the image of {@code view}; changes go to {@code admin}. */
  public BrokerChangesController(BrokerView view, PerRequest<AdminGateway> admin) {
    this.view = view;
    this.admin = admin;
  }

  /** All registered brokers with their state, those out of service included. */
  @Operation(operationId = "listBrokerStates", tags = "Brokers", summary = "All registered brokers, in service or not")
  @ApiResponse(responseCode = "200", description = "By id.", useReturnTypeSchema = true)
  @GetMapping("/-/status")
  public Collection<BrokerStatusResource> states(@PathVariable String cluster, HttpServletRequest request) {
    Resources at = Resources.of(request, cluster);
    MetadataImage image = view.image();
    List<BrokerStatusResource> states = image.brokers().values().stream()
        .map(new MaintenanceMaker(at, image)::status).toList();
    return Collection.of("KafkaBrokerStatusList", at.url("/brokers/-/status"), states);
  }

  /** One broker's state. */
  @Operation(operationId = "describeBrokerState", tags = "Brokers", summary = "The state of a broker")
  @ApiResponse(responseCode = "200", description = "What it does and what it has to do.", useReturnTypeSchema = true)
  @GetMapping("/{broker}/status")
  public BrokerStatusResource state(@PathVariable String cluster, @PathVariable String broker,
      HttpServletRequest request) {
    Resources at = Resources.of(request, cluster);
    MetadataImage image = view.image();
    return new MaintenanceMaker(at, image).status(require(image, broker));
  }

  /** What the loss of a broker would cost now, whatever this broker knew before: the controllers are asked first. */
  @Operation(operationId = "checkBrokerRestart", tags = "Brokers",
      summary = "What a restart of a broker would cost now", description = """
          Rolling restarts ask this before each broker, and wait while `is_safe` is false: a partition that could go on \
          would be without a leader or fall below `min.insync.replicas`.""")
  @ApiResponse(responseCode = "200", description = "Whether it is safe, and which partitions would lose what.",
      useReturnTypeSchema = true)
  @GetMapping("/{broker}/restart-check")
  public RestartCheckResource restartCheck(@PathVariable String cluster, @PathVariable String broker,
      HttpServletRequest request) throws InterruptedException {
    Resources at = Resources.of(request, cluster);
    if (!view.catchUp(PATIENCE)) {
      throw new OttlaException(ErrorCode.CONTROLLER_NOT_AVAILABLE,
          "No controller says what the cluster is like now; try again.");
    }
    MetadataImage image = view.image();
    return new MaintenanceMaker(at, image).restartCheck(require(image, broker).brokerId());
  }

  /** Forgets a broker that has stopped and holds nothing. */
  @Operation(operationId = "unregisterBroker", tags = "Brokers",
      summary = "Forget a broker that has stopped and holds nothing",
      description = "409 while its process runs: decommission it, then stop it.")
  @ApiResponse(responseCode = "204", description = "It is not part of the cluster any more.")
  @DeleteMapping("/{broker}")
  public ResponseEntity<Void> unregister(@PathVariable String cluster, @PathVariable String broker,
      HttpServletRequest request) {
    admin.of(request).administer(new UnregisterBrokerRequest(require(view.image(), broker).brokerId()));
    return ResponseEntity.noContent().build();
  }

  /** How far a broker is from being gone; 404 when it is to stay. */
  @Operation(operationId = "describeDecommission", tags = "Brokers", summary = "How far a broker is from being gone",
      description = "404 when the broker is to stay, or is gone.")
  @ApiResponse(responseCode = "200", description = "How much is left, and what blocks it.", useReturnTypeSchema = true)
  @GetMapping("/{broker}/decommission")
  public DecommissionResource progress(@PathVariable String cluster, @PathVariable String broker,
      HttpServletRequest request) {
    Resources at = Resources.of(request, cluster);
    MetadataImage image = view.image();
    return new MaintenanceMaker(at, image).decommission(requireDraining(image, broker));
  }

  /** Begins to take everything from a broker; when it holds nothing and has stopped, it is unregistered. */
  @Operation(operationId = "decommissionBroker", tags = "Brokers",
      summary = "Move everything from a broker to others, then let it go", description = """
          When the broker holds nothing any more and its process has stopped, it is unregistered. Refused with \
          400 when the other brokers in service are fewer than some topic has replicas.""")
  @ApiResponse(responseCode = "202",
      description = "From now on it gets no new partitions, and those it has move to others.",
      useReturnTypeSchema = true)
  @PostMapping("/{broker}/decommission")
  public ResponseEntity<DecommissionResource> begin(@PathVariable String cluster, @PathVariable String broker,
      HttpServletRequest request) {
    Resources at = Resources.of(request, cluster);
    BrokerRegistration found = require(view.image(), broker);
    admin.of(request).administer(new DecommissionBrokerRequest(found.brokerId(), false));
    return ResponseEntity.accepted().body(new MaintenanceMaker(at, view.image()).decommission(found));
  }

  /** The broker is to stay after all; moves under way go on. */
  @Operation(operationId = "cancelDecommission", tags = "Brokers", summary = "Let a broker stay after all")
  @ApiResponse(responseCode = "204", description = "Partitions that are moving go on.")
  @DeleteMapping("/{broker}/decommission")
  public ResponseEntity<Void> cancel(@PathVariable String cluster, @PathVariable String broker,
      HttpServletRequest request) {
    admin.of(request).administer(new DecommissionBrokerRequest(requireDraining(view.image(), broker).brokerId(), true));
    return ResponseEntity.noContent().build();
  }

  private static BrokerRegistration require(MetadataImage image, String broker) {
    return image.broker(PathParameters.broker(broker))
        .orElseThrow(() -> ErrorCode.NOT_FOUND.exception("Broker " + broker + " cannot be found."));
  }

  private static BrokerRegistration requireDraining(MetadataImage image, String broker) {
    BrokerRegistration found = require(image, broker);
    if (!image.isDecommissioning(found.brokerId())) {
      throw ErrorCode.NOT_FOUND.exception("Broker " + broker + " is not being decommissioned.");
    }
    return found;
  }
}
