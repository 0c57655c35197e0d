package io.ottla.common.tomcat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import org.apache.tomcat.util.net.NioChannel;
import org.apache.tomcat.util.net.NioEndpoint;
import org.apache.tomcat.util.net.SecureNioChannel;
import org.apache.tomcat.util.net.SocketBufferHandler;

/**
 * Serves TLS and plain HTTP on one port, so that a running cluster can enable TLS. The first byte of a connection
 * selects the protocol.
 */
final class PlainOrTlsEndpoint extends NioEndpoint {
  private static final int TLS_HANDSHAKE = 22;

  @Override
  protected NioChannel createChannel(SocketBufferHandler buffers) {
    return new Channel(buffers, this);
  }

  private static final class Channel extends SecureNioChannel {
    private boolean protocolSelected;
    private boolean plain;

    Channel(SocketBufferHandler buffers, NioEndpoint endpoint) {
      super(buffers, endpoint);
    }

    @Override
    public int handshake(boolean read, boolean write) throws IOException {
      if (!protocolSelected) {
        int bytes = sc.read(netInBuffer.limit(1));
        if (bytes <= 0) {
          return bytes < 0 ? -1 : SelectionKey.OP_READ;
        }
        netInBuffer.limit(netInBuffer.capacity());
        protocolSelected = true;
        plain = netInBuffer.get(0) != TLS_HANDSHAKE;
        if (plain) {
          handshakeComplete = true;
          netOutBuffer.limit(0); // no output is pending
        }
      }
      return super.handshake(read, write);
    }

    @Override
    public int read(ByteBuffer into) throws IOException {
      if (!plain) {
        return super.read(into);
      }
      if (netInBuffer.position() > 0 && into.hasRemaining()) { // the byte that selected the protocol
        into.put(netInBuffer.get(0));
        netInBuffer.clear();
        return 1 + Math.max(0, sc.read(into));
      }
      return sc.read(into);
    }

    @Override
    public int write(ByteBuffer from) throws IOException {
      return plain ? sc.write(from) : super.write(from);
    }
  }
}
