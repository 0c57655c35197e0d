package io.ottla.broker.http.api.v3.request;

import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.PatternType;
import io.ottla.common.security.Permission;
import io.ottla.common.security.QuotaEntity;
import io.ottla.common.security.ResourceType;
import io.ottla.common.wire.AlterSecurityRequest.QuotaChange;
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
/**
 * Users, API keys, access control entries, quotas, and the metadata's level. What is possible is for the controller to
 * say.
 */
public final class SecurityRequests {
  private static final String LENGTH = "'password' must have " + PasswordVerifier.MIN_LENGTH + " to "
      + PasswordVerifier.MAX_LENGTH + " characters.";

  private static final long CENTURY_MS = 3_155_760_000_000L;

  private SecurityRequests() {
  }

  /** An access control entry. */
  @Schema(name = "CreateAclRequest")
  public record CreateAcl(
      @NotNull(message = "'resource_type' is missing.") ResourceType resourceType,
      @NotNull(message = "'resource_name' is missing.")
      @Schema(description = "`*` for all; that of the cluster is `kafka-cluster`.") String resourceName,
      @NotNull(message = "'pattern_type' is missing.")
      @Schema(description = "PREFIXED means all names that begin so.") PatternType patternType,
      @NotNull(message = "'principal' is missing.")
      @Schema(description = "`User:NAME`, `Group:NAME`, or `User:*` for all.") String principal,
      @NotNull(message = "'host' is missing.") @Schema(description = "An address, or `*` for all.") String host,
      @NotNull(message = "'operation' is missing.") AclOperation operation,
      @NotNull(message = "'permission' is missing.")
      @Schema(description = "DENY wins over every ALLOW.") Permission permission) {

    /** The entry. */
    public Acl toAcl() {
      return new Acl(resourceType, resourceName, patternType, principal, host, operation, permission);
    }
  }

  /** Several access control entries. */
  @Schema(name = "CreateAclsRequest")
  public record CreateAcls(
      @NotEmpty(message = "'data' is missing or empty: there is nothing to create.", payload = Incomplete.class)
      List<@NotNull(message = "An element of 'data' must be an object.") @Valid CreateAcl> data) {}

  /** A new user. */
  @Schema(name = "CreateUserRequest")
  public record CreateUser(
      @NotNull(message = "'user_name' is missing.") String userName,
      @NotNull(message = "'password' is missing.")
      @Size(min = PasswordVerifier.MIN_LENGTH, max = PasswordVerifier.MAX_LENGTH, message = LENGTH)
      String password) {
    @Override
    public String toString() {
      return userName;
    }
  }

  /** A new password. */
  @Schema(name = "SetPasswordRequest")
  public record SetPassword(
      @NotNull(message = "'password' is missing.")
      @Size(min = PasswordVerifier.MIN_LENGTH, max = PasswordVerifier.MAX_LENGTH, message = LENGTH)
      String password) {
    @Override
    public String toString() {
      return "a password";
    }
  }

  /** Whether a user may log in. */
  @Schema(name = "ChangeUserRequest")
  public record ChangeUser(@NotNull(message = "'is_enabled' is missing.") Boolean isEnabled) {}

  /** A new API key. */
  @Schema(name = "CreateApiKeyRequest")
  public record CreateApiKey(
      @NotNull(message = "'user_name' is missing.") @Schema(description = "Whose rights it has.") String userName,
      @Size(max = 255, message = "'description' must have at most 255 characters.")
      @Schema(description = "What it is for.") @Nullable String description,
      @Positive(message = "'lifetime_ms' must be more than 0.")
      @Max(value = CENTURY_MS, message = "'lifetime_ms' must be at most a century; leave it out for ever.")
      @Schema(description = "After how many milliseconds it ends; null or absent for never.")
      @Nullable Long lifetimeMs) {}

  /** Quotas to set and remove. */
  @Schema(name = "AlterQuotasRequest")
  public record AlterQuotas(
      @NotEmpty(message = "'data' is missing or empty: there is nothing to change.", payload = Incomplete.class)
      List<@NotNull(message = "An element of 'data' must be an object.") @Valid Quota> data) {}

  /** A quota to set or remove. */
  @Schema(name = "QuotaChange")
  public record Quota(
      @NotNull(message = "An element of 'data' has no 'user_name'.")
      @Schema(description = "`<default>` for each user without one of their own.") String userName,
      @NotNull(message = "An element of 'data' has no 'name'.")
      @Schema(allowableValues = {"producer_byte_rate", "consumer_byte_rate", "request_rate"}) String name,
      @Schema(description = "Per second, on each broker; null removes the quota.") @Nullable Double value) {

    /** What the controller is asked for. */
    public QuotaChange toCommand() {
      return new QuotaChange(new QuotaEntity(userName, null, null), name, value);
    }
  }

  /** A higher level of the metadata. */
  @Schema(name = "UpgradeFeaturesRequest")
  public record UpgradeFeatures(
      @Schema(description = "The newest that this broker knows when absent.") @Nullable Integer level,
      @Schema(description = "Checks everything and changes nothing.", defaultValue = "false")
      @Nullable Boolean validateOnly) {

    /** The level to raise to. */
    public int wanted() {
      return level == null ? MetadataLevel.SUPPORTED.max() : level;
    }
  }
}
