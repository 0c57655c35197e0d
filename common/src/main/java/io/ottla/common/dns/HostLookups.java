package io.ottla.common.dns;

import io.ottla.common.process.NodeThreads;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;

/**
 * Runs a blocking resolver on platform threads, with request coalescing: concurrent lookups of one name share a thread.
 * A name server that does not respond thus blocks neither an event loop nor the lookups of other names. Thread-safe.
 */
public final class HostLookups {
  private final Resolver resolver;
  private final Executor threads;
  private final Map<String, CompletableFuture<List<InetAddress>>> running = new ConcurrentHashMap<>();

  @FunctionalInterface
  public interface Resolver {
    InetAddress[] resolve(String host) throws UnknownHostException;
  }

  public HostLookups(String threadName, Resolver resolver) {
    this.resolver = resolver;
    this.threads = Executors.newCachedThreadPool(NodeThreads.daemons(threadName));
  }

  /** Returns the host's addresses, or the resolver's exception. Callers share the future and must not cancel it. */
  public CompletableFuture<List<InetAddress>> lookUp(String host) {
    CompletableFuture<List<InetAddress>> created = new CompletableFuture<>();
    CompletableFuture<List<InetAddress>> shared = running.putIfAbsent(host, created);
    if (shared != null) {
      return shared;
    }
    threads.execute(() -> {
      try {
        List<InetAddress> found = List.of(resolver.resolve(host));
        running.remove(host, created);
        created.complete(found);
      } catch (UnknownHostException | RuntimeException e) {
        running.remove(host, created);
        created.completeExceptionally(e);
      }
    });
    return created;
  }
}
