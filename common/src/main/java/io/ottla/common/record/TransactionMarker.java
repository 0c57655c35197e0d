package io.ottla.common.record;

import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The end of a transaction in one partition, which is stored as a control batch.
 *
 * @param coordinatorEpoch the leader epoch of the coordinator that sent the marker
 * @param serial the number of the transaction among those of its producer id, starting at 1. A producer can run many
 *     transactions in one epoch, so only this number distinguishes a delayed copy of a marker from the next marker.
 */
public record TransactionMarker(long producerId, short producerEpoch, int coordinatorEpoch, long serial,
    boolean commit) {
  /** The record header that holds the serial. The record's key and value have Kafka's format. */
  private static final String SERIAL_HEADER = "ottla.serial";
  private static final short VERSION = 0;
  private static final short ABORT = 0;
  private static final short COMMIT = 1;
  private static final int KEY_BYTES = 4;
  private static final int VALUE_BYTES = 6;

  /** Returns this marker as a control batch with one record, to which a leader later assigns the offset. */
  public ByteBuffer toBatch(long nowMs) {
    BatchBuilder builder = new BatchBuilder(0);
    builder.producer(producerId, producerEpoch, -1);
    builder.add(nowMs, ByteBuffer.allocate(KEY_BYTES).putShort(VERSION).putShort(commit ? COMMIT : ABORT).array(),
        ByteBuffer.allocate(VALUE_BYTES).putShort(VERSION).putInt(coordinatorEpoch).array(),
        List.of(new Header(SERIAL_HEADER, ByteBuffer.allocate(Long.BYTES).putLong(serial).array())));
    ByteBuffer batch = builder.build();
    batch.putShort(BatchFormat.ATTRIBUTES, (short) (BatchFormat.TRANSACTIONAL_BIT | BatchFormat.CONTROL_BIT));
    return batch.putInt(BatchFormat.CRC, BatchFormat.computeCrc(batch, 0));
  }

  /**
   * Returns the marker in the whole, valid batch at {@code at}, or null if the batch is not a transaction marker. The
   * serial of a marker that Apache Kafka has written is 0.
   */
  public static @Nullable TransactionMarker read(ByteBuffer buffer, int at) {
    if (!BatchFormat.isTransactionMarker(buffer, at) || BatchFormat.producerId(buffer, at) < 0) {
      return null;
    }
    try {
      RecordCursor cursor = new RecordCursor(buffer, at);
      byte[] key = cursor.next() ? cursor.key() : null;
      byte[] value = key == null ? null : cursor.value();
      if (key == null || value == null || key.length < KEY_BYTES || value.length < VALUE_BYTES) {
        return null;
      }
      short type = ByteBuffer.wrap(key).getShort(Short.BYTES);
      return type != ABORT && type != COMMIT ? null
          : new TransactionMarker(BatchFormat.producerId(buffer, at), BatchFormat.producerEpoch(buffer, at),
              ByteBuffer.wrap(value).getInt(Short.BYTES), serial(cursor.headers()), type == COMMIT);
    } catch (MalformedBatchException e) {
      return null;
    }
  }

  private static long serial(List<Header> headers) {
    for (Header header : headers) {
      byte[] value = header.value();
      if (header.key().equals(SERIAL_HEADER) && value != null && value.length == Long.BYTES) {
        return ByteBuffer.wrap(value).getLong();
      }
    }
    return 0;
  }
}
