package io.ottla.broker.queue.webhook;

import io.ottla.broker.runtime.Futures;
import io.ottla.common.config.HostAndPort;
import io.ottla.common.dns.HostLookups;
import io.ottla.common.dns.HostLookups.Resolver;
import io.ottla.common.error.OttlaException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The guard against server-side request forgery. It resolves the host of a URL and checks every address, and the caller
 * then connects to exactly those addresses. Thread-safe; methods block.
 */
public final class Destinations {
  private final DestinationRules rules;
  private final Supplier<List<HostAndPort>> ownListeners;
  private final Predicate<InetAddress> hasInterface;
  private final HostLookups lookups;

  /** @param ownListeners returns the known listeners of the cluster's nodes, which are never allowed */
  public Destinations(DestinationRules rules, Supplier<List<HostAndPort>> ownListeners, Resolver resolver) {
    this(rules, ownListeners, resolver, Destinations::hasInterface);
  }

  /** @param hasInterface returns whether a network interface of this machine has an address */
  Destinations(DestinationRules rules, Supplier<List<HostAndPort>> ownListeners, Resolver resolver,
      Predicate<InetAddress> hasInterface) {
    this.hasInterface = hasInterface;
    this.rules = rules;
    this.ownListeners = ownListeners;
    this.lookups = new HostLookups("ottla-webhook-dns", resolver);
  }

  /**
   * Returns the addresses of a URL's host.
   *
   * @throws OttlaException DESTINATION_NOT_ALLOWED if the host does not resolve or any of its addresses is not allowed
   */
  public List<InetAddress> resolve(WebhookUrl url, long timeoutMs) {
    if (rules.allowed().isEmpty()) {
      throw WebhookUrl.notAllowed("this broker allows no destinations");
    }
    long deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
    List<InetAddress> addresses = lookUp(url.host(), deadlineNanos);
    if (addresses.isEmpty()) {
      throw WebhookUrl.notAllowed("the host " + url.host() + " does not resolve");
    }
    if (!addresses.stream().allMatch(address -> rules.allows(url, address))) {
      throw WebhookUrl.notAllowed("no entry allows " + (url.secure() ? "https://" : "http://") + url.authority());
    }
    if (isOwnListener(addresses, url.port(), deadlineNanos)) {
      throw WebhookUrl.notAllowed(url.authority() + " is a listener of this cluster");
    }
    return addresses;
  }

  /**
   * Returns whether a resolved address is a listener of this cluster, regardless of the allowed destinations.
   *
   * @throws OttlaException DESTINATION_NOT_ALLOWED if the lookup of a listener's name times out
   */
  public boolean isOwnListener(InetSocketAddress address, long timeoutMs) {
    return isOwnListener(List.of(address.getAddress()), address.getPort(),
        System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs));
  }

  private boolean isOwnListener(List<InetAddress> addresses, int port, long deadlineNanos) {
    return ownListeners.get().stream().anyMatch(
        own -> own.port() == port && overlap(addresses, lookUp(WebhookUrl.withoutBrackets(own.host()), deadlineNanos)));
  }

  /** Returns no address for an unknown name. A timeout is an error, because the name may be one of a listener. */
  private List<InetAddress> lookUp(String host, long deadlineNanos) {
    CompletableFuture<List<InetAddress>> lookup = lookups.lookUp(host).exceptionally(_ -> List.of());
    if (!Futures.await(lookup, TimeUnit.NANOSECONDS.toMillis(deadlineNanos - System.nanoTime()))) {
      throw WebhookUrl.notAllowed("the DNS lookup of " + host + " timed out");
    }
    return lookup.join();
  }

  /** Returns whether two lists share a host. All addresses of this machine count as one host. */
  private boolean overlap(List<InetAddress> one, List<InetAddress> other) {
    return !Collections.disjoint(forms(one), forms(other))
        || (forms(one).stream().anyMatch(this::isLocal) && forms(other).stream().anyMatch(this::isLocal));
  }

  /** Returns the addresses together with the IPv4 addresses that they embed. */
  private static List<InetAddress> forms(List<InetAddress> addresses) {
    return addresses.stream().flatMap(address -> Stream.of(address, DestinationRules.unwrapped(address))).toList();
  }

  private boolean isLocal(InetAddress address) {
    return address.isLoopbackAddress() || address.isAnyLocalAddress() || hasInterface.test(address);
  }

  private static boolean hasInterface(InetAddress address) {
    try {
      return NetworkInterface.getByInetAddress(address) != null;
    } catch (SocketException e) {
      return true;
    }
  }
}
