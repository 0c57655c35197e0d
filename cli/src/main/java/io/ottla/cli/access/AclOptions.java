package io.ottla.cli.access;

import io.ottla.cli.terminal.Json;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import tools.jackson.databind.node.ObjectNode;

/** Selects ACLs with the options of {@code kafka-acls}. Every combination of the specified values is selected. */
final class AclOptions {
  private static final String ANY = "ANY";
  private static final String LITERAL = "LITERAL";

  @Option(names = "--topic", paramLabel = "NAME", description = "The topic, or * for all topics.")
  private List<String> topics = new ArrayList<>();
  @Option(names = "--group", paramLabel = "NAME", description = "The consumer group, or * for all groups.")
  private List<String> groups = new ArrayList<>();
  @Option(names = "--cluster", description = "The cluster resource.")
  private boolean cluster;
  @Option(names = "--transactional-id", paramLabel = "ID", description = "The transactional ID, or * for all IDs.")
  private List<String> transactionalIds = new ArrayList<>();
  @Option(names = "--subject", paramLabel = "NAME", description = "The schema registry subject, or * for all subjects.")
  private List<String> subjects = new ArrayList<>();
  @Option(names = "--user-principal", paramLabel = "NAME", description = "The user resource, or * for all users.")
  private List<String> users = new ArrayList<>();
  @Option(names = "--resource-pattern-type", paramLabel = "TYPE",
      description = "literal or prefixed. Filters also accept match (all ACLs that apply to the name) and any. "
          + "Default: any for list, and for remove without a resource; otherwise literal.")
  private @Nullable String pattern;
  @Option(names = "--allow-principal", paramLabel = "PRINCIPAL",
      description = "The principal to allow: User:NAME, Group:NAME, or User:* for all users.")
  private List<String> allowed = new ArrayList<>();
  @Option(names = "--deny-principal", paramLabel = "PRINCIPAL",
      description = "The principal to deny. Deny takes precedence over allow.")
  private List<String> denied = new ArrayList<>();
  @Option(names = "--host", paramLabel = "ADDRESS",
      description = "The client address for allowed and denied principals.")
  private List<String> hosts = new ArrayList<>();
  @Option(names = "--allow-host", paramLabel = "ADDRESS",
      description = "The client address for the principals of --allow-principal.")
  private List<String> allowedHosts = new ArrayList<>();
  @Option(names = "--deny-host", paramLabel = "ADDRESS",
      description = "The client address for the principals of --deny-principal.")
  private List<String> deniedHosts = new ArrayList<>();
  @Option(names = "--operation", paramLabel = "OPERATION",
      description = "Read, Write, Create, Delete, Alter, Describe, DescribeConfigs, AlterConfigs, ClusterAction, "
          + "IdempotentWrite or All.")
  private List<String> operations = new ArrayList<>();

  private record Resource(String type, @Nullable String name) {}

  /**
   * @param hosts the client addresses, or an empty list if none is specified
   */
  private record Principal(@Nullable String name, String permission, List<String> hosts) {}

  boolean isEmpty() {
    return resources().isEmpty() && principals().isEmpty() && hosts.isEmpty() && operations.isEmpty();
  }

  /** Returns the ACLs to create. An unspecified host or operation means all hosts or operations. */
  List<ObjectNode> toCreate() {
    if (resources().isEmpty() || (allowed.isEmpty() && denied.isEmpty())) {
      throw new IllegalArgumentException("specify a resource (--topic, --group, --cluster, --transactional-id, "
          + "--subject) and a principal (--allow-principal)");
    }
    return combined(resources(), principals(), "*", orElse(operations, "ALL"), LITERAL);
  }

  /** Returns the filters for listing ACLs. An option that is not specified matches every ACL. */
  List<ObjectNode> toFind() {
    return filters(ANY);
  }

  /** Returns the filters for removing ACLs. As in kafka-acls, a resource name matches only literal ACLs by default. */
  List<ObjectNode> toRemove() {
    return filters(removesOnlyLiterals() ? LITERAL : ANY);
  }

  boolean removesOnlyLiterals() {
    return pattern == null && !resources().isEmpty();
  }

  private List<ObjectNode> filters(String defaultPattern) {
    List<Resource> wanted = resources();
    List<Principal> selectedPrincipals = principals();
    return combined(wanted.isEmpty() ? List.of(new Resource(ANY, null)) : wanted,
        selectedPrincipals.isEmpty() ? List.of(new Principal(null, ANY, hosts)) : selectedPrincipals, null,
        orElse(operations, ANY),
        defaultPattern);
  }

  private static List<@Nullable String> orElse(List<String> given, @Nullable String absent) {
    List<@Nullable String> values = new ArrayList<>(given);
    if (values.isEmpty()) {
      values.add(absent);
    }
    return values;
  }

  private List<Resource> resources() {
    List<Resource> all = new ArrayList<>();
    topics.forEach(name -> all.add(new Resource("TOPIC", name)));
    groups.forEach(name -> all.add(new Resource("GROUP", name)));
    if (cluster) {
      all.add(new Resource("CLUSTER", "kafka-cluster"));
    }
    transactionalIds.forEach(name -> all.add(new Resource("TRANSACTIONAL_ID", name)));
    subjects.forEach(name -> all.add(new Resource("SUBJECT", name)));
    users.forEach(name -> all.add(new Resource("USER", name)));
    return all;
  }

  private List<Principal> principals() {
    List<Principal> all = new ArrayList<>(principals(allowed, "ALLOW", allowedHosts));
    all.addAll(principals(denied, "DENY", deniedHosts));
    return all;
  }

  /**
   * Returns the selected principals for one permission type. If no principal is specified at all, {@code --allow-host}
   * or {@code --deny-host} selects every principal with that permission type.
   */
  private List<Principal> principals(List<String> names, String permission, List<String> ownHosts) {
    List<String> from = Stream.concat(hosts.stream(), ownHosts.stream()).toList();
    if (!names.isEmpty() || ownHosts.isEmpty()) {
      return names.stream().map(name -> new Principal(name, permission, from)).toList();
    }
    if (!allowed.isEmpty() || !denied.isEmpty()) {
      String option = "--" + permission.toLowerCase(Locale.ROOT);
      throw new IllegalArgumentException(
          option + "-host applies to the principals of " + option + "-principal, but none is specified");
    }
    return List.of(new Principal(null, permission, from));
  }

  private List<ObjectNode> combined(List<Resource> resources, List<Principal> principals, @Nullable String defaultHost,
      List<@Nullable String> operationNames, String defaultPattern) {
    List<ObjectNode> all = new ArrayList<>();
    for (Resource resource : resources) {
      for (Principal principal : principals) {
        for (String host : orElse(principal.hosts(), defaultHost)) {
          for (String operation : operationNames) {
            all.add(Json.object().put("resource_type", resource.type()).put("resource_name", resource.name())
                .put("pattern_type", pattern == null ? defaultPattern : pattern.toUpperCase(Locale.ROOT))
                .put("principal", principal.name()).put("host", host).put("operation", constant(operation))
                .put("permission", principal.permission()));
          }
        }
      }
    }
    return all;
  }

  /** Converts an operation name to its API constant, such as DescribeConfigs to DESCRIBE_CONFIGS. */
  private static String constant(@Nullable String operation) {
    return String.valueOf(operation).replaceAll("([a-z])([A-Z])", "$1_$2").toUpperCase(Locale.ROOT);
  }
}
