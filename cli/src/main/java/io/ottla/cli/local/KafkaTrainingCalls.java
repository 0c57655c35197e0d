package io.ottla.cli.local;

import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/**
 * The Kafka workload of an AOT training run. The CLI has no Kafka client, so this class encodes a few requests itself,
 * in old versions that have the simplest encoding, and discards the responses.
 */
final class KafkaTrainingCalls {
  static final String TOPIC = "training-kafka";
  /** Enough partitions that each broker of the training cluster leads at least one. */
  static final int PARTITIONS = 4;
  private static final int PRODUCE = 0;
  private static final int FETCH = 1;
  private static final int LIST_OFFSETS = 2;
  private static final int METADATA = 3;
  private static final int FIND_COORDINATOR = 10;
  private static final int API_VERSIONS = 18;
  private static final int INIT_PRODUCER_ID = 22;
  private static final int ROUNDS = 12;
  private static final int TIMEOUT_MS = 30_000;
  private static final int MAX_BYTES = 1 << 20;
  private static final short NULL = -1;
  private static final short ACKS_ALL = -1;
  private static final int CONSUMER = -1;
  private static final long EARLIEST = -2;
  private final Socket socket;

  private KafkaTrainingCalls(Socket socket) {
    this.socket = socket;
  }

  /** Produces to and fetches from {@link #TOPIC}, which must exist, through the Kafka listener on this port. */
  static void run(int port) {
    try (Socket socket = new Socket(InetAddress.ofLiteral(NodeSpec.HOST), port)) {
      socket.setSoTimeout(2 * TIMEOUT_MS);
      new KafkaTrainingCalls(socket).sendAll();
    } catch (IOException e) {
      throw new CommandFailure(ExitCode.FAILED, "a Kafka request to port " + port + " failed: " + e);
    }
  }

  private void sendAll() throws IOException {
    send(API_VERSIONS, 0, _ -> {});
    send(METADATA, 1, body -> string(body.putInt(1), TOPIC));
    send(FIND_COORDINATOR, 0, body -> string(body, TOPIC));
    send(INIT_PRODUCER_ID, 0, body -> body.putShort(NULL).putInt(TIMEOUT_MS));
    for (int round = 0; round < ROUNDS; round++) {
      int partition = round % PARTITIONS;
      long offset = round / PARTITIONS;
      send(PRODUCE, 3, body -> batch(partition(body.putShort(NULL).putShort(ACKS_ALL).putInt(TIMEOUT_MS), partition)));
      send(LIST_OFFSETS, 1, body -> partition(body.putInt(CONSUMER), partition).putLong(EARLIEST));
      send(FETCH, 4, body -> {
        body.putInt(CONSUMER).putInt(0).putInt(1).putInt(MAX_BYTES).put((byte) 0); // wait, minimum, maximum, isolation
        partition(body, partition).putLong(offset).putInt(MAX_BYTES);
      });
    }
  }

  private void send(int apiKey, int version, Consumer<ByteBuffer> body) throws IOException {
    ByteBuffer frame = ByteBuffer.allocate(512).putInt(0).putShort((short) apiKey).putShort((short) version).putInt(1);
    body.accept(string(frame, "ottla-training"));
    socket.getOutputStream().write(frame.putInt(0, frame.position() - Integer.BYTES).array(), 0, frame.position());
    DataInputStream response = new DataInputStream(socket.getInputStream());
    response.skipNBytes(response.readInt());
  }

  private static ByteBuffer string(ByteBuffer out, String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    return out.putShort((short) bytes.length).put(bytes);
  }

  /** Writes a list of one topic, up to and including the index of its one partition. */
  private static ByteBuffer partition(ByteBuffer out, int partition) {
    return string(out.putInt(1), TOPIC).putInt(1).putInt(partition);
  }

  /** Writes a record batch with one record, preceded by its size. */
  private static void batch(ByteBuffer out) {
    // Length, attributes, timestamp delta, offset delta, null key, a value of one byte, and no headers, as varints.
    byte[] record = {14, 0, 0, 0, 1, 2, '7', 0};
    long now = System.currentTimeMillis();
    // The checksum covers the attributes, last offset delta, timestamps, producer fields, record count and records.
    byte[] covered = ByteBuffer.allocate(40 + record.length).putShort((short) 0).putInt(0).putLong(now).putLong(now)
        .putLong(-1).putShort(NULL).putInt(-1).putInt(1).put(record).array();
    CRC32C crc = new CRC32C();
    crc.update(covered);
    // Size, base offset, length, leader epoch, format version and checksum.
    out.putInt(21 + covered.length).putLong(0).putInt(9 + covered.length).putInt(-1).put((byte) 2)
        .putInt((int) crc.getValue()).put(covered);
  }
}
