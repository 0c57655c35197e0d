package io.ottla.broker.http.api.v3;

import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.PathParameters;
import io.ottla.broker.http.api.PerRequest;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.metadata.MetadataImage;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import java.util.function.Function;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** Settings of the cluster and of its brokers, to look at. */
@RestController
@RequestMapping(path = "/v3/clusters/{cluster}", produces = MediaTypes.JSON)
public final class ConfigsController {
  private final PerRequest<BrokerView> view;

  /** Shows the image of {@code view}. */
  public ConfigsController(PerRequest<BrokerView> view) {
    this.view = view;
  }

  /** The settings that are the same on all brokers. */
  @Operation(operationId = "listClusterConfigs", tags = "Settings",
      summary = "Settings that are the same on all brokers")
  @ApiResponse(responseCode = "200", description = "By name.", useReturnTypeSchema = true)
  @GetMapping("/broker-configs")
  public Collection<ClusterConfigResource> ofCluster(@PathVariable String cluster, HttpServletRequest request) {
    Resources at = Resources.of(request, cluster);
    return Collection.of("KafkaClusterConfigList", at.url("/broker-configs"),
        new ConfigMaker(at, view.of(request).image()).ofCluster());
  }

  /** One of them. */
  @Operation(operationId = "describeClusterConfig", tags = "Settings", summary = "One setting of all brokers")
  @ApiResponse(responseCode = "200", description = "The setting, and where it comes from.", useReturnTypeSchema = true)
  @GetMapping("/broker-configs/{name}")
  public ClusterConfigResource oneOfCluster(@PathVariable String cluster,
      @Parameter(example = "log.retention.ms") @PathVariable String name,
      HttpServletRequest request) {
    return named(name, ofCluster(cluster, request).data(), ClusterConfigResource::name);
  }

  /** The settings in force for a broker. */
  @Operation(operationId = "listBrokerConfigs", tags = "Settings", summary = "Settings in force for a broker")
  @ApiResponse(responseCode = "200", description = "By name.", useReturnTypeSchema = true)
  @GetMapping("/brokers/{broker}/configs")
  public Collection<BrokerConfigResource> ofBroker(@PathVariable String cluster, @PathVariable String broker,
      HttpServletRequest request) {
    Resources at = Resources.of(request, cluster);
    MetadataImage image = view.of(request).image();
    BrokerRegistration found = image.broker(PathParameters.broker(broker))
        .orElseThrow(() -> ErrorCode.NOT_FOUND.exception("Broker " + broker + " cannot be found."));
    return Collection.of("KafkaBrokerConfigList", at.url("/brokers/" + found.brokerId() + "/configs"),
        new ConfigMaker(at, image).of(found));
  }

  /** One of them. */
  @Operation(operationId = "describeBrokerConfig", tags = "Settings", summary = "One setting in force for a broker")
  @ApiResponse(responseCode = "200", description = "The setting, and where it comes from.", useReturnTypeSchema = true)
  @GetMapping("/brokers/{broker}/configs/{name}")
  public BrokerConfigResource oneOfBroker(@PathVariable String cluster, @PathVariable String broker,
      @Parameter(example = "node.id") @PathVariable String name, HttpServletRequest request) {
    return named(name, ofBroker(cluster, broker, request).data(), BrokerConfigResource::name);
  }

  private static <T> T named(String name, List<T> configs, Function<T, String> nameOf) {
    return configs.stream().filter(config -> nameOf.apply(config).equals(name)).findFirst()
        .orElseThrow(() -> ErrorCode.NOT_FOUND.exception("Config " + name + " cannot be found."));
  }
}
