package io.ottla.common.http;

import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.KeyStoreException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/**
 * Computes when a verified certificate chain expires. TLS checks the dates only in a full handshake, and neither on an
 * open connection nor when a session is resumed.
 *
 * @param anchors the certificates in the trust store, by subject
 */
record ChainExpiry(Map<X500Principal, List<X509Certificate>> anchors) {
  static ChainExpiry trusting(@Nullable KeyStore trustStore) throws KeyStoreException {
    List<X509Certificate> anchors = new ArrayList<>();
    if (trustStore != null) {
      for (String alias : Collections.list(trustStore.aliases())) {
        if (trustStore.getCertificate(alias) instanceof X509Certificate anchor) {
          anchors.add(anchor);
        }
      }
    }
    return new ChainExpiry(anchors.stream().collect(Collectors.groupingBy(X509Certificate::getSubjectX500Principal)));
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
      issuers(path.get(at), chain).stream().filter(sent -> !path.contains(sent)).forEach(path::add);
    }
    return expiresMs;
  }

  /**
   * Returns the sent certificates that may have issued this one. A renewed or cross-signed CA has several. The latest
   * replaces the others only if its signatures prove a path to an anchor, because a peer can append any certificate.
   */
  private List<X509Certificate> issuers(X509Certificate issued, List<X509Certificate> chain) {
    X500Principal name = issued.getIssuerX500Principal();
    if (anchors.containsKey(name)) {
      return List.of();
    }
    List<X509Certificate> named = chain.stream().filter(sent -> sent.getSubjectX500Principal().equals(name)).toList();
    return named.size() < 2 ? named
        : named.stream().filter(sent -> isSignedByAnchor(sent) && isSigned(issued, sent))
            .max(Comparator.comparing(X509Certificate::getNotAfter)).map(List::of).orElse(named);
  }

  private boolean isSignedByAnchor(X509Certificate certificate) {
    return anchors.getOrDefault(certificate.getIssuerX500Principal(), List.of()).stream()
        .anyMatch(anchor -> isSigned(certificate, anchor));
  }

  private static boolean isSigned(X509Certificate certificate, X509Certificate by) {
    try {
      certificate.verify(by.getPublicKey());
      return true;
    } catch (GeneralSecurityException e) {
      return false;
    }
  }
}
