package io.ottla.common.config;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The location of a cluster's objects, {@code s3://BUCKET/PREFIX}. {@link #toString} is canonical.
 *
 * @param prefix the start of every key: empty, or path segments that each end with a slash
 */
public record BucketUrl(String bucket, String prefix) {
  /** S3 allows keys of 1,024 bytes, and the rest of a key takes up to about 250. */
  private static final int MAX_LENGTH = 512;
  private static final Pattern URL =
      Pattern.compile("s3://([a-z0-9][a-z0-9.-]{1,61}[a-z0-9])((?:/(?!\\.{1,2}(?:/|$))[\\w.=-]+)*)/?");

  /** Parses a URL, or throws {@link IllegalArgumentException}. */
  public static BucketUrl valueOf(String text) {
    Matcher url = URL.matcher(text);
    if (text.length() > MAX_LENGTH || !url.matches()) {
      throw new IllegalArgumentException("must be s3://BUCKET or s3://BUCKET/PREFIX, with at most " + MAX_LENGTH
          + " characters. A bucket's name has 3 to 63 lowercase letters, digits, dots and hyphens. A prefix has "
          + "letters, digits and the characters . _ - = between single slashes");
    }
    return new BucketUrl(url.group(1), url.group(2).isEmpty() ? "" : url.group(2).substring(1) + "/");
  }

  @Override
  public String toString() {
    return "s3://" + bucket + (prefix.isEmpty() ? "" : "/" + prefix.substring(0, prefix.length() - 1));
  }
}
