package io.ottla.broker.http.api.admin.security;

import io.ottla.broker.admin.SecurityAdmin;
import io.ottla.broker.admin.SecurityView;
import io.ottla.broker.http.api.MediaTypes;
import io.ottla.broker.http.api.docs.ApiDoc;
import io.ottla.broker.http.api.docs.ResponseHeader;
import io.ottla.broker.http.api.v3.Collection;
import io.ottla.broker.http.api.v3.Resources;
import io.ottla.broker.http.api.v3.Resources.Metadata;
import io.ottla.common.security.ApiKey;
import io.swagger.v3.oas.annotations.Operation;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.swagger.v3.oas.annotations.tags.Tag;
import jakarta.validation.Valid;
import java.net.URI;
import java.time.Instant;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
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

/** Manages API keys, with which programs authenticate instead of a user's password. */
@Tag(name = "Security")
@RestController
@RequestMapping(path = "/v3/clusters/{cluster}/api-keys", produces = MediaTypes.JSON)
public final class ApiKeysController {

  @Operation(operationId = "listApiKeys", summary = "List API keys")
  @ApiResponse(responseCode = "200", description = "Sorted by id, without secrets.")
  @GetMapping
  Collection<ApiKeyResource> list(SecurityView security, Resources at) {
    return at.list("KafkaApiKeyList", "/api-keys", security.keys(), key -> resource(at, key, null));
  }

  @Operation(operationId = "createApiKey", summary = "Create an API key", description = """
      The key has the permissions of its user. Send `key_id` and `secret` as Basic credentials, or send \
      `Authorization: Bearer KEY_ID.SECRET`. Kafka clients use them with SASL PLAIN or SCRAM.""")
  @ApiResponse(responseCode = "201", description = "The key. Only this response contains the secret.")
  @ApiDoc(headers = ResponseHeader.LOCATION, example = """
      {'user_name':'alice','description':'nightly import','lifetime_ms':7776000000}""")
  @PostMapping
  ResponseEntity<ApiKeyResource> create(SecurityAdmin security, Resources at,
      @Valid @RequestBody SecurityRequests.CreateApiKey body) {
    SecurityAdmin.NewKey created = security.createKey(body.userName(),
        Objects.requireNonNullElse(body.description(), ""), body.lifetimeMs());
    ApiKeyResource key = resource(at, created.key(), created.secret());
    return ResponseEntity.created(URI.create(key.metadata().self())).body(key);
  }

  @Operation(operationId = "describeApiKey", summary = "Describe an API key")
  @ApiResponse(responseCode = "200", description = "The key, without its secret.")
  @GetMapping("/{key}")
  ApiKeyResource describe(SecurityView security, Resources at, @PathVariable String key) {
    return resource(at, security.key(key), null);
  }

  @Operation(operationId = "deleteApiKey", summary = "Delete an API key")
  @ApiResponse(responseCode = "204", description = "The key is no longer accepted.")
  @DeleteMapping("/{key}")
  @ResponseStatus(HttpStatus.NO_CONTENT)
  void delete(SecurityAdmin security, @PathVariable String key) {
    security.deleteKey(key);
  }

  @ApiDoc(example = """
      {'kind':'KafkaApiKey','metadata':{'self':'/api-keys/5f1d9a20c4e83b77',
      'resource_name':'/api-key=5f1d9a20c4e83b77'},'cluster_id':'c1','key_id':'5f1d9a20c4e83b77',
      'user_name':'alice','description':'nightly import','created_at':'2026-02-05T19:14:42Z',
      'expires_at':'2026-05-06T19:14:42Z','secret':null}""")
  record ApiKeyResource(String kind, Metadata metadata, String clusterId, String keyId, String userName,
      String description, String createdAt,
      @Schema(description = "Null if the key never expires.") @Nullable String expiresAt,
      @Schema(description = "Null except in the response that creates the key.") @Nullable String secret) {

    /** Omits the secret, because this text may be logged. */
    @Override
    public String toString() {
      return "ApiKeyResource[keyId=" + keyId + "]";
    }
  }

  private static ApiKeyResource resource(Resources at, ApiKey key, @Nullable String secret) {
    return new ApiKeyResource("KafkaApiKey", at.metadata("/api-keys/" + key.id(), "/api-key=" + key.id()),
        at.clusterId(), key.id(), key.user(), key.description(), Instant.ofEpochMilli(key.createdMs()).toString(),
        key.expiresMs() == ApiKey.NEVER ? null : Instant.ofEpochMilli(key.expiresMs()).toString(), secret);
  }
}
