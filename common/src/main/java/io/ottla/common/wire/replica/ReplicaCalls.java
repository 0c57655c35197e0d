package io.ottla.common.wire.replica;

import io.ottla.common.wire.replica.ForwardedMessages.DeleteRecordsRequest;
import io.ottla.common.wire.replica.ForwardedMessages.DeleteRecordsResponse;
import io.ottla.common.wire.replica.ForwardedMessages.ForwardAppendRequest;
import io.ottla.common.wire.replica.ForwardedMessages.ForwardAppendResponse;
import io.ottla.common.wire.replica.ForwardedMessages.ForwardReadRequest;
import io.ottla.common.wire.replica.ForwardedMessages.ForwardReadResponse;

/**
 * The kinds of calls that brokers make on their stream. Bodies are a {@link BinaryFrame}, JSON where no batches follow,
 * or {@link BinaryHeaders}.
 */
public final class ReplicaCalls {
  /** {@link FetchRequest}, answered by a {@link FetchResponse} and batches. */
  public static final int FETCH = 1;
  /** {@link ForwardAppendRequest} and batches, answered by a {@link ForwardAppendResponse}. */
  public static final int APPEND = 2;
  /** {@link ForwardReadRequest}, answered by a {@link ForwardReadResponse} and batches. */
  public static final int READ = 3;
  /** {@link DeleteRecordsRequest}, answered by a {@link DeleteRecordsResponse}. */
  public static final int DELETE_RECORDS = 4;

  private ReplicaCalls() {
  }

  /** Where brokers from before the stream take and make calls of a kind, with the same bodies. */
  public static String httpPath(int kind) {
    return switch (kind) {
      case FETCH -> "/replica/v1/fetch";
      case APPEND -> "/replica/v1/append";
      case READ -> "/replica/v1/read";
      case DELETE_RECORDS -> "/replica/v1/delete-records";
      default -> throw new IllegalArgumentException("no such call: " + kind);
    };
  }
}
