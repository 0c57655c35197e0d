package io.ottla.broker.remote.s3;

import io.ottla.broker.remote.bucket.Bucket;
import io.ottla.broker.remote.bucket.BucketException;
import io.ottla.broker.remote.bucket.BucketException.Reason;
import io.ottla.formats.security.Digests;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.model.CompletedPart;

/**
 * The upload of one object: a single PUT, or a multipart upload if the object is larger than a part. Each part is read
 * into memory first, so a retry does not read the log again, and the server can verify the part's MD5.
 */
final class Upload {
  /** S3 requires at least 5 MiB. Its 10,000 parts then hold far more than the largest segment. */
  static final int PART_BYTES = Bucket.PART_BYTES;
  private static final String VERB = "write";
  private static final String CONTENT_TYPE = "application/octet-stream";

  private final S3Requests requests;
  private final String bucket;
  private final String key;
  private final String fullKey;
  private final InputStream content;
  private final byte[] buffer;
  private long remaining;

  Upload(S3Requests requests, String bucket, String key, String fullKey, InputStream content, long length) {
    this.requests = requests;
    this.bucket = bucket;
    this.key = key;
    this.fullKey = fullKey;
    this.content = content;
    this.buffer = new byte[(int) Math.min(length, PART_BYTES)];
    this.remaining = length;
  }

  void run() throws IOException {
    if (remaining <= PART_BYTES) {
      sendWhole(readPart());
      return;
    }
    String id = startMultipart();
    try {
      sendParts(id);
    } catch (IOException | RuntimeException e) {
      abort(id, e);
      throw e;
    }
  }

  private void sendWhole(int size) {
    try {
      confirmed(requests.send(VERB, key, size, (s3, limits) -> s3.putObject(
          put -> put.bucket(bucket).key(fullKey).contentMD5(md5(size)).overrideConfiguration(limits), body(size))
          .eTag()));
    } catch (BucketException e) {
      // A server may reject a request by closing the connection before it has read the body, so that its response is
      // lost. A write without a body then fails with the real cause, such as wrong credentials.
      if (e.getCause() instanceof IOException broken && !(broken instanceof InterruptedIOException)) {
        abort(startMultipart(), e);
      }
      throw e;
    }
  }

  private String startMultipart() {
    return confirmed(requests.send(VERB, key, 0, (s3, limits) -> s3.createMultipartUpload(
        create -> create.bucket(bucket).key(fullKey).contentType(CONTENT_TYPE).overrideConfiguration(limits))
        .uploadId()));
  }

  private void sendParts(String id) throws IOException {
    List<CompletedPart> parts = new ArrayList<>();
    while (remaining > 0) {
      int size = readPart();
      int number = parts.size() + 1;
      String tag = requests.send(VERB, key, size, (s3, limits) -> s3.uploadPart(part -> part.bucket(bucket)
          .key(fullKey).uploadId(id).partNumber(number).contentMD5(md5(size)).overrideConfiguration(limits),
          body(size)).eTag());
      parts.add(CompletedPart.builder().partNumber(number).eTag(confirmed(tag)).build());
    }
    // The server may take as long to join the parts as to receive one.
    confirmed(requests.send(VERB, key, PART_BYTES, (s3, limits) -> s3.completeMultipartUpload(complete -> complete
        .bucket(bucket).key(fullKey).uploadId(id).multipartUpload(all -> all.parts(parts))
        .overrideConfiguration(limits)).eTag()));
  }

  /** Does not wait, because the bucket may hang. If the request fails, a lifecycle rule must remove the parts. */
  private void abort(String id, Exception failure) {
    try {
      var _ = requests.start(0, (s3, limits) -> s3.abortMultipartUpload(
          abort -> abort.bucket(bucket).key(fullKey).uploadId(id).overrideConfiguration(limits)));
    } catch (BucketException e) {
      failure.addSuppressed(e);
    }
  }

  /** Reads to the end of the stream with the last part, so that a content that validates itself can still fail. */
  private int readPart() throws IOException {
    int size = (int) Math.min(remaining, buffer.length);
    remaining -= size;
    if (content.readNBytes(buffer, 0, size) < size || (remaining == 0 && content.read() >= 0)) {
      throw new EOFException("The content of " + key + " does not have its declared length");
    }
    return size;
  }

  /** A server that is not S3 may respond with 200 and store nothing, after which the local records would be deleted. */
  private String confirmed(@Nullable String receipt) {
    if (receipt == null) {
      throw new BucketException(Reason.UNAVAILABLE,
          "The server did not confirm the upload of " + key + ". Check remote.storage.s3.endpoint.");
    }
    return receipt;
  }

  private RequestBody body(int size) {
    return RequestBody.fromContentProvider(() -> new YieldingBody(new ByteArrayInputStream(buffer, 0, size)), size,
        CONTENT_TYPE);
  }

  private String md5(int size) {
    MessageDigest digest = Digests.of("MD5");
    digest.update(buffer, 0, size);
    return Base64.getEncoder().encodeToString(digest.digest());
  }
}
