package io.ottla.broker.http.api.admin.security;

import static io.swagger.v3.oas.annotations.enums.ParameterIn.QUERY;

import io.ottla.broker.admin.AclFilter;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.PatternType;
import io.ottla.common.security.Permission;
import io.ottla.common.security.ResourceType;
import io.swagger.v3.oas.annotations.Parameter;
import io.swagger.v3.oas.annotations.media.Schema;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The query parameters with which a client lists and deletes ACLs. */
final class AclQuery {
  private AclQuery() {
  }

  @Retention(RetentionPolicy.RUNTIME)
  @Parameter(in = QUERY, name = "resource_type", description = "A resource type, or `ANY`.", example = "TOPIC",
      schema = @Schema(type = "string",
          allowableValues = {"ANY", "TOPIC", "GROUP", "CLUSTER", "TRANSACTIONAL_ID", "USER", "SUBJECT"}))
  @Parameter(in = QUERY, name = "resource_name", description = "The name in the ACL.",
      schema = @Schema(type = "string"))
  @Parameter(in = QUERY, name = "pattern_type", example = "ANY",
      description = "`MATCH` finds all ACLs that apply to `resource_name`, including prefixed ones.",
      schema = @Schema(type = "string", allowableValues = {"ANY", "LITERAL", "PREFIXED", "MATCH"}))
  @Parameter(in = QUERY, name = "principal", example = "User:alice",
      description = "Such as `User:alice`.", schema = @Schema(type = "string"))
  @Parameter(in = QUERY, name = "host", description = "The address in the ACL.", schema = @Schema(type = "string"))
  @Parameter(in = QUERY, name = "operation", description = "An operation, or `ANY`.", example = "ANY",
      schema = @Schema(type = "string", allowableValues = {"ANY", "ALL", "READ", "WRITE", "CREATE", "DELETE", "ALTER",
          "DESCRIBE", "CLUSTER_ACTION", "DESCRIBE_CONFIGS", "ALTER_CONFIGS", "IDEMPOTENT_WRITE"}))
  @Parameter(in = QUERY, name = "permission", description = "A permission, or `ANY`.", example = "ANY",
      schema = @Schema(type = "string", allowableValues = {"ANY", "ALLOW", "DENY"}))
  @interface Documented {}

  static AclFilter toFilter(Map<String, String> query) {
    boolean covering = "MATCH".equalsIgnoreCase(query.get("pattern_type"));
    return new AclFilter(choice(query, "resource_type", ResourceType.class), query.get("resource_name"),
        covering ? null : choice(query, "pattern_type", PatternType.class), covering, query.get("principal"),
        query.get("host"), choice(query, "operation", AclOperation.class),
        choice(query, "permission", Permission.class));
  }

  /** Returns the filter for a deletion. Wildcards must be explicit, so that an omission cannot delete every ACL. */
  static AclFilter toDeleteFilter(Map<String, String> query) {
    for (String name : List.of("resource_type", "pattern_type", "operation", "permission")) {
      if (!query.containsKey(name)) {
        throw ErrorCode.INVALID_QUERY_PARAMETER.exception("Query parameter '" + name + "' is missing; use ANY to "
            + "match all values.");
      }
    }
    return toFilter(query);
  }

  private static <E extends Enum<E>> @Nullable E choice(Map<String, String> query, String name, Class<E> type) {
    String text = query.get(name);
    try {
      return text == null || text.equalsIgnoreCase("ANY") ? null : Enum.valueOf(type, text.toUpperCase(Locale.ROOT));
    } catch (IllegalArgumentException e) {
      throw ErrorCode.INVALID_QUERY_PARAMETER.exception(
          "Query parameter '" + name + "' must be ANY or one of " + Arrays.toString(type.getEnumConstants()) + ".");
    }
  }
}
