package io.ottla.broker.remote.store;

import io.ottla.broker.remote.bucket.Bucket;
import io.ottla.broker.remote.bucket.BucketException;
import io.ottla.broker.remote.format.RemoteObject;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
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

  static void writeHeader(Spool out, long endOffset) {
    out.add(ByteBuffer.allocate(Integer.BYTES + Long.BYTES).putInt(MAGIC).putLong(endOffset).flip());
  }

  static void writePage(Spool out, ByteBuffer page) {
    out.add(ByteBuffer.allocate(2 * Integer.BYTES).putInt(page.remaining()).putInt(crc(page)).flip());
    out.add(page);
  }

  static void endList(Spool out) {
    writePage(out, ByteBuffer.allocate(0));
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
