package io.ottla.broker.security;

import io.ottla.common.security.ApiKey;
import io.ottla.common.security.ScramCredential;
import io.ottla.common.security.SecurityImage;
import io.ottla.common.security.User;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The result of verifying one credential. It stays valid until the credential expires or the metadata it was verified
 * against changes.
 *
 * @param name the user name, without {@code User:}
 * @param groups {@code Group:name} of each group
 * @param user the user in the metadata at the time of verification; null for tokens and certificates
 * @param key the API key, if the credential is one
 * @param scram the SCRAM credential, if the client has authenticated with one
 * @param endMs the expiry, in milliseconds since the epoch
 */
record VerifiedIdentity(String name, Set<String> groups, @Nullable User user, @Nullable ApiKey key,
    @Nullable ScramCredential scram, long endMs) {
  static VerifiedIdentity of(User user) {
    return new VerifiedIdentity(user.name(), Set.of(), user, null, null, Long.MAX_VALUE);
  }

  static VerifiedIdentity of(User user, ApiKey key) {
    return new VerifiedIdentity(user.name(), Set.of(), user, key, null,
        key.expiresMs() == ApiKey.NEVER ? Long.MAX_VALUE : key.expiresMs());
  }

  /** Creates an identity that a token issuer or a certificate authority asserts. */
  static VerifiedIdentity external(String name, Set<String> groups, long endMs) {
    return new VerifiedIdentity(name, groups, null, null, null, endMs);
  }

  VerifiedIdentity withScram(ScramCredential credential) {
    return new VerifiedIdentity(name, groups, user, key, credential, endMs);
  }

  boolean isByPassword() {
    return user != null && key == null;
  }

  /**
   * Returns whether the credential is still valid. An identity from a token or certificate needs no user in the
   * metadata, but a disabled user of the same name blocks it.
   */
  boolean isValid(SecurityImage now, long wallMs) {
    User current = now.users().get(name);
    boolean enabled = current != null && current.enabled();
    // An API key does not depend on its user's password.
    boolean userValid = user == null ? current == null || enabled : key == null ? user.equals(current) : enabled;
    return wallMs < endMs && userValid && (key == null || key.equals(now.keys().get(key.id())))
        && (scram == null || scram.equals(now.scram().credentials().get(scram.id())));
  }
}
