package io.ottla.broker.remote.bucket;

import io.ottla.broker.remote.bucket.BucketException.Reason;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An object store. Keys are relative to the prefix of {@code remote.storage.url}. Reads and listings see every
 * completed write and deletion. Thread-safe.
 *
 * <p>Every method blocks, has a timeout, retries transient failures a few times, and throws {@link BucketException}.
 * No method interrupts its caller, which may therefore use file channels.
 */
public interface Bucket {
  /** The length that reads to the end of an object. */
  long TO_END = -1;
  /** The most bytes of its content that a {@link #put} holds in memory. */
  int PART_BYTES = 8 << 20;

  /** An object, or a directory: then the key ends with a slash, and the size and the time are 0. */
  record Entry(String key, long size, long modifiedMs) {
    public boolean isDirectory() {
      return key.endsWith("/");
    }
  }

  /**
   * One page of a listing, in the order of the keys.
   *
   * @param next an opaque token for the next page, or null on the last page
   */
  record Listing(List<Entry> entries, @Nullable String next) {}

  /**
   * Stores an object atomically. After a {@link BucketException}, the object may exist, or appear at any later time.
   *
   * <p>The calling thread reads the content once, and the time for that does not count towards the timeout. If reading
   * fails, nothing is stored and the exception propagates, an {@link IOException} as an unchecked one.
   */
  void put(String key, Content content);

  /**
   * Opens a range of an object. The stream ends early only if the object does; if the transfer breaks or stalls, the
   * stream throws {@link BucketException}. A range that starts at or after the object's end is {@link Reason#CORRUPT},
   * except that an empty object can be read from 0 to its end.
   *
   * @param length a positive number of bytes, or {@link #TO_END}
   */
  InputStream get(String key, long position, long length);

  /**
   * Lists the keys that start with a prefix.
   *
   * @param directories whether the keys with a further slash after the prefix are combined into directories
   * @param after {@link Listing#next} of the previous page, or null for the first page
   */
  Listing list(String prefix, boolean directories, @Nullable String after);

  /** Deletes an object if it exists. */
  void delete(String key);

  /** Reads a whole object. An object with more than {@code maxBytes} is {@link Reason#CORRUPT}. */
  default byte[] read(String key, int maxBytes) {
    try (InputStream in = get(key, 0, TO_END)) {
      byte[] bytes = in.readNBytes(maxBytes);
      if (in.read() >= 0) {
        throw new BucketException(Reason.CORRUPT, "The object " + key + " has more than " + maxBytes + " bytes.");
      }
      return bytes;
    } catch (IOException e) {
      throw BucketException.brokenDownload(key, e);
    }
  }

  /** Reads a range. An object that ends before the end of the range is {@link Reason#CORRUPT}. */
  default byte[] read(String key, long position, int length) {
    try (InputStream in = get(key, position, length)) {
      byte[] bytes = new byte[length];
      if (in.readNBytes(bytes, 0, length) < length) {
        throw BucketException.tooShort(key, position + length);
      }
      return bytes;
    } catch (IOException e) {
      throw BucketException.brokenDownload(key, e);
    }
  }

  /** Iterates over a listing, and requests each page only when the iteration reaches it. */
  default Iterable<Entry> entries(String prefix, boolean directories) {
    return () -> Stream
        .iterate(list(prefix, directories, null), Objects::nonNull,
            page -> page.next() == null ? null : list(prefix, directories, page.next()))
        .flatMap(page -> page.entries().stream()).iterator();
  }
}
