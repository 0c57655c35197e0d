package io.ottla.broker.http.api.v3;

import io.ottla.broker.gateway.AdminGateway;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.PerRequest;
import io.ottla.broker.http.api.v3.request.SecurityRequests;
import io.ottla.broker.runtime.BrokerView;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.security.ApiKey;
import io.ottla.common.wire.AlterSecurityRequest;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.headers.Header;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.validation.Valid;
import java.net.URI;
import java.security.SecureRandom;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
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

/** Keys that programs log in with in place of a user's password. A secret is told once and kept nowhere. */
@RestController
@RequestMapping(path = "/v3/clusters/{cluster}/api-keys", produces = MediaTypes.JSON)
public final class ApiKeysController {
  private static final int ID_BYTES = 8;
  private static final int SECRET_BYTES = 32;

  private final BrokerView view;
  private final PerRequest<AdminGateway> admin;
  private final SecureRandom random = new SecureRandom();

  /** Shows the image of {@code view}; changes go to {@code admin}. */
  public ApiKeysController(BrokerView view, PerRequest<AdminGateway> admin) {
    this.view = view;
    this.admin = admin;
  }

  /** All keys. */
  @Operation(operationId = "listApiKeys", tags = "Security", summary = "API keys")
  @ApiResponse(responseCode = "200", description = "By id, without their secrets.", useReturnTypeSchema = true)
  @GetMapping
  public Collection<ApiKeyResource> list(@PathVariable String cluster, HttpServletRequest request) {
    Resources at = Resources.of(request, cluster);
    return Collection.of("KafkaApiKeyList", at.url("/api-keys"),
        new MappedList<>(List.copyOf(view.image().security().keys().values()),
            key -> ApiKeyResource.of(at, key, null)));
  }

  /** One key. */
  @Operation(operationId = "describeApiKey", tags = "Security", summary = "An API key")
  @ApiResponse(responseCode = "200", description = "Without its secret.", useReturnTypeSchema = true)
  @GetMapping("/{key}")
  public ApiKeyResource one(@PathVariable String cluster, @PathVariable String key, HttpServletRequest request) {
    return ApiKeyResource.of(Resources.of(request, cluster), require(key), null);
  }

  /** Makes a key. */
  @Operation(operationId = "createApiKey", tags = "Security", summary = "Create an API key",
      description = "It may do what its user may. Send it as Basic credentials, `key_id` and `secret`, or as "
          + "`Authorization: Bearer KEY_ID.SECRET`.")
  @ApiResponse(responseCode = "201", description = "With the secret, which is told this once.",
      useReturnTypeSchema = true, headers = @Header(name = "Location", ref = "#/components/headers/Location"))
  @PostMapping
  public ResponseEntity<ApiKeyResource> create(@PathVariable String cluster,
      @Valid @RequestBody SecurityRequests.CreateApiKey body, HttpServletRequest request) {
    // letters, digits, - and _ only: at home in headers
    String secret = Base64.getUrlEncoder().withoutPadding().encodeToString(random(SECRET_BYTES));
    long nowMs = System.currentTimeMillis();
    Long lifetimeMs = body.lifetimeMs();
    ApiKey key = new ApiKey(HexFormat.of().formatHex(random(ID_BYTES)), body.userName(), ApiKey.hashOf(secret),
        Objects.requireNonNullElse(body.description(), ""), nowMs,
        lifetimeMs == null ? ApiKey.NEVER : nowMs + lifetimeMs);
    admin.of(request).administer(AlterSecurityRequest.ofKeys(List.of(key), List.of()));
    ApiKeyResource made = ApiKeyResource.of(Resources.of(request, cluster), key, secret);
    return ResponseEntity.created(URI.create(made.metadata().self())).body(made);
  }

  private byte[] random(int bytes) {
    byte[] chosen = new byte[bytes];
    random.nextBytes(chosen);
    return chosen;
  }

  /** Removes a key. */
  @Operation(operationId = "deleteApiKey", tags = "Security", summary = "Delete an API key")
  @ApiResponse(responseCode = "204", description = "It is of no use any more.")
  @DeleteMapping("/{key}")
  @ResponseStatus(HttpStatus.NO_CONTENT)
  public void delete(@PathVariable String cluster, @PathVariable String key, HttpServletRequest request) {
    admin.of(request).administer(AlterSecurityRequest.ofKeys(List.of(), List.of(require(key).id())));
  }

  private ApiKey require(String id) {
    return view.image().security().key(id)
        .orElseThrow(() -> ErrorCode.NOT_FOUND.exception("API key " + id + " cannot be found."));
  }
}
