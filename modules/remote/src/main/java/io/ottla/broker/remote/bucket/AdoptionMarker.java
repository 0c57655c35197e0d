package io.ottla.broker.remote.bucket;

import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** The object with which a restored cluster fences its source. Its content is the restored cluster's id. */
public final class AdoptionMarker {
  private static final int MAX_BYTES = 1_024;

  private AdoptionMarker() {
  }

  public static String key(String clusterId) {
    return clusterId + "/checkpoints/adopted-by";
  }

  public static void write(Bucket bucket, String clusterId, String adopter) {
    bucket.put(key(clusterId), Content.of(adopter.getBytes(StandardCharsets.UTF_8)));
  }

  /** Returns the id of the cluster that has adopted a cluster's objects, or null if none has. */
  public static @Nullable String adopterOf(Bucket bucket, String clusterId) {
    try {
      return new String(bucket.read(key(clusterId), MAX_BYTES), StandardCharsets.UTF_8);
    } catch (BucketException e) {
      if (e.reason() == BucketException.Reason.MISSING
          || (e.reason() == BucketException.Reason.DENIED && isUnlisted(bucket, clusterId))) {
        return null;
      }
      // A caller must not mistake a corrupt marker for the loss of the object that it is working on.
      throw new BucketException(
          e.reason() == BucketException.Reason.CORRUPT ? BucketException.Reason.UNAVAILABLE : e.reason(),
          e.getMessage(), e);
    }
  }

  /**
   * A server can deny the read of a missing key, for example if the policy limits listings to a prefix. The listing
   * then decides, provided that the newest checkpoint is readable, because no record may move to an unreadable bucket.
   */
  private static boolean isUnlisted(Bucket bucket, String clusterId) {
    String newest = null;
    try {
      for (Bucket.Entry entry : bucket.entries(clusterId + "/checkpoints/", false)) {
        if (entry.key().equals(key(clusterId))) {
          return false;
        }
        newest = entry.size() > 0 ? entry.key() : newest;
      }
      if (newest != null) {
        bucket.read(newest, 0, 1);
      }
      return true;
    } catch (BucketException e) {
      return false; // the caller reports the denied read
    }
  }

  /** Throws {@link BucketException} if another cluster has adopted the objects of this broker's cluster. */
  public static void requireAbsent(Bucket bucket, String clusterId) {
    String adopter = adopterOf(bucket, clusterId);
    if (adopter != null) {
      throw new BucketException(BucketException.Reason.DENIED, "Cluster " + adopter + " has adopted this cluster's "
          + "objects, so this cluster uploads and deletes nothing. Move the applications to that cluster. If the "
          + "adoption was a mistake, stop that cluster permanently, and delete " + key(clusterId) + " in the bucket.");
    }
  }
}
