package io.ottla.formats.security;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.KDF;
import javax.crypto.SecretKey;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.HKDFParameterSpec;

/**
 * Authenticated encryption with AES-256-GCM. The result is the Base64 text of a random salt, the ciphertext and its
 * tag. HKDF derives each message's key from the secret and the salt, so no key is used twice.
 */
public final class SecretBox {
  private static final int SALT_BYTES = 32;
  private static final int KEY_BYTES = 32;
  private static final int NONCE_BYTES = 12;
  private static final int TAG_BYTES = 16;

  private SecretBox() {
  }

  /** @param context is not encrypted or stored, but decryption needs the same value */
  public static String encrypt(NodeSecret secret, String context, byte[] plaintext, SecureRandom random) {
    byte[] salt = new byte[SALT_BYTES];
    random.nextBytes(salt);
    try {
      byte[] ciphertext = cipher(Cipher.ENCRYPT_MODE, secret, salt, context).doFinal(plaintext);
      return Base64.getEncoder()
          .encodeToString(ByteBuffer.allocate(SALT_BYTES + ciphertext.length).put(salt).put(ciphertext).array());
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Returns the plaintext, or nothing if none of the secrets has encrypted exactly this text in this context. */
  public static Optional<byte[]> decrypt(List<NodeSecret> secrets, String context, String text) {
    byte[] bytes;
    try {
      bytes = Base64.getDecoder().decode(text);
    } catch (IllegalArgumentException notBase64) {
      return Optional.empty();
    }
    return bytes.length < SALT_BYTES + TAG_BYTES ? Optional.empty()
        : secrets.stream().flatMap(secret -> decrypt(secret, context, bytes).stream()).findFirst();
  }

  private static Optional<byte[]> decrypt(NodeSecret secret, String context, byte[] bytes) {
    try {
      return Optional.of(cipher(Cipher.DECRYPT_MODE, secret, Arrays.copyOf(bytes, SALT_BYTES), context)
          .doFinal(bytes, SALT_BYTES, bytes.length - SALT_BYTES));
    } catch (AEADBadTagException otherSecret) {
      return Optional.empty();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  private static Cipher cipher(int mode, NodeSecret secret, byte[] salt, String context)
      throws GeneralSecurityException {
    SecretKey key = KDF.getInstance("HKDF-SHA256").deriveKey("AES", HKDFParameterSpec.ofExtract().addIKM(secret.key())
        .addSalt(salt).thenExpand("ottla secret box".getBytes(StandardCharsets.UTF_8), KEY_BYTES));
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
    cipher.init(mode, key, new GCMParameterSpec(TAG_BYTES * Byte.SIZE, salt, 0, NONCE_BYTES));
    cipher.updateAAD(context.getBytes(StandardCharsets.UTF_8));
    return cipher;
  }
}
