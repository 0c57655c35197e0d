package io.ottla.broker.remote.store;

import io.ottla.broker.log.LogReader;
import io.ottla.broker.log.LogSlice;
import io.ottla.broker.log.PartitionLog;
import io.ottla.broker.log.SliceGoneException;
import io.ottla.broker.remote.bucket.Bucket;
import io.ottla.broker.remote.bucket.BucketException.Reason;
import io.ottla.broker.remote.bucket.BucketException;
import io.ottla.broker.remote.bucket.Content;
import io.ottla.broker.remote.bucket.RateLimit;
import io.ottla.broker.remote.format.ObjectMeta;
import io.ottla.broker.remote.format.ObjectMetaBuilder.Built;
import io.ottla.broker.remote.format.ObjectMetaBuilder;
import io.ottla.broker.remote.format.RemoteObject;
import io.ottla.common.record.AbortedTransaction;
import io.ottla.common.record.BatchFormat;
import io.ottla.common.record.BatchValidator;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Uploads a range of a local log as a {@code .log} and a {@code .meta} object. It reads the batches once, a slice at a
 * time, verifies their checksums, and builds the indexes from the same bytes. Thread-safe.
 */
public final class ObjectUploader {
  /** Below half of the smallest G1 region, so that a slice is not a humongous allocation. */
  private static final int SLICE_BYTES = 448 * 1024;
  /** An object ends early at this number of aborted transactions, which bounds the size of its {@code .meta}. */
  private static final int MAX_ABORTED = 50_000;
  /** A batch starts with its base offset and its length. */
  private static final int LENGTH_PREFIX_BYTES = Long.BYTES + Integer.BYTES;

  private final Bucket bucket;
  private final RateLimit limit;
  private final int chunkBytes;
  private final RemoteProducers producers;

  public ObjectUploader(Bucket bucket, RateLimit limit) {
    this(bucket, limit, ObjectMetaBuilder.DEFAULT_CHUNK_BYTES);
  }

  public ObjectUploader(Bucket bucket, RateLimit limit, int chunkBytes) {
    this.bucket = bucket;
    this.limit = limit;
    this.chunkBytes = chunkBytes;
    this.producers = new RemoteProducers(bucket, limit, RemoteProducers.MAX_BYTES);
  }

  public RemoteProducers producers() {
    return producers;
  }

  /**
   * Uploads the batches from the one that contains {@code from}, as far as they end at or before {@code upTo} and fit
   * into {@code maxBytes}. The first batch is uploaded even if it is larger. The failure rules of the log apply.
   *
   * @param key a new key from {@link io.ottla.broker.remote.format.ObjectKeys#log}
   * @param upTo at most the last stable offset, so that the outcome of every transaction in the range is known
   * @return the object, or null if no batch ends in the range
   * @throws SliceGoneException if the batches were deleted, truncated or compacted meanwhile
   */
  public @Nullable Built upload(PartitionLog log, long from, long upTo, long maxBytes, String key) {
    List<LogSlice> slices = new ArrayList<>();
    Set<AbortedTransaction> aborted = new HashSet<>();
    long size = 0;
    for (long next = from; next < upTo && size < maxBytes && aborted.size() < MAX_ABORTED;) {
      LogSlice slice = log.reader().read(next, (int) Math.min(SLICE_BYTES, maxBytes - size), upTo);
      if (slice.isEmpty() || (size > 0 && size + slice.sizeInBytes() > maxBytes)) {
        break;
      }
      aborted.addAll(log.reader().abortedTransactions(next, slice.nextOffset()));
      slices.add(slice);
      size += slice.sizeInBytes();
      next = slice.nextOffset();
    }
    if (slices.isEmpty()) {
      return null;
    }
    Batches batches = new Batches(log.reader(), slices, size, from);
    bucket.put(key, limit.limit(batches));
    Built built = batches.builder.build(key,
        aborted.stream().sorted(Comparator.comparingLong(AbortedTransaction::lastOffset)).toList());
    if (built.object().size() != size || built.object().endOffset() != slices.getLast().nextOffset()) {
      throw new SliceGoneException("the log changed during the upload of " + key);
    }
    bucket.put(built.object().metaKey(), Content.of(built.meta().encode()));
    return built;
  }

  /**
   * Stores the batches of an object from the one that contains {@code from}, as far as they end at or before
   * {@code upTo}, as a new object. Returns null if there is no such batch.
   */
  public @Nullable Built copyPrefix(RemoteObject source, ObjectMeta meta, long from, long upTo, String key) {
    ObjectMetaBuilder builder = new ObjectMetaBuilder(from, chunkBytes);
    long skipped = 0;
    try (InputStream in = bucket.get(source.key(), 0, source.size())) {
      while (skipped + builder.size() < source.size()) {
        ByteBuffer batch = readBatch(in, source);
        if (BatchFormat.lastOffset(batch, 0) >= upTo) {
          break;
        } else if (BatchFormat.lastOffset(batch, 0) < from) {
          skipped += batch.remaining();
        } else {
          builder.add(batch);
        }
      }
    } catch (IOException e) {
      throw new BucketException(Reason.UNAVAILABLE, "Cannot read " + source.key() + ": " + e.getMessage(), e);
    }
    if (builder.size() == 0) {
      return null;
    }
    Built built = builder.build(key, meta.aborted(from, builder.endOffset()));
    long position = skipped;
    bucket.put(key, limit.limit(new Content() {
      @Override
      public long length() {
        return built.object().size();
      }

      @Override
      public InputStream open() {
        return bucket.get(source.key(), position, length());
      }
    }));
    bucket.put(built.object().metaKey(), Content.of(built.meta().encode()));
    return built;
  }

  private static ByteBuffer readBatch(InputStream in, RemoteObject source) throws IOException {
    byte[] prefix = in.readNBytes(LENGTH_PREFIX_BYTES);
    int size = prefix.length < LENGTH_PREFIX_BYTES ? 0 : BatchFormat.sizeInBytes(ByteBuffer.wrap(prefix), 0);
    if (size > prefix.length && size <= source.size()) {
      byte[] rest = in.readNBytes(size - prefix.length);
      ByteBuffer batch = ByteBuffer.allocate(prefix.length + rest.length).put(prefix).put(rest).flip();
      if (BatchValidator.problem(batch, 0, batch.limit()) == null) {
        return batch;
      }
    }
    throw new BucketException(Reason.CORRUPT, "The object " + source.key() + " has a corrupt batch.");
  }

  /** The content of a {@code .log} object. The builder describes the stream that was opened last. */
  private final class Batches implements Content {
    private final LogReader reader;
    private final List<LogSlice> slices;
    private final long length;
    private final long from;
    private ObjectMetaBuilder builder;

    Batches(LogReader reader, List<LogSlice> slices, long length, long from) {
      this.reader = reader;
      this.slices = slices;
      this.length = length;
      this.from = from;
      this.builder = new ObjectMetaBuilder(from, chunkBytes);
    }

    @Override
    public long length() {
      return length;
    }

    @Override
    public InputStream open() {
      builder = new ObjectMetaBuilder(from, chunkBytes);
      Iterator<LogSlice> remaining = slices.iterator();
      return new InputStream() {
        private ByteBuffer current = ByteBuffer.allocate(0);

        @Override
        public int read() {
          return fill() ? Byte.toUnsignedInt(current.get()) : -1;
        }

        @Override
        public int read(byte[] target, int offset, int wanted) {
          if (wanted > 0 && !fill()) {
            return -1;
          }
          int count = Math.min(wanted, current.remaining());
          current.get(target, offset, count);
          return count;
        }

        private boolean fill() {
          if (!current.hasRemaining() && remaining.hasNext()) {
            current = reader.verified(remaining.next());
            builder.add(current);
          }
          return current.hasRemaining();
        }
      };
    }
  }
}
