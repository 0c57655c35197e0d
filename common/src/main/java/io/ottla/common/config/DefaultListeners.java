package io.ottla.common.config;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The addresses that a node binds if its settings name none. They never open a port to other machines. */
final class DefaultListeners {
  private static final String LOOPBACK = "127.0.0.1";
  private static final String ALL_INTERFACES = "0.0.0.0";

  private DefaultListeners() {
  }

  /** Returns listeners on loopback, or none if one of the addresses shows that the cluster spans machines. */
  static List<Listener> of(Set<Role> roles, @Nullable Integer nodeId, List<QuorumMember> voters,
      List<HostAndPort> bootstrap, List<Listener> advertised) {
    List<String> hosts = Stream.of(voters.stream().map(QuorumMember::host), bootstrap.stream().map(HostAndPort::host),
        advertised.stream().map(Listener::host)).flatMap(some -> some).toList();
    if (!hosts.stream().allMatch(Listener::isLoopback)) {
      return List.of();
    }
    // Other nodes may know this node by another loopback address, such as [::1].
    String ownHost = Stream.concat(
        advertised.stream().filter(one -> one.name().equals(Listener.INTERNAL)).map(Listener::host),
        voters.stream().filter(one -> Objects.equals(one.nodeId(), nodeId)).map(QuorumMember::host))
        .filter(host -> !host.equals("localhost")).findFirst().orElse(LOOPBACK);
    return on(ownHost, roles);
  }

  /** Returns the error message for a node that has no default listeners. */
  static String whyMissing(Set<Role> roles) {
    return "listeners is required, because a controller's address or an advertised address is not a loopback address;"
        + " to accept connections from every machine that can reach this one, set listeners="
        + on(ALL_INTERFACES, roles).stream().map(Listener::toString).collect(Collectors.joining(","));
  }

  static String managementHost(List<Listener> listeners) {
    return listeners.stream().allMatch(Listener::isLoopback) ? LOOPBACK : ALL_INTERFACES;
  }

  private static List<Listener> on(String host, Set<Role> roles) {
    Listener internal = new Listener(Listener.INTERNAL, host, 9090);
    return roles.contains(Role.BROKER) ? List.of(new Listener(Listener.CLIENT, host, 8082), internal)
        : List.of(internal);
  }
}
