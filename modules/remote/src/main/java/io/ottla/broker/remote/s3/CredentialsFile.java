package io.ottla.broker.remote.s3;

import io.ottla.broker.remote.bucket.BucketException;
import io.ottla.broker.remote.bucket.BucketException.Reason;
import io.ottla.common.config.SecretFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.regex.Pattern;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.profiles.Profile;
import software.amazon.awssdk.profiles.ProfileFile;

/**
 * Reads the keys from a file for each request, so that rotated keys take effect immediately. Unlike the SDK's provider,
 * it never runs a program or contacts a service that the file names.
 */
record CredentialsFile(Path file) implements AwsCredentialsProvider {
  /** Other characters would fail in an HTTP header, with a message that quotes the value. */
  private static final Pattern VALUE = Pattern.compile("\\p{Graph}+");
  private static final String SESSION_TOKEN = "aws_session_token";

  @Override
  public AwsCredentials resolveCredentials() {
    Map<String, String> section = defaultSection();
    String id = value(section, "aws_access_key_id");
    String secret = value(section, "aws_secret_access_key");
    return section.getOrDefault(SESSION_TOKEN, "").isEmpty() ? AwsBasicCredentials.create(id, secret)
        : AwsSessionCredentials.create(id, secret, value(section, SESSION_TOKEN));
  }

  private Map<String, String> defaultSection() {
    try {
      return ProfileFile.builder().content(SecretFiles.value(file)).type(ProfileFile.Type.CREDENTIALS).build()
          .profile("default").map(Profile::properties).orElse(Map.of());
    } catch (IOException e) {
      throw invalid("cannot be read: " + e);
    } catch (IllegalArgumentException | IllegalStateException e) {
      throw invalid("is not in AWS's format, which starts with the line [default]");
    }
  }

  private String value(Map<String, String> section, String name) {
    String value = section.getOrDefault(name, "");
    if (!VALUE.matcher(value).matches()) {
      throw invalid("has no valid " + name + " in the section [default]");
    }
    return value;
  }

  private static BucketException invalid(String problem) {
    return new BucketException(Reason.DENIED, "remote.storage.s3.credentials.file " + problem + ".");
  }
}
