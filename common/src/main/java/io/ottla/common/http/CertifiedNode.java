package io.ottla.common.http;

import io.ottla.common.config.Role;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.Consumer;

/**
 * The identity of a calling node according to its certificate. A certificate can name the node as
 * {@code ottla://CLUSTER/ROLE/ID}, once for each of the node's roles.
 *
 * @param names the names of that form; empty if the certificate has none or the caller has no certificate, in which
 *     case the caller may act as any node
 * @param onRejection called with the reason for each rejection
 */
public record CertifiedNode(List<String> names, Consumer<String> onRejection) {
  static final CertifiedNode ANY = new CertifiedNode(List.of(), _ -> {});
  private static final String SCHEME = "ottla://";
  /** The type of a URI entry in a certificate's subject alternative names (RFC 5280, GeneralName). */
  private static final Integer URI = 6;

  static CertifiedNode of(X509Certificate certificate, Consumer<String> onRejection) {
    try {
      Collection<List<?>> names = Objects.requireNonNullElse(certificate.getSubjectAlternativeNames(), List.of());
      return new CertifiedNode(names.stream().filter(name -> URI.equals(name.getFirst()))
          .map(name -> String.valueOf(name.getLast())).filter(name -> name.startsWith(SCHEME)).toList(), onRejection);
    } catch (CertificateParsingException e) {
      throw new OttlaException(ErrorCode.NOT_AUTHORIZED, "the names in the certificate cannot be read");
    }
  }

  /** Throws {@link OttlaException} (NOT_AUTHORIZED) if the caller's certificate names nodes, but not the given one. */
  public void require(String clusterId, Role role, int nodeId) {
    String claimed = start(clusterId, role) + nodeId;
    require(names.contains(claimed), claimed);
  }

  /**
   * Throws {@link OttlaException} (NOT_AUTHORIZED) if the caller's certificate names nodes, but none with this role.
   * Used for requests that nodes of this role may forward on behalf of each other.
   */
  public void require(String clusterId, Role role) {
    String start = start(clusterId, role);
    require(names.stream().anyMatch(name -> name.startsWith(start)), start + "…");
  }

  private static String start(String clusterId, Role role) {
    return SCHEME + clusterId + "/" + role.name().toLowerCase(Locale.ROOT) + "/";
  }

  private void require(boolean certified, String claimed) {
    if (!names.isEmpty() && !certified) {
      String reason = "the caller claims to be " + claimed + ", but its certificate is for " + String.join(", ", names);
      onRejection.accept(reason);
      throw new OttlaException(ErrorCode.NOT_AUTHORIZED, reason);
    }
  }
}
