package io.ottla.broker.catalog;

import io.ottla.common.metadata.EntryId;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Fetches committed metadata from one controller at a time. Used only by the {@link MetadataFollower} thread. */
public interface MetadataSource {
  /**
   * Fetches entries from the current controller. Blocks for at most {@code maxWaitMs} plus a grace period.
   *
   * @param overtaken polled during a long wait; returns true if the fetch is no longer worth waiting for
   * @throws IOException if the controller did not send a valid response; the caller then switches to another controller
   */
  MetadataPage fetch(long fromIndex, int maxBytes, int maxWaitMs, BooleanSupplier overtaken)
      throws IOException, InterruptedException;

  /**
   * Fetches the current controller's latest snapshot. The caller must read and close it.
   *
   * @throws IOException if the controller did not send a valid response or has no snapshot
   */
  MetadataSnapshot snapshot() throws IOException, InterruptedException;

  /** Switches controllers because the current one lags, belongs to another cluster or sent no valid response. */
  void next();

  /**
   * A controller's response to a metadata fetch.
   *
   * @param term the controller's current Raft term
   * @param commitIndex the index of the last entry that the controller has committed and applied
   * @param logStartIndex the first index that the controller can return; earlier state needs a snapshot
   * @param hearsLeader whether the controller knows the quorum leader; if not, it may be partitioned and receive no new
   *     entries until the partition heals
   * @param entries consecutive entries starting at the requested index; may be empty
   * @param previous the controller's entry before the requested index, or null if the controller does not have it
   */
  public record MetadataPage(String clusterId, long term, long commitIndex, long logStartIndex, boolean hearsLeader,
      List<Entry> entries, @Nullable EntryId previous) {
    public MetadataPage {
      entries = List.copyOf(entries);
    }

    /**
     * A committed entry, which must be applied atomically.
     *
     * @param records the records as a UTF-8 JSON array; the receiver must not modify the bytes
     */
    public record Entry(long index, long term, byte[] records) {}
  }

  /**
   * A metadata snapshot that is streamed from a controller. The caller must close it.
   *
   * @param index the index of the last entry included in the snapshot
   * @param term the term of that entry
   * @param state the content, to be read with {@link io.ottla.common.metadata.json.ImageSnapshot}; reads fail if the
   *     controller aborts the transfer or times out
   */
  public record MetadataSnapshot(String clusterId, long index, long term, InputStream state) implements AutoCloseable {
    @Override
    public void close() throws IOException {
      state.close();
    }
  }
}
