package io.ottla.common.security;

import java.util.Comparator;

/**
 * An access control entry, like Kafka's ACL binding. It is identified only by the values of its fields.
 *
 * @param type the resource type
 * @param name the resource name, a name prefix, or {@link #ANY}
 * @param pattern how {@code name} is matched
 * @param principal {@code User:name}, {@code Group:name}, or {@code User:*} for all principals
 * @param host the client's IP address, or {@link #ANY}
 * @param operation the operation to which the entry applies
 * @param permission whether the operation is allowed or denied
 */
public record Acl(ResourceType type, String name, PatternType pattern, String principal, String host,
    AclOperation operation, Permission permission) implements Comparable<Acl> {
  /** The wildcard that matches every resource name or every host. */
  public static final String ANY = "*";
  /** The name of the only resource of type {@link ResourceType#CLUSTER}. */
  public static final String CLUSTER_NAME = "kafka-cluster";

  /** The message of a successful DescribeAcls response that is incomplete. Mirrors rely on its exact text. */
  public static final String SUBJECTS_OMITTED = "The response omits the ACLs on subjects.";

  private static final Comparator<Acl> ORDER = Comparator.comparing(Acl::type).thenComparing(Acl::name)
      .thenComparing(Acl::pattern).thenComparing(Acl::principal).thenComparing(Acl::host)
      .thenComparing(Acl::operation).thenComparing(Acl::permission);

  @Override
  public int compareTo(Acl other) {
    return ORDER.compare(this, other);
  }
}
