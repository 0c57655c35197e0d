package io.ottla.common.credential;

import java.nio.charset.StandardCharsets;
import java.util.List;
import javax.crypto.spec.SecretKeySpec;

/** A secret that nodes share. Never shown. */
public record NodeSecret(SecretKeySpec key) {
  private static final int MIN_CHARACTERS = 32;
  private static final int FINGERPRINT_CHARACTERS = 8;
  /** The one that is in force, and during a rotation another one. */
  private static final int MAX_SECRETS = 2;
  private static final String BYTE_ORDER_MARK = "\uFEFF";

  /**
   * The secrets in a file, one on each line.
   *
   * @throws IllegalArgumentException saying what is wrong with them
   */
  public static List<NodeSecret> parse(String file) {
    List<String> lines = file.replace(BYTE_ORDER_MARK, "").lines().map(String::strip).filter(line -> !line.isEmpty())
        .toList();
    if (lines.isEmpty() || lines.size() > MAX_SECRETS) {
      throw new IllegalArgumentException(
          "has " + lines.size() + " secrets; one belongs there, or during a rotation two,"
              + " each on a line of its own");
    }
    if (lines.stream().anyMatch(line -> line.length() < MIN_CHARACTERS)) {
      throw new IllegalArgumentException(
          "has a secret of less than " + MIN_CHARACTERS + " characters; `openssl rand -base64 32` makes a good one");
    }
    if (lines.size() == 1 && file.startsWith(BYTE_ORDER_MARK + lines.getFirst())) {
      // Older nodes treat the mark as part of the secret, and must be accepted during a rolling upgrade.
      lines = List.of(lines.getFirst(), BYTE_ORDER_MARK + lines.getFirst());
    }
    return lines.stream().map(line -> line.getBytes(StandardCharsets.UTF_8))
        .map(bytes -> new NodeSecret(new SecretKeySpec(bytes, Seal.ALGORITHM))).toList();
  }

  /** By which people can tell whether two nodes have the same secret. */
  public String fingerprint() {
    return Seal.of(key, "fingerprint").substring(0, FINGERPRINT_CHARACTERS);
  }

  @Override
  public String toString() {
    return "***";
  }
}
