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
 * Who the caller is by its certificate, which can name the node as {@code ottla://CLUSTER/ROLE/ID}, once for each of
 * its roles.
 *
 * @param names of that form; empty for a certificate, or a caller without one, that may speak for any node
 * @param refused told of each refusal
 */
public record CertifiedNode(List<String> names, Consumer<String> refused) {
  static final CertifiedNode ANY = new CertifiedNode(List.of(), _ -> {});
  private static final String SCHEME = "ottla://";
  /** Of a URI among a certificate's alternative names (RFC 5280, GeneralName). */
  private static final Integer URI = 6;

  static CertifiedNode of(X509Certificate certificate, Consumer<String> refused) {
    try {
      Collection<List<?>> names = Objects.requireNonNullElse(certificate.getSubjectAlternativeNames(), List.of());
      return new CertifiedNode(names.stream().filter(name -> URI.equals(name.getFirst()))
          .map(name -> String.valueOf(name.getLast())).filter(name -> name.startsWith(SCHEME)).toList(), refused);
    } catch (CertificateParsingException e) {
      throw new OttlaException(ErrorCode.NOT_AUTHORIZED, "the names in the certificate cannot be read");
    }
  }

  /**
   * Refuses a call in which the caller says that it is another node.
   *
   * @throws OttlaException NOT_AUTHORIZED, naming both
   */
  public void require(String clusterId, Role role, int nodeId) {
    String said = start(clusterId, role) + nodeId;
    require(names.contains(said), said);
  }

  /**
   * Refuses a call that only nodes of this role may pass on for each other.
   *
   * @throws OttlaException NOT_AUTHORIZED
   */
  public void require(String clusterId, Role role) {
    String start = start(clusterId, role);
    require(names.stream().anyMatch(name -> name.startsWith(start)), start + "…");
  }

  private static String start(String clusterId, Role role) {
    return SCHEME + clusterId + "/" + role.name().toLowerCase(Locale.ROOT) + "/";
  }

  private void require(boolean certified, String said) {
    if (!names.isEmpty() && !certified) {
      String reason = "the caller says that it is " + said + ", its certificate is for " + String.join(", ", names);
      refused.accept(reason);
      throw new OttlaException(ErrorCode.NOT_AUTHORIZED, reason);
    }
  }
}
