package io.ottla.broker.remote.copy;

import io.ottla.broker.log.epoch.EpochEntry;
import io.ottla.broker.remote.format.ObjectMeta;
import io.ottla.broker.remote.format.RemoteObject;
import java.util.List;
import java.util.stream.IntStream;

/**
 * An object of a copy, and what this leader knows about its content.
 *
 * @param checksums the checksums of the chunks; empty, like the epochs, if this leader has not read the records yet
 * @param swaps the log's number of segment swaps before the leader last read the records, or -1. While that number
 *     stays the same, the log still has the object's content.
 */
record Part(RemoteObject object, List<EpochEntry> epochs, List<Integer> checksums, long swaps) {
  /** Returns the part for an object that an earlier leader has written. */
  static Part inherited(RemoteObject object) {
    return new Part(object, List.of(), List.of(), -1);
  }

  static Part of(RemoteObject object, ObjectMeta meta, long swaps) {
    return new Part(object, meta.epochs(), IntStream.range(0, meta.chunks()).mapToObj(meta::crc).toList(), swaps);
  }
}
