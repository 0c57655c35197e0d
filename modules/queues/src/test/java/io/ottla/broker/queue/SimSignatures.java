package io.ottla.broker.queue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ottla.common.metadata.queue.DeadLetterSecret;
import io.ottla.common.random.RandomSource;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Replaces Ed25519 in simulations, which would spend most of their time in it. A signature is the digest and the name
 * of the key pair, so it is valid for exactly the same letters. The simulated forgers do not compute signatures.
 */
public final class SimSignatures implements SignatureScheme {
  @Override
  public DeadLetterSecret newKeys(RandomSource random, boolean addedLater) {
    String name = Long.toHexString(random.nextLong());
    return new DeadLetterSecret("private-" + name, "public-" + name, addedLater);
  }

  @Override
  public Signer signer(String privateKey) {
    return digest -> signature(digest, privateKey.replace("private-", "pair-"));
  }

  @Override
  public Verifier verifier(String publicKey) {
    return (digest, signature) -> Arrays.equals(signature, signature(digest, publicKey.replace("public-", "pair-")));
  }

  private static byte[] signature(byte[] digest, String pair) {
    byte[] name = pair.getBytes(UTF_8);
    return ByteBuffer.allocate(digest.length + name.length).put(digest).put(name).array();
  }
}
