package io.ottla.common.config;

import io.ottla.common.security.Principals;
import jakarta.validation.Valid;
import java.net.URL;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.bind.Name;

// @formatter:off: as in NodeConfig
/** Whom the listeners for clients let in, over which connections, and what they may do. */
public record ClientSecurity(
    @Name("ssl.bundle.client")
    @Doc("TLS for clients: the name of one of Spring Boot's SSL bundles, `spring.ssl.bundle.pem.NAME.*`. Without it "
        + "clients talk plain HTTP.")
    @Nullable String sslBundle,
    @Name("listener.security.protocol.map") @DefaultValue
    @Doc("Listeners for clients that differ, `NAME:PLAINTEXT,...`: plain HTTP although there is a bundle, for "
        + "instance behind a proxy that ends TLS.")
    List<String> protocols,
    @Name("authentication.mechanisms") @DefaultValue
    @Doc("How clients log in: `basic` (users and passwords), `bearer` (tokens of an OIDC issuer), `mtls` "
        + "(certificates that "
        + "the bundle's trust store knows), or several. Without it nobody has to.")
    Set<Mechanism> mechanisms,
    @Name("ssl.principal.mapping.rules") @DefaultValue("DEFAULT")
    @Doc("Who the owner of a client's certificate is, as in Kafka: `RULE:pattern/replacement/[LU],...`; `DEFAULT` is "
        + "the "
        + "whole name in the certificate. Whom no rule knows is not let in.")
    String certificateRules,
    @Name("allow.anonymous")
    @Doc("Whether clients may also come without logging in, as `User:ANONYMOUS`; `true` as long as there is no way to "
        + "log in.")
    @Nullable Boolean anonymous,
    @Name("authorizer") @DefaultValue("none")
    @Doc("Who decides what clients may do: `acl` (the access control lists of the cluster), or `none`: all may do "
        + "everything. The same on all nodes: the one where something happens decides again.")
    Authorizer authorizer,
    @Name("super.users") @DefaultValue("")
    @Doc("Who may do everything, whatever the lists say: `User:name;Group:name;...`. The same on all nodes.")
    String superUsers,
    @Name("allow.everyone.if.no.acl.found") @DefaultValue("false")
    @Doc("Whether everybody may use what no access control list is about. The same on all nodes.")
    boolean everyoneWithoutAcl,
    @Valid @Name("") @DefaultValue Issuer issuer) {

  /** The OIDC issuer of access tokens. */
  public record Issuer(
      @Name("sasl.oauthbearer.expected.issuer") @DefaultValue("")
      @Doc("The issuer of access tokens, as they name it.") String name,
      @Name("sasl.oauthbearer.expected.audience") @DefaultValue("")
      @Doc("The audience that access tokens must be for.") String audience,
      @Name("sasl.oauthbearer.jwks.endpoint.url")
      @Doc("Where the issuer publishes its keys.") @Nullable URL keys,
      @Name("sasl.oauthbearer.jwks.endpoint.ssl.bundle")
      @Doc("The SSL bundle whose trust store verifies the key set's endpoint. By default, the JVM's trust store is "
          + "used.")
      @Nullable String sslBundle,
      @Name("sasl.oauthbearer.jwks.endpoint.token.file")
      @Doc("A file with a bearer token for the key set's endpoint. The broker reads it for each fetch.")
      @Nullable Path tokenFile,
      @Name("sasl.oauthbearer.sub.claim.name") @DefaultValue("sub")
      @Doc("The claim that holds the user name: a claim name or a dotted path.") String principalClaim,
      @Name("sasl.oauthbearer.groups.claim.name") @DefaultValue("groups")
      @Doc("The claim that holds the user's groups (`Group:name` in ACLs): a claim name or a dotted path, such as "
          + "`realm_access.roles`.")
      String groupsClaim) {}

  // @formatter:on

  /** Who decides what clients may do. */
  public enum Authorizer {
    /** Nobody. */
    NONE,
    /** The access control lists of the cluster. */
    ACL
  }

  private static final String PLAINTEXT = ":PLAINTEXT";

  /** Leaves out what stands between two commas that follow each other. */
  public ClientSecurity {
    protocols = protocols.stream().filter(Objects::nonNull).toList();
    mechanisms = mechanisms.stream().filter(Objects::nonNull).collect(Collectors.toUnmodifiableSet());
  }

  /** Whether clients of this listener talk TLS. */
  public boolean isEncrypted(Listener listener) {
    return sslBundle != null && !protocols.contains(listener.name() + PLAINTEXT);
  }

  /** Whether clients may come without logging in. */
  public boolean anonymousAllowed() {
    return anonymous == null ? mechanisms.isEmpty() : anonymous;
  }

  /** Makes names of users from names in certificates. */
  public CertificateNames certificateNames() {
    return new CertificateNames(certificateRules);
  }

  /** Principals that may do everything. */
  public Set<String> superPrincipals() {
    return Arrays.stream(superUsers.split(";")).map(String::strip).filter(one -> !one.isEmpty())
        .collect(Collectors.toUnmodifiableSet());
  }

  /**
   * Checks what belongs together.
   *
   * @param listeners those for clients
   * @throws ConfigException naming the setting and the remedy
   */
  void check(Collection<Listener> listeners) {
    for (String protocol : protocols) {
      require(listeners.stream().anyMatch(one -> protocol.equals(one.name() + PLAINTEXT)),
          "listener.security.protocol.map=" + protocol
              + " is not the name of a listener for clients with :PLAINTEXT, such as CLIENT:PLAINTEXT");
    }
    for (String principal : superPrincipals()) {
      Principals.problem(principal, "separate them with ';'").ifPresent(problem -> {
        throw new ConfigException("super.users: " + principal + " " + problem);
      });
    }
    require(!mechanisms.contains(Mechanism.BEARER)
        || (!issuer.name().isEmpty() && !issuer.audience().isEmpty() && issuer.keys() != null),
        "authentication.mechanisms=bearer needs sasl.oauthbearer.expected.issuer, .expected.audience and"
            + " .jwks.endpoint.url");
    URL keys = issuer.keys();
    require((issuer.tokenFile() == null && issuer.sslBundle() == null) || keys == null
        || keys.getProtocol().equals("https"),
        "sasl.oauthbearer.jwks.endpoint.token.file and .ssl.bundle need an https URL, but .url is " + keys);
    require(!mechanisms.contains(Mechanism.MTLS) || sslBundle != null,
        "authentication.mechanisms=mtls needs ssl.bundle.client");
    try {
      certificateNames();
    } catch (IllegalArgumentException e) {
      throw new ConfigException("ssl.principal.mapping.rules: " + e.getMessage());
    }
    require(!mechanisms.isEmpty() || anonymousAllowed(),
        "allow.anonymous=false needs authentication.mechanisms: nobody could come in");
    require(authorizer == Authorizer.NONE || !mechanisms.isEmpty() || listeners.isEmpty(),
        "authorizer=acl needs authentication.mechanisms: nobody could be told from others");
    require(authorizer == Authorizer.NONE || !superPrincipals().isEmpty(),
        "authorizer=acl needs super.users: nobody could grant anything");
    if (!mechanisms.isEmpty()) {
      listeners.stream().filter(one -> !isEncrypted(one) && !one.isLoopback()).forEach(
          one -> require(protocols.contains(one.name() + PLAINTEXT), "authentication.mechanisms: passwords and tokens"
              + " would go over the network in plain text to " + one
              + "; set ssl.bundle.client, or, behind a proxy that"
              + " ends TLS, listener.security.protocol.map=" + one.name() + PLAINTEXT));
    }
  }

  private static void require(boolean holds, String message) {
    if (!holds) {
      throw new ConfigException(message);
    }
  }
}
