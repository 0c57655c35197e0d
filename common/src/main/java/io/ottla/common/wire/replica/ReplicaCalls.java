package io.ottla.common.wire.replica;

import io.ottla.common.wire.replica.ForwardedMessages.DeleteRecordsRequest;
import io.ottla.common.wire.replica.ForwardedMessages.DeleteRecordsResponse;
import io.ottla.common.wire.replica.ForwardedMessages.ForwardAppendRequest;
import io.ottla.common.wire.replica.ForwardedMessages.ForwardAppendResponse;
import io.ottla.common.wire.replica.ForwardedMessages.ForwardReadRequest;
import io.ottla.common.wire.replica.ForwardedMessages.ForwardReadResponse;
import java.nio.ByteBuffer;

/**
 * The request types on the persistent connection between two brokers, comparable to Kafka's API keys. A body is a
 * {@link BinaryFrame}, plain JSON if it contains no batches, or a message encoded by {@link BinaryHeaders}.
 */
public final class ReplicaCalls {
  /** A {@link FetchRequest}. The response is a {@link FetchResponse} followed by batches. */
  public static final int FETCH = 1;
  /** A {@link ForwardAppendRequest} followed by batches. The response is a {@link ForwardAppendResponse}. */
  public static final int APPEND = 2;
  /** A {@link ForwardReadRequest}. The response is a {@link ForwardReadResponse} followed by batches. */
  public static final int READ = 3;
  /** A {@link DeleteRecordsRequest}. The response is a {@link DeleteRecordsResponse}. */
  public static final int DELETE_RECORDS = 4;
  /** A {@link GuardedMessages.Request} followed by a batch, or by the guard to look up. */
  public static final int GUARDED_APPEND = 5;
  /** A request to a queue's coordinator. */
  public static final int QUEUE = 6;
  /** A request to a transaction coordinator. */
  public static final int TRANSACTION = 7;
  /** The markers of a transaction for the partitions of one leader. */
  public static final int MARKERS = 8;
  /** Measures the round trip. Both bodies are the receiver's id in four bytes. */
  public static final int PROBE = 9;
  /** The high watermarks and open transactions of the partitions of one leader. Needs metadata level 6. */
  public static final int LOG_ENDS = 10;
  /** A {@link Report}, which has no response. Needs metadata level 6. */
  public static final int REPORT = 11;

  private ReplicaCalls() {
  }

  public static ByteBuffer probeBody(int receiverId) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(0, receiverId);
  }

  /**
   * Returns whether the timeout of a request type starts again with each part of the response. No client waits for a
   * fetch, and a retry would only transfer the same records again.
   */
  public static boolean timesOutOnSilence(int kind) {
    return kind == FETCH;
  }
}
