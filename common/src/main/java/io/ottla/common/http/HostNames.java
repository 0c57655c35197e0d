package io.ottla.common.http;

import io.netty.resolver.AddressResolver;
import io.netty.resolver.AddressResolverGroup;
import io.netty.resolver.InetNameResolver;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Promise;
import io.ottla.common.dns.HostLookups;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.Security;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Resolves the names of other nodes as the operating system does. Netty's own resolver reads the hosts file only once,
 * and ignores {@code nsswitch.conf}. A restarted pod or container keeps its name but gets a new address, so results are
 * cached for one second instead of the JDK's 30 seconds.
 */
public final class HostNames {
  private static final int CACHE_TTL_SECONDS = 1;
  private static final HostLookups LOOKUPS = new HostLookups("ottla-peer-dns", InetAddress::getAllByName);
  /** The resolver for all connections of {@link PeerClient}. */
  static final AddressResolverGroup<InetSocketAddress> RESOLVER = new AddressResolverGroup<>() {
    @Override
    protected AddressResolver<InetSocketAddress> newResolver(EventExecutor loop) {
      return new SystemResolver(loop).asAddressResolver();
    }
  };

  private HostNames() {
  }

  /** Limits the JDK's process-wide DNS cache to one second. Must be called before the JDK resolves its first name. */
  public static void expireSoon() {
    Security.setProperty("networkaddress.cache.ttl", Integer.toString(CACHE_TTL_SECONDS));
    Security.setProperty("networkaddress.cache.negative.ttl", Integer.toString(CACHE_TTL_SECONDS));
  }

  private static final class SystemResolver extends InetNameResolver {
    SystemResolver(EventExecutor loop) {
      super(loop);
    }

    @Override
    protected void doResolve(String host, Promise<InetAddress> promise) {
      forward(LOOKUPS.lookUp(host).thenApply(List::getFirst), promise);
    }

    @Override
    protected void doResolveAll(String host, Promise<List<InetAddress>> promise) {
      forward(LOOKUPS.lookUp(host), promise);
    }

    private static <T> void forward(CompletableFuture<T> lookup, Promise<T> promise) {
      var _ = lookup
          .handle((found, failure) -> failure == null ? promise.trySuccess(found) : promise.tryFailure(failure));
    }
  }
}
