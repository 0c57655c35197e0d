package io.ottla.broker.http.api.queue;

import io.ottla.broker.queue.core.Lease;
import io.ottla.common.metadata.queue.QueueDefinition;
import java.nio.ByteBuffer;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/** The text form of a {@link Lease}: the queue's id and the lease's fields, in URL-safe base64. */
final class Receipt {
  private static final int BYTES = 32;

  private Receipt() {
  }

  static String of(QueueDefinition queue, Lease lease) {
    return Base64.getUrlEncoder().withoutPadding()
        .encodeToString(ByteBuffer.allocate(BYTES).putInt(lease.generation()).putInt(lease.partition())
            .putLong(lease.offset()).putLong(lease.holder()).putLong(queue.queueId().getLeastSignificantBits())
            .array());
  }

  /** Returns the lease, or null if the text is not a receipt of this queue. */
  static @Nullable Lease parse(QueueDefinition queue, String text) {
    ByteBuffer bytes;
    try {
      bytes = ByteBuffer.wrap(Base64.getUrlDecoder().decode(text));
    } catch (IllegalArgumentException e) {
      return null;
    }
    if (bytes.remaining() != BYTES) {
      return null;
    }
    Lease lease = new Lease(bytes.getInt(), bytes.getInt(), bytes.getLong(), bytes.getLong());
    return lease.offset() >= 0 && of(queue, lease).equals(text) ? lease : null;
  }
}
