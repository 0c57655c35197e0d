package io.ottla.broker.remote.store;

import io.ottla.broker.remote.bucket.Bucket;
import io.ottla.broker.remote.bucket.BucketException;
import io.ottla.broker.remote.bucket.Content;
import io.ottla.broker.remote.format.RemoteObject;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * The framing of a {@code .producers} object: a header with the end offset, the pages of the producers, and the pages
 * of the keys and sessions. Each page follows its length and its CRC32C, and an empty page ends each of the two lists.
 * Padding may follow.
 */
final class ProducerSnapshotFormat {
  /** "OTP" and the version. */
  private static final int MAGIC = 0x4F545001;
  private static final int PREFIX_BYTES = 2 * Integer.BYTES;
  private static final int MAX_PAGE_BYTES = 1 << 20;

  private ProducerSnapshotFormat() {
  }

  /** Returns the bytes that a page takes in the object. */
  static long sizeOf(ByteBuffer page) {
    return (long) PREFIX_BYTES + page.remaining();
  }

  /**
   * Returns content that takes each page of the producers only when it needs that page.
   *
   * @param producerBytes an upper bound of the {@linkplain #sizeOf size} of those pages
   */
  static Content encode(long endOffset, Stream<ByteBuffer> producers, long producerBytes, List<ByteBuffer> sessions) {
    ByteBuffer header = ByteBuffer.allocate(Integer.BYTES + Long.BYTES).putInt(MAGIC).putLong(endOffset).flip();
    long length = header.remaining() + producerBytes
        + sessions.stream().mapToLong(ProducerSnapshotFormat::sizeOf).sum() + 2 * PREFIX_BYTES;
    return new PaddedContent(
        Stream.concat(Stream.of(header), Stream.concat(framed(producers), framed(sessions.stream()))).iterator(),
        length);
  }

  private static Stream<ByteBuffer> framed(Stream<ByteBuffer> pages) {
    return Stream.concat(pages, Stream.of(ByteBuffer.allocate(0))).flatMap(
        page -> Stream.of(ByteBuffer.allocate(PREFIX_BYTES).putInt(page.remaining()).putInt(crc(page)).flip(), page));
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

  private static BucketException corrupt(String key, String problem) {
    return new BucketException(BucketException.Reason.CORRUPT, "The object " + key + " is corrupt: " + problem + ".");
  }
}
