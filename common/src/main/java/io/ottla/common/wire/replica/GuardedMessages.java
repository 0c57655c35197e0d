package io.ottla.common.wire.replica;

import io.ottla.common.metadata.KeyFence;
import io.ottla.common.security.Caller;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The messages of {@link ReplicaCalls#GUARDED_APPEND} and their codec. They have no JSON form. If the leader appended
 * the batch or failed, it responds with a {@link ForwardedMessages.ForwardAppendResponse}, and otherwise with a
 * {@link Response}. A {@link WithWindow} can wrap either of them.
 */
public final class GuardedMessages {

  private static final byte MAGIC = (byte) 0xB2;
  private static final byte WINDOW_MAGIC = (byte) 0xB3;
  private static final byte FENCE_MAGIC = (byte) 0xB4;
  private static final int WINDOW_BYTES = 1 + Long.BYTES;

  private GuardedMessages() {
  }

  /**
   * The header of a guarded append or of a lookup. One guarded batch follows it, or for a lookup one encoded marker.
   *
   * @param expectedOffset the offset that the first record must get, or -1 for any offset
   * @param continuation whether the leader accepts a partition count that is lower than the current one
   * @param knownPartitions the topic's partition count in the sender's metadata
   * @param clients the clients to authorize, as in {@link ForwardedMessages.ForwardAppendRequest}
   * @param fence null if there is none; a request with a fence has a magic byte of its own
   */
  public record Request(String clusterId, UUID topicId, int partition, int timeoutMs, boolean lookup,
      long expectedOffset, boolean continuation, int knownPartitions, @Nullable List<Caller> clients,
      @Nullable KeyFence fence) {}

  /**
   * The reason why the leader appended nothing.
   *
   * @param kind one of the constants of this record
   * @param value the sequence, epoch or offset that belongs to the kind
   * @param runs the request's earlier batches, for {@link #KNOWN}
   */
  public record Response(int kind, long value, List<Run> runs) {
    public static final int KNOWN = 1;
    public static final int SUPERSEDED = 2;
    public static final int SEQUENCE_GAP = 3;
    public static final int FENCED = 4;
    public static final int OFFSET_MISMATCH = 5;
  }

  /** One batch of an earlier attempt. The time fields are those of an append response. */
  public record Run(int firstOrdinal, int count, long baseOffset, int partitionCount, @Nullable Long timeMs,
      boolean timeToAll) {}

  /** An encoded response, and the window of the partition's idempotency keys. */
  public record WithWindow(long windowMs, ByteBuffer response) {}

  public static ByteBuffer write(WithWindow wrapped) {
    return ByteBuffer.allocate(WINDOW_BYTES + wrapped.response().remaining()).put(WINDOW_MAGIC)
        .putLong(wrapped.windowMs()).put(wrapped.response().duplicate()).flip();
  }

  /** Returns null if the body is a response without a window. */
  public static @Nullable WithWindow withWindow(byte[] body) {
    return body.length < WINDOW_BYTES || body[0] != WINDOW_MAGIC ? null
        : new WithWindow(ByteBuffer.wrap(body).getLong(1),
            ByteBuffer.wrap(Arrays.copyOfRange(body, WINDOW_BYTES, body.length)));
  }

  public static ByteBuffer write(Request request) {
    KeyFence fence = request.fence();
    FieldWriter out = new FieldWriter().int8(fence == null ? MAGIC : FENCE_MAGIC);
    if (fence != null) {
      out.int64(fence.metadataIndex()).string(Objects.requireNonNullElse(fence.subject(), ""));
    }
    out.string(request.clusterId()).uuid(request.topicId())
        .int32(request.partition()).int32(request.timeoutMs()).flag(request.lookup()).int64(request.expectedOffset())
        .flag(request.continuation()).int32(request.knownPartitions());
    return BinaryHeaders.clients(out, request.clients()).finish();
  }

  public static BinaryHeaders.WithBatches<Request> request(byte[] body) throws IOException {
    FieldReader in = reader(body);
    KeyFence fence = body[0] == FENCE_MAGIC ? fence(in) : null;
    return new BinaryHeaders.WithBatches<>(new Request(in.string(), in.uuid(), in.int32(), in.int32(), in.flag(),
        in.int64(), in.flag(), in.int32(), in.flag() ? BinaryHeaders.clients(in) : null, fence), in.rest());
  }

  private static KeyFence fence(FieldReader in) throws IOException {
    long metadataIndex = in.int64();
    String subject = in.string();
    return new KeyFence(metadataIndex, subject.isEmpty() ? null : subject);
  }

  public static ByteBuffer write(Response response) {
    FieldWriter out = new FieldWriter().int8(MAGIC).int32(response.kind()).int64(response.value())
        .int32(response.runs().size());
    for (Run run : response.runs()) {
      Long timeMs = run.timeMs();
      out.int32(run.firstOrdinal()).int32(run.count()).int64(run.baseOffset()).int32(run.partitionCount())
          .flag(timeMs != null);
      if (timeMs != null) {
        out.int64(timeMs);
      }
      out.flag(run.timeToAll());
    }
    return out.finish();
  }

  /** Returns whether the body is one of this class's messages. */
  public static boolean isGuarded(byte[] body) {
    return body.length > 0 && (body[0] == MAGIC || body[0] == FENCE_MAGIC);
  }

  public static Response response(byte[] body) throws IOException {
    FieldReader in = reader(body);
    int kind = in.int32();
    long value = in.int64();
    List<Run> runs = new ArrayList<>();
    for (int left = in.count(); left > 0; left--) {
      runs.add(new Run(in.int32(), in.int32(), in.int64(), in.int32(), in.flag() ? in.int64() : null, in.flag()));
    }
    return new Response(kind, value, runs);
  }

  private static FieldReader reader(byte[] body) throws IOException {
    if (!isGuarded(body)) {
      throw new IOException("the body does not start with the magic byte of a guarded message");
    }
    return new FieldReader(body, 1);
  }
}
