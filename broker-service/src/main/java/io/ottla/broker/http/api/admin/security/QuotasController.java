package io.ottla.broker.http.api.admin.security;

import io.ottla.broker.admin.SecurityAdmin;
import io.ottla.broker.admin.SecurityView;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.docs.ApiDoc;
import io.ottla.broker.http.api.v3.Collection;
import io.ottla.broker.http.api.v3.Resources;
import io.ottla.broker.http.api.v3.Resources.Metadata;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.validation.Valid;
import java.util.Objects;
import org.springframework.http.HttpStatus;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/** Lists and changes the quotas of users. */
@Tag(name = "Security")
@RestController
@RequestMapping(path = "/v3/clusters/{cluster}", produces = MediaTypes.JSON)
public final class QuotasController {

  @Operation(operationId = "listQuotas", summary = "List quotas")
  @ApiResponse(responseCode = "200", description = "Sorted by user and name.")
  @GetMapping("/quotas")
  Collection<QuotaResource> list(SecurityView security, Resources at) {
    return at.list("KafkaQuotaList", "/quotas", security.quotas(), quota -> {
      String user = Objects.requireNonNullElse(quota.entity().user(), "");
      return new QuotaResource("KafkaQuota", at.metadata("/quotas", "/user=" + user + "/quota=" + quota.name()),
          at.clusterId(), user, quota.name(), quota.value());
    });
  }

  @ApiDoc(example = """
      {'kind':'KafkaQuota','metadata':{'self':'/quotas','resource_name':'/user=alice/quota=producer_byte_rate'},
      'cluster_id':'c1','user_name':'alice','name':'producer_byte_rate','value':1048576.0}""")
  record QuotaResource(String kind, Metadata metadata, String clusterId,
      @Schema(description = SecurityRequests.DEFAULT_USER) String userName, String name, double value) {}

  @Operation(operationId = "alterQuotas", summary = "Set and remove quotas",
      description = "Applies all changes or none. Other quotas keep their values.")
  @ApiResponse(responseCode = "204", description = "The quotas apply on every broker.")
  @ApiDoc(example = """
      {'data':[{'user_name':'alice','name':'producer_byte_rate','value':1048576},{'user_name':'alice',
      'name':'request_rate','value':null}]}""")
  @PostMapping("/quotas:alter")
  @ResponseStatus(HttpStatus.NO_CONTENT)
  void alter(SecurityAdmin security, @Valid @RequestBody SecurityRequests.AlterQuotas body) {
    security.alterQuotas(body.data().stream().map(SecurityRequests.Quota::toCommand).toList());
  }
}
