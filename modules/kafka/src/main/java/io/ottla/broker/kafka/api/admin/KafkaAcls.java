package io.ottla.broker.kafka.api.admin;

import io.ottla.broker.admin.AclFilter;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.PatternType;
import io.ottla.common.security.Permission;
import io.ottla.common.security.ResourceType;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.resource.ResourcePattern;
import org.jspecify.annotations.Nullable;

/** Converts between Ottla's ACLs and Kafka's ACL bindings, whose constants have the same names. */
final class KafkaAcls {
  private KafkaAcls() {
  }

  /** Returns whether Kafka has the ACL's resource type. Kafka clients can neither list nor delete other ACLs. */
  static boolean isRepresentable(Acl acl) {
    return acl.type() != ResourceType.SUBJECT;
  }

  static AclBinding toKafka(Acl acl) {
    return new AclBinding(
        new ResourcePattern(org.apache.kafka.common.resource.ResourceType.valueOf(acl.type().name()), acl.name(),
            org.apache.kafka.common.resource.PatternType.valueOf(acl.pattern().name())),
        new AccessControlEntry(acl.principal(), acl.host(), toKafka(acl.operation()),
            AclPermissionType.valueOf(acl.permission().name())));
  }

  static org.apache.kafka.common.acl.AclOperation toKafka(AclOperation operation) {
    return org.apache.kafka.common.acl.AclOperation.valueOf(operation.name());
  }

  /** Throws INVALID_REQUEST for a filter value such as ANY, and for features that Ottla lacks. */
  static Acl fromKafka(AclCreation acl) {
    return new Acl(
        convert(ResourceType.class, org.apache.kafka.common.resource.ResourceType.fromCode(acl.resourceType())),
        acl.resourceName(),
        convert(PatternType.class, org.apache.kafka.common.resource.PatternType.fromCode(acl.resourcePatternType())),
        acl.principal(), acl.host(),
        convert(AclOperation.class, org.apache.kafka.common.acl.AclOperation.fromCode(acl.operation())),
        convert(Permission.class, AclPermissionType.fromCode(acl.permissionType())));
  }

  /** Returns the equivalent filter, or empty if the filter selects only ACLs that cannot exist in Ottla. */
  static Optional<AclFilter> fromKafka(AclBindingFilter filter) {
    boolean covering = filter.patternFilter().patternType() == org.apache.kafka.common.resource.PatternType.MATCH;
    try {
      return Optional.of(new AclFilter(unlessAny(ResourceType.class, filter.patternFilter().resourceType()),
          filter.patternFilter().name(),
          covering ? null : unlessAny(PatternType.class, filter.patternFilter().patternType()), covering,
          filter.entryFilter().principal(), filter.entryFilter().host(),
          unlessAny(AclOperation.class, filter.entryFilter().operation()),
          unlessAny(Permission.class, filter.entryFilter().permissionType())));
    } catch (OttlaException unsupported) {
      return Optional.empty();
    }
  }

  private static <E extends Enum<E>> @Nullable E unlessAny(Class<E> type, Enum<?> value) {
    return value.name().equals("ANY") ? null : convert(type, value);
  }

  private static <E extends Enum<E>> E convert(Class<E> type, Enum<?> value) {
    try {
      return Enum.valueOf(type, value.name());
    } catch (IllegalArgumentException e) {
      List<E> valid = EnumSet.allOf(type).stream().filter(one -> !one.equals(ResourceType.SUBJECT)).toList();
      throw ErrorCode.INVALID_REQUEST.exception("An ACL cannot contain " + value + "; use one of " + valid + ".");
    }
  }
}
