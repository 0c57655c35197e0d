package io.ottla.broker.log.guard;

import io.ottla.common.record.BatchFormat;
import io.ottla.common.record.GuardFormat;
import io.ottla.common.record.WriteGuard;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of a log's idempotency keys and producer sessions at an earlier offset, as encoded {@link SessionPage}s.
 * Unlike a follower, the reader never gets the later batches. A session's later requests may have displaced all its
 * earlier ones from the state, so the caller must offer those from other sources. Not thread-safe.
 */
public final class GuardExport {
  private static final int PAGE_REQUESTS = 4 * 1024;

  private final GuardState state;
  private final long endOffset;
  private final Consumer<ByteBuffer> pages;
  private final List<GuardEntry> page = new ArrayList<>();
  /** The sessions of which the state has only requests after the end offset. */
  private final Set<UUID> displaced = new HashSet<>();
  /** The last offered request of each such session. */
  private final Map<UUID, GuardEntry> offered = new HashMap<>();
  private @Nullable UUID lastSession;

  /** @param pages receives each page, and must not block, because the state is locked meanwhile */
  public GuardExport(GuardState state, long endOffset, Consumer<ByteBuffer> pages) {
    this.state = state;
    this.endOffset = endOffset;
    this.pages = pages;
  }

  /** Returns about how many bytes the pages of a state have at most. */
  public static long estimatedBytes(GuardState state) {
    return (long) state.size() * SessionPage.REQUEST_BYTES;
  }

  /** Copies the state in one pass, because a session can lose requests between two passes. */
  public void copy() {
    state.forEach(0, entry -> {
      if (entry.endOffset() <= endOffset) {
        add(entry);
      }
      // The requests of a session are adjacent, and the oldest comes first.
      if (entry.guard() instanceof WriteGuard.Session session && !session.digest().equals(lastSession)) {
        lastSession = session.digest();
        if (entry.endOffset() > endOffset) {
          displaced.add(session.digest());
        }
      }
    });
  }

  /** Returns whether a session may have a request before the end offset, and none is known. */
  public boolean lacksRequests() {
    return offered.size() < displaced.size();
  }

  /** Offers valid batches that end at or before the end offset. */
  public void offerBatches(ByteBuffer batches) {
    for (int at = batches.position(); at < batches.limit(); at += BatchFormat.sizeInBytes(batches, at)) {
      WriteGuard guard = GuardFormat.of(batches, at);
      if (guard != null) {
        offer(new GuardEntry(guard, BatchFormat.baseOffset(batches, at), BatchFormat.lastOffsetDelta(batches, at) + 1));
      }
    }
  }

  /** Offers a page of an earlier snapshot. */
  public void offerPage(ByteBuffer earlier) {
    SessionPage.decode(earlier).requests().forEach(this::offer);
  }

  private void offer(GuardEntry entry) {
    if (entry.guard() instanceof WriteGuard.Session && displaced.contains(entry.guard().digest())) {
      offered.merge(entry.guard().digest(), entry, (a, b) -> a.baseOffset() > b.baseOffset() ? a : b);
    }
  }

  /** Writes the remaining pages. */
  public void finish() {
    offered.values().forEach(this::add);
    pages.accept(new SessionPage(page, Long.MAX_VALUE, state.newestMissingSessionMs(), state.newestMissingKeyMs(),
        state.hasRecentlyLostKeys()).encode());
  }

  private void add(GuardEntry entry) {
    page.add(entry);
    if (page.size() == PAGE_REQUESTS) {
      pages.accept(new SessionPage(page, endOffset, 0, 0, false).encode());
      page.clear();
    }
  }
}
