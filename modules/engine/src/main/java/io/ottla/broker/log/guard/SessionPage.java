package io.ottla.broker.log.guard;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.record.GuardFormat;
import io.ottla.common.record.WriteGuard;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/**
 * One page of the producer sessions that a leader sends to a follower before the follower resets its log. The pages of
 * a tiered log also have its idempotency keys. The encoding has the end offset, the two times and the flag, then the
 * base offset, count and marker of each request, and a CRC32C.
 *
 * @param requests in the order of their offsets
 * @param endOffset the page covers the requests that end at or before this offset; {@link Long#MAX_VALUE} in the last
 *     page
 * @param evictedSessionMs the latest time of a request whose session the leader has evicted, or 0
 * @param forgottenKeyMs the latest receipt time of an idempotency key that the leader has removed, or 0
 * @param keysLost whether the leader may lack keys of the minimum window
 */
public record SessionPage(List<GuardEntry> requests, long endOffset, long evictedSessionMs, long forgottenKeyMs,
    boolean keysLost) {
  private static final int MAX_REQUESTS = 8 * 1024;
  static final int REQUEST_BYTES = Long.BYTES + Integer.BYTES + GuardFormat.BYTES;
  private static final int HEADER_BYTES = 3 * Long.BYTES + 1;
  private static final int EMPTY_BYTES = HEADER_BYTES + Integer.BYTES;

  /**
   * Selects the first requests that end after {@code sinceOffset} and at or before {@code startOffset}. The follower
   * copies the later requests from the log, including one whose batch contains {@code startOffset}.
   */
  public static SessionPage of(GuardState state, boolean withKeys, long sinceOffset, long startOffset, int maxBytes) {
    int capacity = Math.clamp((maxBytes - EMPTY_BYTES) / REQUEST_BYTES, 1, MAX_REQUESTS);
    TreeMap<Long, GuardEntry> first = new TreeMap<>();
    Consumer<GuardEntry> select = request -> {
      if (request.endOffset() > sinceOffset && request.endOffset() <= startOffset) {
        first.put(request.endOffset(), request);
        if (first.size() > capacity) {
          first.pollLastEntry();
        }
      }
    };
    if (withKeys) {
      state.forEach(0, select);
    } else {
      state.forEachSessionRequest(select);
    }
    // The times are read last, because the appends of other logs can evict a session at any time.
    return new SessionPage(List.copyOf(first.values()), first.size() < capacity ? Long.MAX_VALUE : first.lastKey(),
        state.newestMissingSessionMs(), state.newestMissingKeyMs(), state.hasRecentlyLostKeys());
  }

  public ByteBuffer encode() {
    ByteBuffer bytes = ByteBuffer.allocate(EMPTY_BYTES + requests.size() * REQUEST_BYTES);
    bytes.putLong(endOffset).putLong(evictedSessionMs).putLong(forgottenKeyMs).put((byte) (keysLost ? 1 : 0));
    for (GuardEntry request : requests) {
      GuardFormat.write(request.guard(), bytes.putLong(request.baseOffset()).putInt(request.count()));
    }
    return bytes.putInt(checksum(bytes.slice(0, bytes.position()))).flip();
  }

  /** @throws OttlaException CORRUPT_BATCH if the page is invalid */
  public static SessionPage decode(ByteBuffer page) {
    int length = page.remaining() - Integer.BYTES;
    if (page.remaining() < EMPTY_BYTES || (page.remaining() - EMPTY_BYTES) % REQUEST_BYTES != 0
        || page.getInt(page.position() + length) != checksum(page.slice(page.position(), length))) {
      throw corrupt();
    }
    List<GuardEntry> requests = new ArrayList<>();
    for (int at = HEADER_BYTES; at < length; at += REQUEST_BYTES) {
      ByteBuffer request = page.slice(page.position() + at, REQUEST_BYTES);
      long baseOffset = request.getLong();
      int count = request.getInt();
      WriteGuard guard = GuardFormat.read(request);
      if (guard == null) {
        throw corrupt();
      }
      requests.add(new GuardEntry(guard, baseOffset, count));
    }
    return new SessionPage(requests, page.getLong(page.position()), page.getLong(page.position() + Long.BYTES),
        page.getLong(page.position() + 2 * Long.BYTES), page.get(page.position() + 3 * Long.BYTES) != 0);
  }

  private static OttlaException corrupt() {
    return new OttlaException(ErrorCode.CORRUPT_BATCH, "a page of the leader's producer sessions is corrupt");
  }

  private static int checksum(ByteBuffer bytes) {
    CRC32C crc = new CRC32C();
    crc.update(bytes);
    return (int) crc.getValue();
  }
}
