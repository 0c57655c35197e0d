package io.ottla.common.security;

import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Evaluates ACLs with Kafka's rules: a DENY entry overrides all ALLOW entries, and an operation that no entry allows is
 * denied. If {@code allow.everyone.if.no.acl.found} is true, every principal may access a resource that no entry
 * covers. Super users may perform every operation. Instances are immutable, and a new one is built when ACLs change.
 *
 * <p>The entries of a topic also apply to the subjects {@code <topic>-key} and {@code <topic>-value}. A caller
 * that an entry allows to ALTER the cluster can create any entry, and needs no ALLOW entry for subjects. Otherwise the
 * administrators of a cluster that is older than the schema registry could not use it.
 */
public final class Authorizer {
  private static final Set<AclOperation> DESCRIBERS = EnumSet.of(AclOperation.DESCRIBE, AclOperation.READ,
      AclOperation.WRITE, AclOperation.DELETE, AclOperation.ALTER);
  private static final Set<AclOperation> CONFIG_DESCRIBERS = EnumSet.of(AclOperation.DESCRIBE_CONFIGS,
      AclOperation.ALTER_CONFIGS);

  private final Set<String> superUsers;
  private final boolean allowedWithoutAcls;
  private final Map<ResourceType, Entries> entries = new EnumMap<>(ResourceType.class);

  /** The entries for one resource type, indexed by literal name and by prefix. */
  private static final class Entries {
    private final Map<String, List<Acl>> literal = new HashMap<>();
    private final Map<String, List<Acl>> prefixed = new HashMap<>();
    private final SortedSet<Integer> prefixLengths = new TreeSet<>();

    void add(Acl acl) {
      boolean prefix = acl.pattern() == PatternType.PREFIXED;
      (prefix ? prefixed : literal).computeIfAbsent(acl.name(), _ -> new ArrayList<>()).add(acl);
      if (prefix) {
        prefixLengths.add(acl.name().length());
      }
    }

    List<Acl> of(String name) {
      List<Acl> found = new ArrayList<>(literal.getOrDefault(name, List.of()));
      if (!name.equals(Acl.ANY)) {
        found.addAll(literal.getOrDefault(Acl.ANY, List.of()));
      }
      for (int length : prefixLengths) {
        if (length > name.length()) {
          break;
        }
        found.addAll(prefixed.getOrDefault(name.substring(0, length), List.of()));
      }
      return found;
    }
  }

  /**
   * @param superUsers the principals that may perform every operation
   * @param allowedWithoutAcls whether every principal may access a resource that no entry covers
   */
  public Authorizer(Collection<Acl> acls, Set<String> superUsers, boolean allowedWithoutAcls) {
    this.superUsers = Set.copyOf(superUsers);
    this.allowedWithoutAcls = allowedWithoutAcls;
    acls.forEach(acl -> entries.computeIfAbsent(acl.type(), _ -> new Entries()).add(acl));
  }

  /** The result of an authorization. {@code by} is the ACL that determined the result, or null if there was none. */
  public record Decision(boolean allowed, @Nullable Acl by) {}

  public Decision decide(Caller caller, AclOperation operation, ResourceType type, String name) {
    if (isSuperUser(caller)) {
      return new Decision(true, null);
    }
    return type == ResourceType.SUBJECT
        ? decideOnSubject(caller, operation, name)
        : decide(caller, operation, on(type, name));
  }

  private Decision decideOnSubject(Caller caller, AclOperation operation, String subject) {
    List<Acl> found = new ArrayList<>(on(ResourceType.SUBJECT, subject));
    if (subject.endsWith("-key") || subject.endsWith("-value")) {
      String topic = subject.substring(0, subject.lastIndexOf('-'));
      if (AclMistakes.TOPIC_NAME.matcher(topic).matches()) {
        found.addAll(on(ResourceType.TOPIC, topic));
      }
    }
    Decision decision = decide(caller, operation, found);
    if (decision.allowed() || decision.by() != null) {
      return decision;
    }
    Decision administrator = decide(caller, AclOperation.ALTER, on(ResourceType.CLUSTER, Acl.CLUSTER_NAME));
    return administrator.allowed() && administrator.by() != null ? administrator : decision;
  }

  private Decision decide(Caller caller, AclOperation operation, List<Acl> found) {
    if (found.isEmpty()) {
      return new Decision(allowedWithoutAcls, null);
    }
    Set<AclOperation> allowing = allowing(operation);
    Acl allowed = null;
    for (Acl acl : found) {
      if (!appliesTo(acl, caller)) {
        continue;
      }
      boolean all = acl.operation() == AclOperation.ALL;
      if (acl.permission() == Permission.DENY) {
        if (all || acl.operation() == operation) {
          return new Decision(false, acl);
        }
      } else if (all || allowing.contains(acl.operation())) {
        allowed = acl;
      }
    }
    return new Decision(allowed != null, allowed);
  }

  private List<Acl> on(ResourceType type, String name) {
    Entries ofType = entries.get(type);
    return ofType == null ? List.of() : ofType.of(name);
  }

  /** Returns whether the caller may perform every operation regardless of the ACLs. */
  public boolean isSuperUser(Caller caller) {
    return superUsers.stream().anyMatch(caller::is);
  }

  private static boolean appliesTo(Acl acl, Caller caller) {
    return (acl.principal().equals(Principals.ALL) || caller.is(acl.principal()))
        && (acl.host().equals(Acl.ANY) || Addresses.same(acl.host(), caller.host()));
  }

  /** Returns the operations whose ALLOW entries imply the given operation. For example, READ implies DESCRIBE. */
  private static Set<AclOperation> allowing(AclOperation operation) {
    return switch (operation) {
      case DESCRIBE -> DESCRIBERS;
      case DESCRIBE_CONFIGS -> CONFIG_DESCRIBERS;
      default -> Set.of(operation);
    };
  }
}
