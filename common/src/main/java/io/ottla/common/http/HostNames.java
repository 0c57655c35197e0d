package io.ottla.common.http;

import io.netty.resolver.AddressResolverGroup;
import java.security.Security;
import java.time.Duration;
import reactor.netty.resources.LoopResources;
import reactor.netty.transport.NameResolverProvider;

/**
 * Configures DNS resolution for the names of other nodes. A restarted pod or container keeps its name but gets a new
 * address, so results are cached for at most one second, regardless of their TTL. By default, Docker's DNS returns a
 * TTL of ten minutes and the JDK caches for 30 seconds.
 */
public final class HostNames {
  private static final int CACHE_TTL_SECONDS = 1;
  /** The resolver for all connections of {@link PeerClient}. */
  static final AddressResolverGroup<?> RESOLVER = resolution().build()
      .newNameResolverGroup(LoopResources.create("names", 1, true), LoopResources.DEFAULT_NATIVE);

  private HostNames() {
  }

  /** Returns a resolver configuration that uses the system's name servers. */
  static NameResolverProvider.NameResolverSpec resolution() {
    return NameResolverProvider.builder().cacheMaxTimeToLive(Duration.ofSeconds(CACHE_TTL_SECONDS));
  }

  /** Limits the JDK's process-wide DNS cache to one second. Must be called before the JDK resolves its first name. */
  public static void expireSoon() {
    Security.setProperty("networkaddress.cache.ttl", Integer.toString(CACHE_TTL_SECONDS));
    Security.setProperty("networkaddress.cache.negative.ttl", Integer.toString(CACHE_TTL_SECONDS));
  }
}
