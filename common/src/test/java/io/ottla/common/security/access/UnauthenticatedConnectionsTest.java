package io.ottla.common.security.access;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class UnauthenticatedConnectionsTest {
  private final Set<Integer> closed = new HashSet<>();
  private final UnauthenticatedConnections<Integer> connections =
      new UnauthenticatedConnections<>(4, connection -> !closed.contains(connection));
  private int next;

  private boolean connect(String address) {
    return connections.admit(next++, InetAddress.ofLiteral(address));
  }

  @Test
  void anAddressGetsHalfOfTheConnectionsUntilOneAuthenticatesOrCloses() {
    assertThat(Stream.generate(() -> connect("127.0.0.1")).limit(3)).containsExactly(true, true, false);
    assertThat(connect("127.0.0.2")).isTrue();

    connections.remove(0);
    connections.remove(0);
    closed.add(1);
    assertThat(Stream.generate(() -> connect("127.0.0.1")).limit(3)).containsExactly(true, true, false);
  }

  @Test
  void theAddressesOfOneIpv6NetworkShareALimit() {
    assertThat(connect("2001:db8::1") && connect("2001:db8::2")).isTrue();
    assertThat(connect("2001:db8::3")).isFalse();
    assertThat(connect("2001:db8:0:1::1")).isTrue();
  }
}
