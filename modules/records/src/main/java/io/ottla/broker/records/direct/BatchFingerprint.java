package io.ottla.broker.records.direct;

import io.ottla.common.record.BatchFormat;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** Identifies the records of a batch, which need not be valid. */
record BatchFingerprint(long baseTimestamp, int bytes, int checksum) {
  static BatchFingerprint of(ByteBuffer batch) {
    return of(batch, batch.remaining());
  }

  private static BatchFingerprint of(ByteBuffer batch, int bytes) {
    if (bytes < BatchFormat.RECORDS) {
      return new BatchFingerprint(0, bytes, 0);
    }
    CRC32C crc = new CRC32C();
    crc.update(batch.slice(batch.position() + BatchFormat.RECORDS, bytes - BatchFormat.RECORDS));
    return new BatchFingerprint(batch.getLong(batch.position() + BatchFormat.BASE_TIMESTAMP), bytes,
        (int) crc.getValue());
  }

  boolean starts(ByteBuffer batch) {
    return batch.remaining() >= bytes && equals(of(batch, bytes));
  }

  boolean isShorterThan(ByteBuffer batch) {
    return bytes < batch.remaining();
  }
}
