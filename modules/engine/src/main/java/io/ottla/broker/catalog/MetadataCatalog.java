package io.ottla.broker.catalog;

import io.ottla.common.metadata.EntryId;
import io.ottla.common.metadata.MetadataImage;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The broker's metadata cache, which holds the latest published image. Only the {@link MetadataFollower} thread
 * publishes images. Any thread may read the image or wait for a newer one.
 */
public final class MetadataCatalog {
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition advanced = lock.newCondition();
  private volatile MetadataImage image = MetadataImage.EMPTY;
  private volatile MetadataImage replayed = MetadataImage.EMPTY;
  private volatile EntryId lastEntry = EntryId.NONE;
  /** Needs no lock, because waiting requests must not delay the heartbeat thread. */
  private final AtomicLong commitIndex = new AtomicLong();
  private volatile boolean closed;

  /** Returns the latest image that all listeners have processed. It is empty until the broker may act on an image. */
  public MetadataImage image() {
    return image;
  }

  /** Returns the latest image, even if it is withheld from the broker. It shows only how far the replay has come. */
  public MetadataImage replayed() {
    return replayed;
  }

  /** Returns the last entry that has been replayed or is being replayed. */
  public EntryId lastEntry() {
    return lastEntry;
  }

  /** Returns the checksum of an image's last entry, or null if it is unknown. */
  public @Nullable Integer checksumOf(MetadataImage published) {
    EntryId last = lastEntry;
    return last.index() == published.index() ? last.checksum() : null;
  }

  /** Returns the highest metadata commit index known to this broker. */
  public long commitIndex() {
    return commitIndex.get();
  }

  /** Waits until the image includes the given metadata log index. Returns false on timeout or shutdown. */
  public boolean await(long index, Duration timeout) throws InterruptedException {
    if (image.index() >= index) {
      return true;
    }
    long left = timeout.toNanos();
    lock.lockInterruptibly();
    try {
      while (image.index() < index && !closed && left > 0) {
        left = advanced.awaitNanos(left);
      }
      return image.index() >= index;
    } finally {
      lock.unlock();
    }
  }

  public boolean isClosed() {
    return closed;
  }

  void publish(MetadataImage next) {
    lock.lock();
    try {
      image = next;
      replayed = next;
      updateCommitIndex(next.index());
      advanced.signalAll();
    } finally {
      lock.unlock();
    }
  }

  void replaying(EntryId entry) {
    lastEntry = entry;
  }

  void withhold(MetadataImage next) {
    replayed = next;
  }

  /** Records a commit index that a controller has reported. */
  public void updateCommitIndex(long index) {
    commitIndex.accumulateAndGet(index, Math::max);
  }

  void close() {
    lock.lock();
    try {
      closed = true;
      advanced.signalAll();
    } finally {
      lock.unlock();
    }
  }
}
