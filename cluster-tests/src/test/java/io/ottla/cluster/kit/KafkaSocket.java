package io.ottla.cluster.kit;

import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.time.Duration;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.utils.Utils;

/** A connection for single Kafka requests that no client library sends in this form. It never retries. */
public final class KafkaSocket implements AutoCloseable {
  private final Socket socket;
  private final String clientId;

  /** @param address the broker's {@code host:port} */
  public KafkaSocket(String address, String clientId, Duration timeout) throws IOException {
    this(Account.ANONYMOUS.connect(URI.create("kafka://" + address)), clientId, timeout);
  }

  public KafkaSocket(Socket socket, String clientId, Duration timeout) throws IOException {
    this.socket = socket;
    this.clientId = clientId;
    socket.setSoTimeout((int) timeout.toMillis());
  }

  public AbstractResponse exchange(AbstractRequest body) throws IOException {
    RequestHeader header = new RequestHeader(body.apiKey(), body.version(), clientId, 1);
    byte[] request = Utils.toArray(body.serializeWithHeader(header));
    socket.getOutputStream().write(ByteBuffer.allocate(4 + request.length).putInt(request.length).put(request).array());
    DataInputStream in = new DataInputStream(socket.getInputStream());
    byte[] response = new byte[in.readInt()];
    in.readFully(response);
    return AbstractResponse.parseResponse(ByteBuffer.wrap(response), header);
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
