package io.ottla.broker.queue;

import io.ottla.common.metadata.queue.DeadLetterSecret;
import io.ottla.common.random.RandomSource;

/** The public-key algorithm for dead letters. Brokers use {@link Ed25519}, and simulations use a faster substitute. */
public interface SignatureScheme {
  /** A parsed private key. Thread-safe. */
  interface Signer {
    byte[] sign(byte[] digest);
  }

  /** A parsed public key. Thread-safe. */
  interface Verifier {
    boolean verify(byte[] digest, byte[] signature);
  }

  DeadLetterSecret newKeys(RandomSource random, boolean addedLater);

  Signer signer(String privateKey);

  Verifier verifier(String publicKey);
}
