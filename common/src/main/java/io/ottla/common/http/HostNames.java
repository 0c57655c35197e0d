package io.ottla.common.http;

import io.netty.resolver.AddressResolverGroup;
import java.security.Security;
import java.time.Duration;
import reactor.netty.resources.LoopResources;
import reactor.netty.transport.NameResolverProvider;

/**
 * How names of other nodes become addresses. A restarted pod or container keeps its name and gets another address, so
 * an answer is believed for a second, whatever it says itself: Docker says ten minutes, and the JDK keeps it for thirty
 * seconds.
 */
public final class HostNames {
  private static final int BELIEVED_S = 1;
  /** For all connections of {@link PeerClient}. */
  static final AddressResolverGroup<?> RESOLVER = resolution().build()
      .newNameResolverGroup(LoopResources.create("names", 1, true), LoopResources.DEFAULT_NATIVE);

  private HostNames() {
  }

  /** By the servers that the system names. */
  static NameResolverProvider.NameResolverSpec resolution() {
    return NameResolverProvider.builder().cacheMaxTimeToLive(Duration.ofSeconds(BELIEVED_S));
  }

  /** For everything else in this process; to be called before the JDK resolves its first name. */
  public static void expireSoon() {
    Security.setProperty("networkaddress.cache.ttl", Integer.toString(BELIEVED_S));
    Security.setProperty("networkaddress.cache.negative.ttl", Integer.toString(BELIEVED_S));
  }
}
