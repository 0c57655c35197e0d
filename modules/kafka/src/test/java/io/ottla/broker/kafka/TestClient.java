package io.ottla.broker.kafka;

import io.ottla.common.record.BatchFormat;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.SaslAuthenticateRequestData;
import org.apache.kafka.common.message.SaslHandshakeRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.SaslAuthenticateResponse;

/** A blocking client that sends single frames, and checks that the responses arrive in the order of the requests. */
final class TestClient implements AutoCloseable {
  private final Socket socket;
  private final DataInputStream in;
  private final Queue<RequestHeader> outstanding = new ArrayDeque<>();
  private int correlationId;

  TestClient(Socket socket) throws IOException {
    this.socket = socket;
    socket.setSoTimeout(30_000);
    socket.setTcpNoDelay(true);
    this.in = new DataInputStream(socket.getInputStream());
  }

  static ApiVersionsRequestData apiVersions(String software) {
    return new ApiVersionsRequestData().setClientSoftwareName(software).setClientSoftwareVersion("1.0");
  }

  static ProduceRequestData produce(int acks, int bytes) {
    ByteBuffer batch = ByteBuffer.allocate(bytes);
    if (bytes >= BatchFormat.RECORDS) {
      batch.putLong(BatchFormat.PRODUCER_ID, -1);
    }
    ProduceRequestData request = new ProduceRequestData().setAcks((short) acks);
    request.topicData().add(new ProduceRequestData.TopicProduceData().setName("t")
        .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData()
            .setRecords(MemoryRecords.readableRecords(batch)))));
    return request;
  }

  static SaslHandshakeRequestData handshake(String mechanism) {
    return new SaslHandshakeRequestData().setMechanism(mechanism);
  }

  static SaslAuthenticateRequestData token(String text) {
    return new SaslAuthenticateRequestData().setAuthBytes(text.getBytes(StandardCharsets.UTF_8));
  }

  static byte[] frame(ApiMessage request, int version, int correlationId) {
    RequestHeader header = header(request, version, correlationId);
    ByteBuffer body = RequestUtils.serialize(header.data(), header.headerVersion(), request, (short) version);
    return ByteBuffer.allocate(Integer.BYTES + body.remaining()).putInt(body.remaining()).put(body).array();
  }

  /** Returns the start of a frame of the given size. */
  static byte[] announcement(ApiKeys key, int version, int size) {
    return ByteBuffer.allocate(12).putInt(size).putShort(key.id).putShort((short) version).array();
  }

  private static RequestHeader header(ApiMessage request, int version, int correlationId) {
    return new RequestHeader(ApiKeys.forId(request.apiKey()), (short) version, "test", correlationId);
  }

  void send(ApiMessage request, int version) throws IOException {
    correlationId++;
    if (!(request instanceof ProduceRequestData produce && produce.acks() == 0)) {
      outstanding.add(header(request, version, correlationId));
    }
    write(frame(request, version, correlationId));
  }

  void write(byte[] bytes) throws IOException {
    socket.getOutputStream().write(bytes);
  }

  ByteBuffer readFrame() throws IOException {
    return ByteBuffer.wrap(in.readNBytes(in.readInt()));
  }

  AbstractResponse receive() throws IOException {
    return AbstractResponse.parseResponse(readFrame(), outstanding.remove());
  }

  AbstractResponse call(ApiMessage request, int version) throws IOException {
    send(request, version);
    return receive();
  }

  AbstractResponse metadata() throws IOException {
    return call(new MetadataRequestData(), 9);
  }

  SaslAuthenticateResponse authenticate(String name, String secret) throws IOException {
    call(handshake("PLAIN"), 1);
    return (SaslAuthenticateResponse) call(token("\0" + name + "\0" + secret), 2);
  }

  /** Waits until the server closes the connection, and returns false if it sends anything first. */
  boolean isClosedByServer() throws IOException {
    try {
      return in.read() < 0;
    } catch (SocketException reset) {
      return true;
    }
  }

  void disconnect() throws IOException {
    socket.close();
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
