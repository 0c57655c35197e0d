package io.ottla.common.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.resolver.AddressResolver;
import io.netty.resolver.dns.DnsAddressResolverGroup;
import io.netty.resolver.dns.SingletonDnsServerAddressStreamProvider;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import reactor.netty.resources.LoopResources;

/**
 * A restarted pod is found under its old name, although the name server says that its old address is good for ten
 * minutes.
 */
class HostNamesTest {
  private static final int HEADER = 12;
  private static final int TEN_MINUTES = 600;

  private volatile byte lastByte = 2;

  @Test
  void anAnswerIsBelievedForAMomentOnly() throws Exception {
    LoopResources loops = LoopResources.create("test", 1, true);
    try (DatagramSocket server = new DatagramSocket(0, InetAddress.getLoopbackAddress());
        DnsAddressResolverGroup names = HostNames.resolution()
            .dnsAddressResolverGroupProvider(dns -> new DnsAddressResolverGroup(dns.nameServerProvider(
                new SingletonDnsServerAddressStreamProvider((InetSocketAddress) server.getLocalSocketAddress()))))
            .build().newNameResolverGroup(loops, false)) {
      Thread.ofVirtual().start(() -> serve(server));
      AddressResolver<InetSocketAddress> resolver = names.getResolver(loops.onClient(false).next());
      assertThat(address(resolver)).isEqualTo("127.0.0.2");
      lastByte = 3;
      await().atMost(Duration.ofSeconds(10)).until(() -> address(resolver).equals("127.0.0.3"));
    } finally {
      loops.dispose();
    }
  }

  private static String address(AddressResolver<InetSocketAddress> resolver) throws Exception {
    return resolver.resolve(InetSocketAddress.createUnresolved("broker-1.pods.example", 9092)).get().getAddress()
        .getHostAddress();
  }

  /** A name server that knows one address. */
  private void serve(DatagramSocket server) {
    DatagramPacket packet = new DatagramPacket(new byte[512], 512);
    try {
      while (true) {
        packet.setLength(512);
        server.receive(packet);
        byte[] answer = answer(ByteBuffer.wrap(packet.getData(), 0, packet.getLength()));
        server.send(new DatagramPacket(answer, answer.length, packet.getSocketAddress()));
      }
    } catch (IOException e) {
      assertThat(server.isClosed()).isTrue();
    }
  }

  private byte[] answer(ByteBuffer query) {
    int end = HEADER;
    while (query.get(end) != 0) {
      end += 1 + query.get(end);
    }
    end += 5;
    boolean wantsAddress = query.getShort(end - 4) == 1;
    ByteBuffer answer = ByteBuffer.allocate(end + 16).put(query.slice(0, end));
    answer.putShort(2, (short) 0x8180).putShort(6, (short) (wantsAddress ? 1 : 0)).putShort(8, (short) 0)
        .putShort(10, (short) 0);
    if (wantsAddress) {
      answer.putShort((short) 0xC00C).putShort((short) 1).putShort((short) 1).putInt(TEN_MINUTES).putShort((short) 4)
          .put(new byte[] {127, 0, 0, lastByte});
    }
    return Arrays.copyOf(answer.array(), answer.position());
  }
}
