package io.ottla.broker.queue.webhook;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ottla.common.random.RandomSource;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.List;
import java.util.StringJoiner;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** The symmetric signatures of Standard Webhooks 1.0, and their secrets. */
public final class WebhookSignature {
  private static final String PREFIX = "whsec_";
  private static final String ALGORITHM = "HmacSHA256";
  private static final int MIN_BYTES = 24;
  private static final int MAX_BYTES = 64;
  private static final int NEW_BYTES = 32;

  private WebhookSignature() {
  }

  public static String newSecret(RandomSource random) {
    ByteBuffer bytes = ByteBuffer.allocate(NEW_BYTES);
    while (bytes.hasRemaining()) {
      bytes.putLong(random.nextLong());
    }
    return PREFIX + Base64.getEncoder().encodeToString(bytes.array());
  }

  public static boolean isSecret(String text) {
    try {
      int bytes = text.startsWith(PREFIX) ? key(text).length : 0;
      return bytes >= MIN_BYTES && bytes <= MAX_BYTES;
    } catch (IllegalArgumentException e) {
      return false;
    }
  }

  private static byte[] key(String secret) {
    return Base64.getDecoder().decode(secret.substring(PREFIX.length()));
  }

  /** Returns the value of the header {@code webhook-signature}, with one signature for each secret. */
  public static String of(List<String> secrets, String id, long timestampSeconds, byte[] body) {
    StringJoiner signatures = new StringJoiner(" ");
    for (String secret : secrets) {
      try {
        Mac mac = Mac.getInstance(ALGORITHM);
        mac.init(new SecretKeySpec(key(secret), ALGORITHM));
        mac.update((id + "." + timestampSeconds + ".").getBytes(UTF_8));
        signatures.add("v1," + Base64.getEncoder().encodeToString(mac.doFinal(body)));
      } catch (GeneralSecurityException e) {
        throw new IllegalStateException("every Java runtime has " + ALGORITHM, e);
      }
    }
    return signatures.toString();
  }
}
