package io.ottla.broker.http.api.v3;

import io.ottla.broker.gateway.AdminGateway;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.PerRequest;
import io.ottla.broker.http.api.v3.request.SecurityRequests;
import io.ottla.common.wire.UpdateFeaturesRequest;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import jakarta.servlet.http.HttpServletRequest;
import java.util.List;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.RestController;

/** What the nodes of a cluster can do together, and when they begin to. */
@RestController
@RequestMapping(path = "/v3/clusters/{cluster}", produces = MediaTypes.JSON)
public final class FeaturesController {
  private final PerRequest<AdminGateway> admin;

  /** Asks {@code admin}. */
  public FeaturesController(PerRequest<AdminGateway> admin) {
    this.admin = admin;
  }

  /** The level in force, and what each node supports. */
  @Operation(operationId = "listFeatures", tags = "Brokers",
      summary = "The metadata's level, and the levels that each node supports")
  @ApiResponse(responseCode = "200", description = "One element.", useReturnTypeSchema = true)
  @GetMapping("/features")
  public Collection<FeatureResource> list(@PathVariable String cluster, HttpServletRequest request) {
    Resources at = Resources.of(request, cluster);
    return Collection.of("KafkaFeatureList", at.url("/features"),
        List.of(FeatureResource.of(at, admin.of(request).administer(new UpdateFeaturesRequest(null, true, null)))));
  }

  /** Raises the level. */
  @Operation(operationId = "upgradeFeatures", tags = "Brokers", summary = "Raise the metadata's level",
      description = "After that, older versions cannot be part of the cluster any more. 409 while some node does not "
          + "support the level.")
  @ApiResponse(responseCode = "200", description = "The level is raised, or with `validate_only` could be.",
      useReturnTypeSchema = true)
  @PostMapping("/features:upgrade")
  public FeatureResource upgrade(@PathVariable String cluster, @RequestBody SecurityRequests.UpgradeFeatures body,
      HttpServletRequest request) {
    return FeatureResource.of(Resources.of(request, cluster), admin.of(request)
        .administer(new UpdateFeaturesRequest(body.wanted(), Boolean.TRUE.equals(body.validateOnly()), null)));
  }
}
