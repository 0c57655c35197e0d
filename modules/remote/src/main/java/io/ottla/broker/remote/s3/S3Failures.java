package io.ottla.broker.remote.s3;

import io.ottla.broker.remote.bucket.BucketException;
import io.ottla.broker.remote.bucket.BucketException.Reason;
import software.amazon.awssdk.awscore.exception.AwsServiceException;

/** Translates the SDK's exceptions into reasons and messages for operators. */
record S3Failures(String url) {
  private static final int MAX_CODE_LENGTH = 64;

  BucketException translate(String verb, String key, Throwable failure) {
    String action = "Cannot " + verb + " " + url + "/" + key + ": ";
    Throwable cause = failure;
    while (cause.getCause() != null && !(cause instanceof AwsServiceException || cause instanceof BucketException)) {
      cause = cause.getCause();
    }
    return switch (cause) {
      case BucketException own -> new BucketException(own.reason(), action + own.getMessage(), own);
      case AwsServiceException response -> translate(action, key, response);
      default -> new BucketException(Reason.UNAVAILABLE, action + "the bucket is unavailable (" + cause + ").", cause);
    };
  }

  /** The result omits the server's own message, which can quote the access key or the session token. */
  private static BucketException translate(String action, String key, AwsServiceException response) {
    int status = response.statusCode();
    String given = response.awsErrorDetails() == null ? null : response.awsErrorDetails().errorCode();
    String code = given != null && given.matches("[\\w.]{1," + MAX_CODE_LENGTH + "}") ? given : "";
    String detail = (" (HTTP " + status + " " + code).stripTrailing() + ")";
    return switch (code) {
      // A 404 without this code may come from a proxy, and does not show that the object is gone.
      case "NoSuchKey" -> BucketException.missing(key);
      case "NoSuchBucket" -> new BucketException(Reason.NO_BUCKET,
          action + "the bucket does not exist" + detail + ". Create it, or correct remote.storage.url.");
      case "PermanentRedirect", "AuthorizationHeaderMalformed" -> new BucketException(Reason.NO_BUCKET, action
          + "the bucket is not in this region" + detail + ". Check remote.storage.s3.region and the endpoint.");
      case "RequestTimeTooSkewed" -> new BucketException(Reason.DENIED,
          action + "this broker's clock differs too much from the server's" + detail + ".");
      case "InvalidAccessKeyId", "SignatureDoesNotMatch", "ExpiredToken", "InvalidToken" ->
          new BucketException(Reason.DENIED, action + "the server rejected the credentials" + detail + ".");
      default -> switch (status) {
        case 401, 403 -> new BucketException(Reason.DENIED,
            action + "access is denied" + detail + ". Check the credentials and their permissions.");
        case 416 -> new BucketException(Reason.CORRUPT, action + "the object is shorter than expected" + detail + ".");
        default -> new BucketException(Reason.UNAVAILABLE, action + "the request failed" + detail + ".");
      };
    };
  }
}
