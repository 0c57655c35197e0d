package io.ottla.common.metadata.queue;

import java.util.HexFormat;
import java.util.function.LongSupplier;

/**
 * The HMAC key with which a queue signs its dead letters. It is part of the metadata, because clients can read the
 * queue state topic. Requires metadata level 4.
 *
 * @param addedLater whether the queue existed before its secret, and may therefore have written unsigned dead letters
 */
public record DeadLetterSecret(String secret, boolean addedLater) {
  /** The length of a secret in hexadecimal digits. */
  public static final int LENGTH = 64;

  public static DeadLetterSecret create(LongSupplier random, boolean addedLater) {
    StringBuilder digits = new StringBuilder();
    while (digits.length() < LENGTH) {
      digits.append(HexFormat.of().toHexDigits(random.getAsLong()));
    }
    return new DeadLetterSecret(digits.toString(), addedLater);
  }

  /** Omits the secret, because this text may be logged. */
  @Override
  public String toString() {
    return "DeadLetterSecret";
  }
}
