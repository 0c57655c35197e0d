package io.ottla.broker.http.api.v3;

import io.ottla.broker.gateway.AdminGateway;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.PerRequest;
import io.ottla.broker.http.api.v3.request.SecurityRequests;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.security.QuotaEntity;
import io.ottla.common.wire.AlterSecurityRequest;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.validation.Valid;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/** How much users may use. */
@RestController
@RequestMapping(path = "/v3/clusters/{cluster}", produces = MediaTypes.JSON)
public final class QuotasController {
  private final BrokerView view;
  private final PerRequest<AdminGateway> admin;

  /** Shows the image of {@code view}; changes go to {@code admin}. */
  public QuotasController(BrokerView view, PerRequest<AdminGateway> admin) {
    this.view = view;
    this.admin = admin;
  }

  /** All quotas. */
  @Operation(operationId = "listQuotas", tags = "Security", summary = "How much users may use")
  @ApiResponse(responseCode = "200", description = "By user and name.", useReturnTypeSchema = true)
  @GetMapping("/quotas")
  public Collection<QuotaResource> list(@PathVariable String cluster, HttpServletRequest request) {
    Resources at = Resources.of(request, cluster);
    List<Supplier<QuotaResource>> quotas = new ArrayList<>();
    view.image().security().quotas().forEach((entity, values) -> values
        .forEach((name, value) -> quotas.add(() -> resource(at, entity, name, value))));
    return Collection.of("KafkaQuotaList", at.url("/quotas"), new MappedList<>(quotas, Supplier::get));
  }

  private static QuotaResource resource(Resources at, QuotaEntity entity, String name, double value) {
    String user = Objects.requireNonNullElse(entity.user(), "");
    return new QuotaResource("KafkaQuota", at.metadata("/quotas", "/user=" + user + "/quota=" + name), at.clusterId(),
        user, name, value);
  }

  /** Sets and removes quotas, all or none. */
  @Operation(operationId = "alterQuotas", tags = "Security", summary = "Set and remove quotas",
      description = "Quotas that are not named stay. Either all are changed or none.")
  @ApiResponse(responseCode = "204", description = "They are in force on every broker.")
  @PostMapping("/quotas:alter")
  @ResponseStatus(HttpStatus.NO_CONTENT)
  public void alter(@PathVariable String cluster, @Valid @RequestBody SecurityRequests.AlterQuotas body,
      HttpServletRequest request) {
    admin.of(request).administer(
        AlterSecurityRequest.ofQuotas(body.data().stream().map(SecurityRequests.Quota::toCommand).toList()));
  }
}
