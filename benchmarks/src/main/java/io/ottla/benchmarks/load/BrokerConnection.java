package io.ottla.benchmarks.load;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.util.Objects;
import javax.net.SocketFactory;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ResponseHeader;
import org.apache.kafka.common.utils.Utils;
import org.jspecify.annotations.Nullable;

/** A blocking connection of the Kafka protocol, with one request in flight. It reconnects after it was closed. */
final class BrokerConnection implements AutoCloseable {
  /** The version of both Produce and Metadata, which has flexible headers and addresses topics by name. */
  static final short VERSION = 9;
  static final int TIMEOUT_MS = 60_000;

  private final SocketFactory sockets;
  private final URI address;
  private @Nullable Socket socket;

  BrokerConnection(SocketFactory sockets, String hostAndPort) {
    this.sockets = sockets;
    this.address = URI.create("//" + hostAndPort);
  }

  /** Returns a request with its size and its header. It can be sent repeatedly. */
  static byte[] frame(ApiMessage request) {
    RequestHeader header = new RequestHeader(ApiKeys.forId(request.apiKey()), VERSION, "benchmarks", 0);
    ByteBuffer bytes = RequestUtils.serialize(header.data(), header.headerVersion(), request, VERSION);
    byte[] frame = new byte[Integer.BYTES + bytes.remaining()];
    ByteBuffer.wrap(frame).putInt(bytes.remaining()).put(bytes);
    return frame;
  }

  /** Connects unless the connection is open. */
  Socket connect() throws IOException {
    if (socket == null) {
      socket = sockets.createSocket(address.getHost(), address.getPort());
      socket.setTcpNoDelay(true);
      socket.setSoTimeout(TIMEOUT_MS);
    }
    return socket;
  }

  void send(byte[] frame) throws IOException {
    connect().getOutputStream().write(frame);
  }

  /** Returns the body of the next response. */
  ByteBufferAccessor receive() throws IOException {
    DataInputStream in = new DataInputStream(Objects.requireNonNull(socket).getInputStream());
    byte[] bytes = new byte[in.readInt()];
    in.readFully(bytes);
    ByteBuffer response = ByteBuffer.wrap(bytes);
    var _ = ResponseHeader.parse(response, (short) 1);
    return new ByteBufferAccessor(response);
  }

  @Override
  public void close() {
    Utils.closeQuietly(socket, "the connection to " + address);
    socket = null;
  }
}
