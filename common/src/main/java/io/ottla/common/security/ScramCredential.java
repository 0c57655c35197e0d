package io.ottla.common.security;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.math.BigInteger;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.Comparator;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The values that a SCRAM server stores for one secret and one mechanism (RFC 5802, section 3). They are sufficient to
 * verify a client, but not to authenticate as one. All binary values are in Base64.
 *
 * @param user the user that the credential authenticates
 * @param keyId the API key whose secret the credential is derived from, or null if it is derived from a password
 */
public record ScramCredential(String user, @Nullable String keyId, ScramMechanism mechanism, String salt,
    int iterations, String storedKey, String serverKey) {
  /** The lowest iteration count, which is also the default. The range is the same as in Kafka. */
  public static final int MIN_ITERATIONS = 4_096;
  public static final int MAX_ITERATIONS = 16_384;
  public static final int MAX_SALT_BYTES = 128;
  /** The number of random bytes that {@link #saltOf} needs. */
  public static final int SALT_ENTROPY_BYTES = 32;
  private static final int SALT_BITS = 130;

  public ScramCredential {
    Objects.requireNonNull(user, "user");
    Objects.requireNonNull(mechanism, "mechanism");
    Objects.requireNonNull(salt, "salt");
    Objects.requireNonNull(storedKey, "storedKey");
    Objects.requireNonNull(serverKey, "serverKey");
  }

  /** Identifies a credential. A user and each of the user's API keys have at most one credential per mechanism. */
  public record Id(String user, @Nullable String keyId, ScramMechanism mechanism) implements Comparable<Id> {
    private static final Comparator<Id> ORDER = Comparator.comparing(Id::user)
        .thenComparing(Id::keyId, Comparator.nullsFirst(Comparator.naturalOrder())).thenComparing(Id::mechanism);

    @Override
    public int compareTo(Id other) {
      return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
      return mechanism.saslName() + " of " + (keyId == null ? "" : "key " + keyId + " of ") + "user " + user;
    }
  }

  /** Derives a credential from a salted password, which the caller must discard afterwards. */
  public static ScramCredential of(Id id, byte[] salt, int iterations, byte[] saltedPassword) {
    ScramMechanism mechanism = id.mechanism();
    Base64.Encoder base64 = Base64.getEncoder();
    byte[] clientKey = mechanism.hmac(saltedPassword, "Client Key".getBytes(US_ASCII));
    return new ScramCredential(id.user(), id.keyId(), mechanism, base64.encodeToString(salt), iterations,
        base64.encodeToString(mechanism.hash(clientKey)),
        base64.encodeToString(mechanism.hmac(saltedPassword, "Server Key".getBytes(US_ASCII))));
  }

  /**
   * Converts random bytes into a salt of the form that Kafka's admin client generates. The form of a salt then does not
   * reveal how a credential was created, or whether it exists.
   */
  public static byte[] saltOf(byte[] random) {
    return new BigInteger(1, random).shiftRight(random.length * Byte.SIZE - SALT_BITS).toString(Character.MAX_RADIX)
        .getBytes(US_ASCII);
  }

  public Id id() {
    return new Id(user, keyId, mechanism);
  }

  /** Returns why this credential must not be stored. The text contains neither the salt nor a key. */
  public Optional<String> problem() {
    if (iterations < MIN_ITERATIONS || iterations > MAX_ITERATIONS) {
      return Optional.of("A SCRAM credential must have " + MIN_ITERATIONS + " to " + MAX_ITERATIONS
          + " iterations, not " + iterations + ".");
    }
    int saltBytes = decodedLength(salt);
    if (saltBytes < 1 || saltBytes > MAX_SALT_BYTES) {
      return Optional.of("The salt of a SCRAM credential must have 1 to " + MAX_SALT_BYTES + " bytes.");
    }
    if (decodedLength(storedKey) != mechanism.keyBytes() || decodedLength(serverKey) != mechanism.keyBytes()) {
      return Optional.of("The keys of a " + mechanism.saslName() + " credential must have " + mechanism.keyBytes()
          + " bytes.");
    }
    return Optional.empty();
  }

  private static int decodedLength(String base64) {
    try {
      return Base64.getDecoder().decode(base64).length;
    } catch (IllegalArgumentException e) {
      return -1;
    }
  }

  /** Returns whether the client's proof for this exchange is correct. The comparison takes constant time. */
  public boolean verifies(byte[] authMessage, byte[] proof) {
    byte[] stored = Base64.getDecoder().decode(storedKey);
    byte[] clientKey = mechanism.hmac(stored, authMessage);
    if (proof.length != clientKey.length) {
      return false;
    }
    for (int at = 0; at < clientKey.length; at++) {
      clientKey[at] ^= proof[at];
    }
    return MessageDigest.isEqual(mechanism.hash(clientKey), stored);
  }

  /** Returns the signature that proves to the client that the server has this credential. */
  public byte[] serverSignature(byte[] authMessage) {
    return mechanism.hmac(Base64.getDecoder().decode(serverKey), authMessage);
  }

  /** Omits the salt and the keys, because this text is written to logs. */
  @Override
  public String toString() {
    return id() + " with " + iterations + " iterations";
  }
}
