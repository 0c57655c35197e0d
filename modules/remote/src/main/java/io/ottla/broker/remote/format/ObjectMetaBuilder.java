package io.ottla.broker.remote.format;

import io.ottla.broker.log.epoch.EpochEntry;
import io.ottla.common.record.AbortedTransaction;
import io.ottla.common.record.BatchFormat;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.zip.CRC32C;

/** Builds the {@link ObjectMeta} and the manifest entry of an object from the bytes that are uploaded. */
public final class ObjectMetaBuilder {
  public static final int DEFAULT_CHUNK_BYTES = 1024 * 1024;
  private static final int INDEX_ENTRIES_PER_CHUNK = 16;
  public static final int DEFAULT_INDEX_BYTES = DEFAULT_CHUNK_BYTES / INDEX_ENTRIES_PER_CHUNK;

  private record IndexEntry(long offset, long position, long maxTimestampBefore) {}

  /** An object's entry for the manifest, and its {@code .meta}. */
  public record Built(RemoteObject object, ObjectMeta meta) {}

  private final long baseOffset;
  private final int chunkBytes;
  private final List<Integer> checksums = new ArrayList<>();
  private final List<IndexEntry> index = new ArrayList<>();
  private final List<EpochEntry> epochs = new ArrayList<>();
  private final CRC32C chunk = new CRC32C();
  private long endOffset;
  private long size;
  private long maxTimestamp = -1;
  private boolean untimed;

  /** @param baseOffset an offset in the first batch, at which the object starts */
  public ObjectMetaBuilder(long baseOffset, int chunkBytes) {
    this.baseOffset = baseOffset;
    this.chunkBytes = chunkBytes;
    this.endOffset = baseOffset;
  }

  /**
   * Adds whole batches whose checksums the caller has verified. Does not change the buffer's position.
   *
   * @throws RemoteFormatException if the offsets are not contiguous or the leader epochs fall
   */
  public void add(ByteBuffer batches) {
    for (int at = batches.position(); at < batches.limit(); at += BatchFormat.sizeInBytes(batches, at)) {
      addBatch(batches, at, size + at - batches.position());
    }
    for (int at = batches.position(); at < batches.limit();) {
      int length = (int) Math.min(batches.limit() - at, chunkBytes - size % chunkBytes);
      chunk.update(batches.slice(at, length));
      at += length;
      size += length;
      if (size % chunkBytes == 0) {
        checksums.add((int) chunk.getValue());
        chunk.reset();
      }
    }
  }

  private void addBatch(ByteBuffer batches, int at, long position) {
    long base = BatchFormat.baseOffset(batches, at);
    long last = BatchFormat.lastOffset(batches, at);
    if (position == 0 ? base > endOffset || last < endOffset : base != endOffset) {
      throw new RemoteFormatException("a batch has the offsets " + base + ".." + last + ", expected " + endOffset);
    }
    int epoch = BatchFormat.partitionLeaderEpoch(batches, at);
    if (epochs.isEmpty() || epoch > epochs.getLast().epoch()) {
      epochs.add(new EpochEntry(epoch, endOffset));
    } else if (epoch < epochs.getLast().epoch()) {
      throw new RemoteFormatException("the batch at offset " + base + " has leader epoch " + epoch
          + ", after a batch with epoch " + epochs.getLast().epoch());
    }
    if (index.isEmpty() || position - index.getLast().position() >= chunkBytes / INDEX_ENTRIES_PER_CHUNK) {
      index.add(new IndexEntry(base, position, maxTimestamp));
    }
    if (BatchFormat.hasData(batches, at)) {
      maxTimestamp = Math.max(maxTimestamp, BatchFormat.maxTimestamp(batches, at));
      untimed |= BatchFormat.maxTimestamp(batches, at) < 0;
    }
    endOffset = last + 1;
  }

  /** Returns the number of bytes that have been added. */
  public long size() {
    return size;
  }

  public long endOffset() {
    return endOffset;
  }

  /** @param aborted every aborted transaction that overlaps the batches, in the order of the markers */
  public Built build(String key, Collection<AbortedTransaction> aborted) {
    RemoteFormatException.require(size > 0, "an object is empty");
    RemoteObject object =
        new RemoteObject(key, baseOffset, endOffset, size, maxTimestamp, epochs.getLast().epoch(), untimed);
    int chunks = (int) Math.ceilDiv(size, chunkBytes);
    ByteBuffer out = ByteBuffer.allocate(ObjectMeta.HEADER_BYTES + Integer.BYTES * (chunks + 1)
        + ObjectMeta.INDEX_ENTRY_BYTES * index.size() + ObjectMeta.EPOCH_BYTES * epochs.size()
        + ObjectMeta.ABORT_BYTES * aborted.size());
    out.putInt(ObjectMeta.MAGIC).putLong(baseOffset).putLong(endOffset).putLong(size).putInt(chunkBytes).putInt(chunks)
        .putInt(index.size()).putInt(epochs.size()).putInt(aborted.size());
    checksums.forEach(out::putInt);
    if (checksums.size() < chunks) {
      out.putInt((int) chunk.getValue());
    }
    index.forEach(entry -> out.putLong(entry.offset()).putLong(entry.position()).putLong(entry.maxTimestampBefore()));
    epochs.forEach(entry -> out.putInt(entry.epoch()).putLong(entry.startOffset()));
    aborted.forEach(one -> out.putLong(one.producerId()).putLong(one.firstOffset()).putLong(one.lastOffset())
        .putLong(one.lastStableOffset()));
    out.putInt(ObjectMeta.crc(out.slice(0, out.position())));
    return new Built(object, ObjectMeta.decode(out.array(), object));
  }
}
