package io.ottla.broker.remote.s3;

import io.ottla.broker.remote.bucket.Bucket;
import io.ottla.broker.remote.bucket.BucketException;
import io.ottla.broker.remote.bucket.BucketException.Reason;
import io.ottla.broker.remote.bucket.Content;
import io.ottla.common.config.BucketUrl;
import io.ottla.common.config.RemoteStorageSettings;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Comparator;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundles;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.NoSuchKeyException;

/** The objects below {@code remote.storage.url}. Creating it sends no request. */
public final class S3Bucket implements Bucket, AutoCloseable {
  /** Some servers and proxies resolve such segments, which would lead out of the prefix. */
  private static final Pattern RELATIVE_SEGMENT = Pattern.compile("(^|/)\\.{1,2}(/|$)|^/|\\\\");

  private final BucketUrl url;
  private final Timeouts timeouts;
  private final S3Requests requests;

  public S3Bucket(RemoteStorageSettings settings, SslBundles bundles) {
    this(settings, bundles, Timeouts.DEFAULT);
  }

  S3Bucket(RemoteStorageSettings settings, SslBundles bundles, Timeouts timeouts) {
    this.url = Objects.requireNonNull(settings.url());
    this.timeouts = timeouts;
    this.requests = new S3Requests(settings, bundles, timeouts);
  }

  @Override
  public void put(String key, Content content) {
    String fullKey = fullKey(key);
    try (InputStream in = content.open()) {
      new Upload(requests, url.bucket(), key, fullKey, in, content.length()).run();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public InputStream get(String key, long position, long length) {
    if (position < 0 || (length <= 0 && length != TO_END)) {
      throw new IllegalArgumentException("Invalid range: " + length + " bytes at " + position);
    }
    String fullKey = fullKey(key);
    String range = position == 0 && length == TO_END ? null
        : "bytes=" + position + "-" + (length == TO_END ? "" : String.valueOf(position + length - 1));
    ResponseInputStream<GetObjectResponse> body = requests.send("read", key, 0, (s3, limits) -> s3
        .getObject(get -> get.bucket(url.bucket()).key(fullKey).range(range).overrideConfiguration(limits)));
    Long size = body.response().contentLength();
    String sentRange = Objects.requireNonNullElse(body.response().contentRange(), "bytes 0-");
    if (size == null || !sentRange.startsWith("bytes " + position + "-")) {
      Download.discard(body);
      throw invalidResponse("the download of " + key);
    }
    return new Download(key, body, length == TO_END ? size : Math.min(size, length), timeouts);
  }

  @Override
  public Listing list(String prefix, boolean directories, @Nullable String after) {
    String fullPrefix = fullKey(prefix);
    ListObjectsV2Response page = requests.send("list", prefix, 0,
        (s3, limits) -> s3.listObjectsV2(list -> list.bucket(url.bucket()).prefix(fullPrefix)
            .delimiter(directories ? "/" : null).continuationToken(after).overrideConfiguration(limits)));
    // The SDK reads any XML as an empty listing, from which a caller would conclude that the objects are gone.
    if (page.isTruncated() == null || (page.isTruncated() && page.nextContinuationToken() == null)) {
      throw invalidResponse("the listing of " + prefix);
    }
    Stream<Entry> objects = page.contents().stream().filter(object -> !object.key().endsWith("/"))
        .map(object -> new Entry(relative(object.key()), object.size(), object.lastModified().toEpochMilli()));
    Stream<Entry> groups = page.commonPrefixes().stream().map(group -> new Entry(relative(group.prefix()), 0, 0));
    return new Listing(Stream.concat(objects, groups).sorted(Comparator.comparing(Entry::key)).toList(),
        page.isTruncated() ? page.nextContinuationToken() : null);
  }

  @Override
  public void delete(String key) {
    String fullKey = fullKey(key);
    requests.send("delete", key, 0, (s3, limits) -> {
      try {
        return s3.deleteObject(delete -> delete.bucket(url.bucket()).key(fullKey).overrideConfiguration(limits));
      } catch (NoSuchKeyException e) {
        return e; // Amazon reports success, but some other servers do not
      }
    });
  }

  private String fullKey(String key) {
    if (RELATIVE_SEGMENT.matcher(key).find()) {
      throw new BucketException(Reason.CORRUPT, "The key " + key + " does not name an object below " + url + ".");
    }
    return url.prefix() + key;
  }

  private String relative(String fullKey) {
    if (!fullKey.startsWith(url.prefix())) {
      throw invalidResponse("a listing");
    }
    return fullKey.substring(url.prefix().length());
  }

  private static BucketException invalidResponse(String request) {
    return new BucketException(Reason.UNAVAILABLE,
        "The server's response to " + request + " is not a valid S3 response. Check remote.storage.s3.endpoint.");
  }

  @Override
  public void close() {
    requests.close();
  }
}
