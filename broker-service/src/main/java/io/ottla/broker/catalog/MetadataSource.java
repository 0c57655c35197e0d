package io.ottla.broker.catalog;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/** Committed metadata from some controller. Used by the follower's thread only. */
public interface MetadataSource {
  /**
   * Asks the controller at hand for entries; blocks up to the wait and a grace.
   *
   * @throws IOException when it did not answer as it should; the next call asks another one
   */
  MetadataPage fetch(long fromIndex, int maxBytes, int maxWaitMs) throws IOException, InterruptedException;

  /**
   * Asks the controller at hand for its newest snapshot; the caller reads and closes it.
   *
   * @throws IOException when it did not answer as it should, or has none
   */
  MetadataSnapshot snapshot() throws IOException, InterruptedException;

  /** Switches to another controller: the current one is behind, of another cluster, or does not answer as it should. */
  void next();

  /**
   * What a controller says about the committed metadata from an index on.
   *
   * @param clusterId the controller's cluster
   * @param term the term it knows
   * @param commitIndex the last entry it has committed and applied
   * @param logStartIndex the first entry it can give; below it there is only a snapshot
   * @param hearsLeader whether it knows the leader; one that does not may be cut off, and learn nothing for as long as
   *     that lasts
   * @param entries without gaps from the index asked for, or none
   */
  public record MetadataPage(String clusterId, long term, long commitIndex, long logStartIndex, boolean hearsLeader,
      List<Entry> entries) {
    /** Copies the list. */
    public MetadataPage {
      entries = List.copyOf(entries);
    }

    /**
     * One committed entry, to be applied as a whole.
     *
     * @param records the records as a JSON array in UTF-8; never changed by the receiver
     */
    public record Entry(long index, long term, byte[] records) {}
  }

  /**
   * A snapshot that a controller offers; not yet read. The caller closes it.
   *
   * @param clusterId the controller's cluster
   * @param index index of the last entry in it
   * @param term that entry's term
   * @param state its state, for {@link io.ottla.common.metadata.json.ImageSnapshot}; reads fail when the controller
   *     breaks off or takes too long
   */
  public record MetadataSnapshot(String clusterId, long index, long term, InputStream state) implements AutoCloseable {
    @Override
    public void close() throws IOException {
      state.close();
    }
  }
}
