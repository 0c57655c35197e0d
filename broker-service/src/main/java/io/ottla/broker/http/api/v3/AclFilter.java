package io.ottla.broker.http.api.v3;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.Addresses;
import io.ottla.common.security.PatternType;
import io.ottla.common.security.Permission;
import io.ottla.common.security.ResourceType;
import jakarta.servlet.http.HttpServletRequest;
import java.util.Arrays;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Which access control entries a query means; null fits all.
 *
 * @param covering whether entries are meant that stand for the name, instead of those that have it
 *     ({@code pattern_type=MATCH})
 */
record AclFilter(@Nullable ResourceType type, @Nullable String name, @Nullable PatternType pattern, boolean covering,
    @Nullable String principal, @Nullable String host, @Nullable AclOperation operation,
    @Nullable Permission permission) {

  static AclFilter of(HttpServletRequest request) {
    boolean covering = "MATCH".equalsIgnoreCase(request.getParameter("pattern_type"));
    return new AclFilter(choice(request, "resource_type", ResourceType.class), request.getParameter("resource_name"),
        covering ? null : choice(request, "pattern_type", PatternType.class), covering,
        request.getParameter("principal"), request.getParameter("host"),
        choice(request, "operation", AclOperation.class), choice(request, "permission", Permission.class));
  }

  private static <E extends Enum<E>> @Nullable E choice(HttpServletRequest request, String parameter, Class<E> type) {
    String text = request.getParameter(parameter);
    if (text == null || text.equalsIgnoreCase("ANY")) {
      return null;
    }
    try {
      return Enum.valueOf(type, text.toUpperCase(Locale.ROOT));
    } catch (IllegalArgumentException e) {
      throw ErrorCode.INVALID_QUERY_PARAMETER.exception("Query parameter '" + parameter + "' must be ANY or one of "
          + Arrays.toString(type.getEnumConstants()) + ".");
    }
  }

  boolean fits(Acl acl) {
    return fits(type, acl.type()) && fitsName(acl) && fits(pattern, acl.pattern()) && fits(principal, acl.principal())
        && (host == null || Addresses.same(host, acl.host())) && fits(operation, acl.operation())
        && fits(permission, acl.permission());
  }

  private boolean fitsName(Acl acl) {
    if (name == null || name.equals(acl.name())) {
      return true;
    }
    return covering
        && (acl.pattern() == PatternType.PREFIXED ? name.startsWith(acl.name()) : acl.name().equals(Acl.ANY));
  }

  private static boolean fits(@Nullable Object wanted, Object found) {
    return wanted == null || wanted.equals(found);
  }
}
