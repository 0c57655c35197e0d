package io.ottla.common.http;

import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/**
 * Computes when a verified certificate chain expires. TLS checks the dates only in a full handshake, and neither on an
 * open connection nor when a session is resumed.
 *
 * @param anchors the subjects of the certificates in the trust store
 */
record ChainExpiry(Set<X500Principal> anchors) {
  static ChainExpiry trusting(@Nullable KeyStore trustStore) throws KeyStoreException {
    Set<X500Principal> anchors = new HashSet<>();
    if (trustStore != null) {
      for (String alias : Collections.list(trustStore.aliases())) {
        if (trustStore.getCertificate(alias) instanceof X509Certificate anchor) {
          anchors.add(anchor.getSubjectX500Principal());
        }
      }
    }
    return new ChainExpiry(Set.copyOf(anchors));
  }

  /**
   * Returns the earliest expiry of the leaf and of its issuers below a trust anchor, in milliseconds since the epoch.
   * As in a handshake, other certificates do not count, such as an expired cross-signed copy of the root.
   *
   * @param chain the peer's certificate, followed by the others that it has sent in any order
   */
  long of(List<X509Certificate> chain) {
    List<X509Certificate> path = new ArrayList<>(List.of(chain.getFirst()));
    long expiresMs = Long.MAX_VALUE;
    for (int at = 0; at < path.size(); at++) {
      expiresMs = Math.min(expiresMs, path.get(at).getNotAfter().toInstant().toEpochMilli());
      X500Principal issuer = path.get(at).getIssuerX500Principal();
      for (X509Certificate sent : anchors.contains(issuer) ? List.<X509Certificate>of() : chain) {
        if (sent.getSubjectX500Principal().equals(issuer) && !path.contains(sent)) {
          path.add(sent);
        }
      }
    }
    return expiresMs;
  }
}
