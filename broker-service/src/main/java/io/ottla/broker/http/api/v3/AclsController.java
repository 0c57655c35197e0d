package io.ottla.broker.http.api.v3;

import io.ottla.broker.gateway.AdminGateway;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.PerRequest;
import io.ottla.broker.http.api.v3.request.SecurityRequests;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclMistakes;
import io.ottla.common.wire.AlterSecurityRequest;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.headers.Header;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.validation.Valid;
import java.net.URI;
import java.util.List;
import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpStatus;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.DeleteMapping;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestBody;
import org.springframework.web.bind.annotation.RequestMapping;
import org.springframework.web.bind.annotation.ResponseStatus;
import org.springframework.web.bind.annotation.RestController;

/** Who may do what: access control entries, in the shapes that clients of Kafka's REST proxies know. */
@RestController
@RequestMapping(path = "/v3/clusters/{cluster}", produces = MediaTypes.JSON)
public final class AclsController {
  private final BrokerView view;
  private final PerRequest<AdminGateway> admin;

  /** Shows the image of {@code view}; changes go to {@code admin}. */
  public AclsController(BrokerView view, PerRequest<AdminGateway> admin) {
    this.view = view;
    this.admin = admin;
  }

  /** The entries that fit the query. */
  @GetMapping("/acls")
  public Collection<AclResource> list(@PathVariable String cluster, HttpServletRequest request,
      HttpServletResponse response) {
    Resources at = Resources.of(request, cluster);
    List<Acl> found = find(request);
    warnOfMistakes(found, response);
    return Collection.of("KafkaAclList", at.url("/acls"), resources(at, found));
  }

  /** One header for all entries keeps the response headers bounded. The broker's log names each entry. */
  private static void warnOfMistakes(List<Acl> acls, HttpServletResponse response) {
    List<String> mistakes = acls.stream().flatMap(acl -> AclMistakes.of(acl).stream()).toList();
    if (!mistakes.isEmpty()) {
      response.addHeader(HttpHeaders.WARNING, "299 - \"" + mistakes.size() + " of these ACLs have no effect; the"
          + " broker's log lists them (event=acl_ineffective). The first: "
          + mistakes.getFirst().replaceAll("[^ -~]|[\"\\\\]", "?") + '"');
    }
  }

  /** Makes an entry. */
  @Operation(operationId = "createAcl", tags = "Security", summary = "Allow or deny something")
  @ApiResponse(responseCode = "201", description = "It is in force on every broker.",
      headers = @Header(name = "Location", ref = "#/components/headers/Location"))
  @PostMapping("/acls")
  public ResponseEntity<Void> create(@PathVariable String cluster, @Valid @RequestBody SecurityRequests.CreateAcl body,
      HttpServletRequest request) {
    Acl acl = body.toAcl();
    admin.of(request).administer(AlterSecurityRequest.ofAcls(List.of(acl), List.of()));
    return ResponseEntity.created(URI.create(Resources.of(request, cluster).url("/acls" + AclResource.query(acl))))
        .build();
  }

  /** Makes several entries, all or none. */
  @Operation(operationId = "createAcls", tags = "Security", summary = "Allow or deny several things",
      description = "All of them or none.")
  @ApiResponse(responseCode = "201", description = "They are in force on every broker.")
  @PostMapping("/acls:batch")
  @ResponseStatus(HttpStatus.CREATED)
  public void createAll(@PathVariable String cluster, @Valid @RequestBody SecurityRequests.CreateAcls body,
      HttpServletRequest request) {
    admin.of(request).administer(
        AlterSecurityRequest.ofAcls(body.data().stream().map(SecurityRequests.CreateAcl::toAcl).toList(), List.of()));
  }

  /** Removes the entries that fit the query. */
  @DeleteMapping("/acls")
  public DeletedAcls delete(@PathVariable String cluster, HttpServletRequest request) {
    for (String required : List.of("resource_type", "pattern_type", "operation", "permission")) {
      if (request.getParameter(required) == null) {
        throw ErrorCode.INVALID_QUERY_PARAMETER.exception("Query parameter '" + required + "' is missing; ANY fits "
            + "all.");
      }
    }
    List<Acl> found = find(request);
    if (!found.isEmpty()) {
      admin.of(request).administer(AlterSecurityRequest.ofAcls(List.of(), found));
    }
    return new DeletedAcls(resources(Resources.of(request, cluster), found));
  }

  private List<Acl> find(HttpServletRequest request) {
    return view.image().security().acls().stream().filter(AclFilter.of(request)::fits).toList();
  }

  private static List<AclResource> resources(Resources at, List<Acl> acls) {
    return new MappedList<>(acls, acl -> AclResource.of(at, acl));
  }
}
