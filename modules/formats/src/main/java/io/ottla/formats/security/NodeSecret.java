package io.ottla.formats.security;

import java.nio.charset.StandardCharsets;
import java.util.List;
import javax.crypto.spec.SecretKeySpec;

/** A secret that nodes share. It is never printed. */
public record NodeSecret(SecretKeySpec key) {
  private static final int MIN_CHARACTERS = 32;
  private static final int FINGERPRINT_CHARACTERS = 8;
  /** The current secret, and a second one during a rotation. */
  private static final int MAX_SECRETS = 2;
  private static final String BYTE_ORDER_MARK = "\uFEFF";

  /**
   * Parses and validates the content of a secret file, which has one secret on each line.
   *
   * @throws IllegalArgumentException if a node must not use these secrets
   */
  public static List<NodeSecret> parse(String file) {
    List<String> lines = lines(file);
    if (lines.isEmpty() || lines.size() > MAX_SECRETS) {
      throw new IllegalArgumentException("has " + lines.size() + " secrets; expected one, or two during a rotation, "
          + "each on a separate line");
    }
    if (lines.stream().anyMatch(line -> line.length() < MIN_CHARACTERS)) {
      throw new IllegalArgumentException(
          "has a secret of less than " + MIN_CHARACTERS + " characters; generate one with `openssl rand -base64 32`");
    }
    return parseUnvalidated(file);
  }

  /** Parses the content of a secret file for a client, which leaves it to the node to reject a secret. */
  public static List<NodeSecret> parseUnvalidated(String file) {
    return lines(file).stream().map(line -> line.getBytes(StandardCharsets.UTF_8))
        .map(bytes -> new NodeSecret(new SecretKeySpec(bytes, Hmac.ALGORITHM))).toList();
  }

  private static List<String> lines(String file) {
    return file.replace(BYTE_ORDER_MARK, "").lines().map(String::strip).filter(line -> !line.isEmpty()).toList();
  }

  /** A short hash that lets operators check whether two nodes have the same secret. */
  public String fingerprint() {
    return Hmac.of(key, "fingerprint").substring(0, FINGERPRINT_CHARACTERS);
  }

  @Override
  public String toString() {
    return "***";
  }
}
