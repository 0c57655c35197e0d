package io.ottla.broker.webhook;

import io.ottla.broker.gateway.Futures;
import io.ottla.common.config.HostAndPort;
import io.ottla.common.error.OttlaException;
import io.ottla.common.process.NodeThreads;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.function.Supplier;

/**
 * The guard against server-side request forgery. It resolves the host of a URL and checks every address, and the caller
 * then connects to exactly those addresses. Thread-safe; methods block.
 */
public final class Destinations {
  private final DestinationRules rules;
  private final Supplier<List<HostAndPort>> ownListeners;
  private final Resolver resolver;
  /** A lookup blocks a platform thread, so concurrent lookups of one name share it. */
  private final Map<String, CompletableFuture<List<InetAddress>>> lookups = new ConcurrentHashMap<>();
  private final Executor threads = Executors.newCachedThreadPool(NodeThreads.daemons("ottla-webhook-dns"));

  @FunctionalInterface
  public interface Resolver {
    InetAddress[] resolve(String host) throws UnknownHostException;
  }

  /** @param ownListeners returns the known listeners of the cluster's nodes, which are never allowed */
  public Destinations(DestinationRules rules, Supplier<List<HostAndPort>> ownListeners, Resolver resolver) {
    this.rules = rules;
    this.ownListeners = ownListeners;
    this.resolver = resolver;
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
    List<InetAddress> addresses = lookUp(url.host(), timeoutMs);
    if (addresses.isEmpty()) {
      throw WebhookUrl.notAllowed("the host " + url.host() + " does not resolve");
    }
    if (!addresses.stream().allMatch(address -> rules.allows(url, address))) {
      throw WebhookUrl.notAllowed("no entry allows " + (url.secure() ? "https://" : "http://") + url.authority());
    }
    for (HostAndPort own : ownListeners.get()) {
      if (own.port() == url.port() && overlap(addresses, lookUp(WebhookUrl.withoutBrackets(own.host()), timeoutMs))) {
        throw WebhookUrl.notAllowed(url.authority() + " is a listener of this cluster");
      }
    }
    return addresses;
  }

  private List<InetAddress> lookUp(String host, long timeoutMs) {
    CompletableFuture<List<InetAddress>> created = new CompletableFuture<>();
    CompletableFuture<List<InetAddress>> running = lookups.putIfAbsent(host, created);
    if (running == null) {
      threads.execute(() -> {
        List<InetAddress> found;
        try {
          found = List.of(resolver.resolve(host));
        } catch (UnknownHostException | IllegalArgumentException e) {
          found = List.of();
        }
        lookups.remove(host);
        created.complete(found);
      });
    }
    CompletableFuture<List<InetAddress>> lookup = running == null ? created : running;
    return Futures.await(lookup, timeoutMs) ? lookup.join() : List.of();
  }

  /** Returns whether two lists share a host. All addresses of this machine count as one host. */
  private static boolean overlap(List<InetAddress> one, List<InetAddress> other) {
    return !Collections.disjoint(one, other)
        || (one.stream().anyMatch(Destinations::isLocal) && other.stream().anyMatch(Destinations::isLocal));
  }

  private static boolean isLocal(InetAddress address) {
    try {
      return address.isLoopbackAddress() || address.isAnyLocalAddress()
          || NetworkInterface.getByInetAddress(address) != null;
    } catch (SocketException e) {
      return true;
    }
  }
}
