package io.ottla.common.dns;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class HostLookupsTest {
  private static final InetAddress ADDRESS = InetAddress.getLoopbackAddress();

  @Test
  void aSlowLookupIsSharedAndBlocksNeitherItsCallerNorOtherNames() {
    CompletableFuture<InetAddress> response = new CompletableFuture<>();
    HostLookups lookups =
        new HostLookups("test", host -> new InetAddress[] {host.equals("slow") ? response.join() : ADDRESS});
    CompletableFuture<List<InetAddress>> slow = lookups.lookUp("slow");

    assertThat(lookups.lookUp("slow")).isSameAs(slow);
    assertThat(lookups.lookUp("fast").join()).containsExactly(ADDRESS);
    response.complete(ADDRESS);
    assertThat(slow.join()).containsExactly(ADDRESS);
  }

  @Test
  void aFailureIsNotRemembered() {
    AtomicBoolean known = new AtomicBoolean();
    HostLookups lookups = new HostLookups("test", host -> {
      if (!known.getAndSet(true)) {
        throw new UnknownHostException(host);
      }
      return new InetAddress[] {ADDRESS};
    });

    assertThatThrownBy(() -> lookups.lookUp("new").join()).hasCauseInstanceOf(UnknownHostException.class);
    assertThat(lookups.lookUp("new").join()).containsExactly(ADDRESS);
  }
}
