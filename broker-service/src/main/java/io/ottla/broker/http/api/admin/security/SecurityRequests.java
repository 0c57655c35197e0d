package io.ottla.broker.http.api.admin.security;

import io.ottla.broker.http.api.Incomplete;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.PatternType;
import io.ottla.common.security.Permission;
import io.ottla.common.security.QuotaEntity;
import io.ottla.common.security.ResourceType;
import io.ottla.common.wire.admin.AlterSecurityRequest.QuotaChange;
import io.ottla.formats.security.PasswordVerifier;
import io.swagger.v3.oas.annotations.media.Schema;
import jakarta.validation.Valid;
import jakarta.validation.constraints.Max;
import jakarta.validation.constraints.NotEmpty;
import jakarta.validation.constraints.NotNull;
import jakarta.validation.constraints.Positive;
import jakarta.validation.constraints.Size;
import java.util.List;
import org.jspecify.annotations.Nullable;

// @formatter:off: one component after the other, each with its annotations
/** Request bodies for users, API keys, ACLs and quotas. The controller quorum decides whether a change is possible. */
final class SecurityRequests {
  static final String DEFAULT_USER = "`<default>` applies to each user that has no such quota.";
  private static final String LENGTH = "'password' must have " + PasswordVerifier.MIN_LENGTH + " to "
      + PasswordVerifier.MAX_LENGTH + " characters.";
  private static final String SCRAM = "The mechanisms with which Kafka clients can use this password: "
      + "`SCRAM-SHA-256`, `SCRAM-SHA-512`, both or neither. ";
  private static final long CENTURY_MS = 3_155_760_000_000L;

  private SecurityRequests() {
  }

  @Schema(name = "CreateAclRequest")
  record CreateAcl(
      @NotNull(message = "'resource_type' is missing.") ResourceType resourceType,
      @NotNull(message = "'resource_name' is missing.")
      @Schema(description = "`*` matches all names. The cluster's name is `kafka-cluster`.") String resourceName,
      @NotNull(message = "'pattern_type' is missing.")
      @Schema(description = "PREFIXED matches all names that start with `resource_name`.") PatternType patternType,
      @NotNull(message = "'principal' is missing.")
      @Schema(description = "`User:NAME`, `Group:NAME`, or `User:*` for all.") String principal,
      @NotNull(message = "'host' is missing.") @Schema(description = "An address, or `*` for all.") String host,
      @NotNull(message = "'operation' is missing.") AclOperation operation,
      @NotNull(message = "'permission' is missing.")
      @Schema(description = "DENY takes precedence over ALLOW.") Permission permission) {

    Acl toAcl() {
      return new Acl(resourceType, resourceName, patternType, principal, host, operation, permission);
    }
  }

  @Schema(name = "CreateAclsRequest")
  record CreateAcls(
      @NotEmpty(message = "'data' is missing or empty: there is nothing to create.", payload = Incomplete.class)
      List<@NotNull(message = "An element of 'data' must be an object.") @Valid CreateAcl> data) {}

  @Schema(name = "CreateUserRequest")
  record CreateUser(
      @NotNull(message = "'user_name' is missing.") String userName,
      @NotNull(message = "'password' is missing.")
      @Size(min = PasswordVerifier.MIN_LENGTH, max = PasswordVerifier.MAX_LENGTH, message = LENGTH) String password,
      @Schema(description = SCRAM + "Defaults to none.")
      @Nullable List<String> scramMechanisms) {

    @Override
    public String toString() {
      return userName;
    }
  }

  @Schema(name = "SetPasswordRequest")
  record SetPassword(
      @NotNull(message = "'password' is missing.")
      @Size(min = PasswordVerifier.MIN_LENGTH, max = PasswordVerifier.MAX_LENGTH, message = LENGTH) String password,
      @Schema(description = SCRAM + "Defaults to the mechanisms that the user has now.")
      @Nullable List<String> scramMechanisms) {

    @Override
    public String toString() {
      return "a password";
    }
  }

  @Schema(name = "ChangeUserRequest")
  record ChangeUser(@NotNull(message = "'is_enabled' is missing.") Boolean isEnabled) {}

  @Schema(name = "CreateApiKeyRequest")
  record CreateApiKey(
      @NotNull(message = "'user_name' is missing.")
      @Schema(description = "The user whose permissions the key has.") String userName,
      @Size(max = 255, message = "'description' must have at most 255 characters.")
      @Schema(description = "The purpose of the key.") @Nullable String description,
      @Positive(message = "'lifetime_ms' must be greater than 0.")
      @Max(value = CENTURY_MS, message = "'lifetime_ms' must be at most a century; omit it for a key that never "
          + "expires.")
      @Schema(description = "Milliseconds until the key expires; null or absent for never.")
      @Nullable Long lifetimeMs) {}

  @Schema(name = "AlterQuotasRequest")
  record AlterQuotas(
      @NotEmpty(message = "'data' is missing or empty: there is nothing to change.", payload = Incomplete.class)
      List<@NotNull(message = "An element of 'data' must be an object.") @Valid Quota> data) {}

  @Schema(name = "QuotaChange")
  record Quota(
      @NotNull(message = "An element of 'data' has no 'user_name'.")
      @Schema(description = DEFAULT_USER) String userName,
      @NotNull(message = "An element of 'data' has no 'name'.")
      @Schema(allowableValues = {"producer_byte_rate", "consumer_byte_rate", "request_rate"}) String name,
      @Schema(description = "The limit per second on each broker. Null removes the quota.") @Nullable Double value) {

    QuotaChange toCommand() {
      return new QuotaChange(new QuotaEntity(userName, null, null), name, value);
    }
  }
}
