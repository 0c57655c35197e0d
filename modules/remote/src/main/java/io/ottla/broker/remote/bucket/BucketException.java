package io.ottla.broker.remote.bucket;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A failed request to the bucket. The message is for operators, and contains no credentials. */
public final class BucketException extends RuntimeException {
  private final Reason reason;

  public enum Reason {
    /** The bucket exists, and has no object with the key. */
    MISSING,
    /** The bucket does not exist. */
    NO_BUCKET,
    /** The credentials are unreadable or wrong, or do not permit the request. */
    DENIED,
    /** Any other failure, such as a timeout or an overloaded server. The outcome of a write is unknown. */
    UNAVAILABLE,
    /** The object exists, but does not have the expected size or content. */
    CORRUPT
  }

  public BucketException(Reason reason, String message) {
    this(reason, message, null);
  }

  public BucketException(Reason reason, String message, @Nullable Throwable cause) {
    super(message, cause);
    this.reason = reason;
  }

  public static BucketException missing(String key) {
    return new BucketException(Reason.MISSING, "The object " + key + " is not in the bucket.");
  }

  public static BucketException tooShort(String key, long expectedBytes) {
    return new BucketException(Reason.CORRUPT, "The object " + key + " has fewer than " + expectedBytes + " bytes.");
  }

  public static BucketException brokenDownload(String key, IOException cause) {
    return new BucketException(Reason.UNAVAILABLE, "The download of " + key + " failed: " + cause, cause);
  }

  public Reason reason() {
    return reason;
  }

  @Override
  public String getMessage() {
    return String.valueOf(super.getMessage());
  }
}
