package io.ottla.broker.remote.store;

import io.ottla.broker.remote.bucket.Bucket;
import io.ottla.broker.remote.bucket.BucketException;
import io.ottla.broker.remote.bucket.Content;
import io.ottla.broker.remote.format.RemoteObject;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.SequenceInputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/**
 * The framing of a {@code .producers} object: a header with the end offset, the pages of the producers, and the pages
 * of the keys and sessions. Each page follows its length and its CRC32C, and an empty page ends each of the two lists.
 */
final class ProducerSnapshotFormat {
  /** "OTP" and the version. */
  private static final int MAGIC = 0x4F545001;
  private static final int MAX_PAGE_BYTES = 1 << 20;

  private ProducerSnapshotFormat() {
  }

  /** The pages must be heap buffers, and are not copied. */
  static Content encode(long endOffset, List<ByteBuffer> producers, List<ByteBuffer> sessions) {
    List<ByteBuffer> parts = new ArrayList<>();
    parts.add(ByteBuffer.allocate(Integer.BYTES + Long.BYTES).putInt(MAGIC).putLong(endOffset).flip());
    for (List<ByteBuffer> pages : List.of(producers, sessions)) {
      pages.forEach(page -> parts.addAll(List.of(prefixOf(page), page)));
      parts.add(prefixOf(ByteBuffer.allocate(0)));
    }
    return Content.of(parts.stream().mapToLong(ByteBuffer::remaining).sum(),
        () -> new SequenceInputStream(Collections.enumeration(parts.stream()
            .map(part -> new ByteArrayInputStream(part.array(), part.arrayOffset() + part.position(), part.remaining()))
            .toList())));
  }

  private static ByteBuffer prefixOf(ByteBuffer page) {
    return ByteBuffer.allocate(2 * Integer.BYTES).putInt(page.remaining()).putInt(crc(page)).flip();
  }

  /**
   * Downloads the snapshot at the end of an object, and passes on each page after verifying it.
   *
   * @throws BucketException also for corrupt content
   */
  static void read(Bucket bucket, RemoteObject object, Consumer<ByteBuffer> producers, Consumer<ByteBuffer> sessions) {
    String key = object.producersKey();
    try (DataInputStream in = new DataInputStream(bucket.get(key, 0, Bucket.TO_END))) {
      require(in.readInt() == MAGIC && in.readLong() == object.endOffset(), key, "the format or the offset is wrong");
      for (Consumer<ByteBuffer> pages : List.of(producers, sessions)) {
        for (ByteBuffer page = readPage(in, key); page.hasRemaining(); page = readPage(in, key)) {
          pages.accept(page);
        }
      }
    } catch (EOFException e) {
      throw corrupt(key, "it is truncated");
    } catch (IOException e) {
      throw BucketException.brokenDownload(key, e);
    }
  }

  private static ByteBuffer readPage(DataInputStream in, String key) throws IOException {
    int length = in.readInt();
    int crc = in.readInt();
    require(length >= 0 && length <= MAX_PAGE_BYTES, key, "a page has an invalid size");
    ByteBuffer page = ByteBuffer.allocate(length);
    in.readFully(page.array());
    require(crc == crc(page), key, "a checksum does not match");
    return page;
  }

  private static int crc(ByteBuffer page) {
    CRC32C crc = new CRC32C();
    crc.update(page.duplicate());
    return (int) crc.getValue();
  }

  private static void require(boolean valid, String key, String problem) {
    if (!valid) {
      throw corrupt(key, problem);
    }
  }

  static BucketException corrupt(String key, String problem) {
    return new BucketException(BucketException.Reason.CORRUPT, "The object " + key + " is corrupt: " + problem + ".");
  }
}
