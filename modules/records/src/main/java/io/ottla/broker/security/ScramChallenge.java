package io.ottla.broker.security;

import io.ottla.common.security.ApiKey;
import io.ottla.common.security.ScramCredential;
import io.ottla.common.security.ScramMechanism;
import io.ottla.common.security.SecurityImage;
import io.ottla.common.security.User;
import java.util.Base64;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The server's state between the two rounds of a SCRAM exchange (RFC 5802). A name without a credential gets a decoy,
 * so the exchange takes the same steps and fails in the same way as with a wrong password. Not thread-safe.
 */
public final class ScramChallenge {
  private final String name;
  private final ScramCredential credential;
  private final boolean isDecoy;
  private byte @Nullable [] serverSignature;

  /** @param name a user name or, which takes precedence as with passwords, the ID of an API key */
  ScramChallenge(SecurityImage image, ScramMechanism mechanism, String name) {
    ApiKey key = image.keys().get(name);
    // The decoy is always computed, so that the response time does not depend on the name.
    ScramCredential decoy = image.scram().decoy(name, mechanism);
    ScramCredential stored = image.scram().credentials().get(
        key == null ? new ScramCredential.Id(name, null, mechanism)
            : new ScramCredential.Id(key.user(), name, mechanism));
    this.name = name;
    this.credential = stored == null ? decoy : stored;
    this.isDecoy = stored == null;
  }

  public byte[] salt() {
    return Base64.getDecoder().decode(credential.salt());
  }

  public int iterations() {
    return credential.iterations();
  }

  /**
   * Returns the signature for the server's final message. It exists only after the client has authenticated, because
   * passwords could be guessed offline from it.
   */
  public byte[] serverSignature() {
    return Objects.requireNonNull(serverSignature, "the client has not authenticated").clone();
  }

  String name() {
    return name;
  }

  boolean isForApiKey() {
    return credential.keyId() != null;
  }

  /**
   * Verifies the client's proof against the current metadata.
   *
   * @throws RejectedCredentials with the same message for the client, whatever the reason
   */
  VerifiedIdentity verify(byte[] authMessage, byte[] proof, SecurityImage image, long wallMs) {
    boolean correct = credential.verifies(authMessage, proof);
    if (isDecoy) {
      throw rejected("no user or API key of this name has a credential for this mechanism");
    }
    if (!correct) {
      throw rejected(isForApiKey() ? "wrong secret for the API key" : "wrong password");
    }
    User user = image.user(credential.user()).filter(User::enabled)
        .orElseThrow(() -> rejected("user " + credential.user() + " is disabled or was deleted"));
    ApiKey key = isForApiKey() ? image.keys().get(name) : null;
    VerifiedIdentity identity =
        (key == null ? VerifiedIdentity.of(user) : VerifiedIdentity.of(user, key)).withScram(credential);
    if (!identity.isValid(image, wallMs)) {
      throw rejected("the credential has expired or was revoked");
    }
    serverSignature = credential.serverSignature(authMessage);
    return identity;
  }

  private RejectedCredentials rejected(String reason) {
    return new RejectedCredentials(PasswordAuthenticator.WRONG, name, reason);
  }
}
