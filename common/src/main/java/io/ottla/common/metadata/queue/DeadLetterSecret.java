package io.ottla.common.metadata.queue;

/**
 * The Ed25519 key pair with which a queue signs its dead letters. It is part of the metadata, because clients can read
 * the queue state topic. Each key has 64 hexadecimal digits, in the encoding of RFC 8032.
 *
 * @param secret the private key, which must never leave the cluster. A metadata dump hides fields with this name.
 * @param addedLater whether the queue existed before its keys, and may therefore have written unsigned dead letters
 */
public record DeadLetterSecret(String secret, String publicKey, boolean addedLater) {
  /** Omits the secret, because this text may be logged. */
  @Override
  public String toString() {
    return "DeadLetterSecret";
  }
}
