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
/** The TLS, authentication and authorization settings of the client listeners. */
public record ClientSecurity(
    @Name("ssl.bundle.client")
    @Doc("The name of the Spring Boot SSL bundle (`spring.ssl.bundle.pem.NAME.*`) that enables TLS for clients. If "
        + "unset, clients connect without TLS.")
    @Nullable String sslBundle,
    @Name("listener.security.protocol.map") @DefaultValue
    @Doc("The client listeners that use plain HTTP even though `ssl.bundle.client` is set, as `NAME:PLAINTEXT,...`; "
        + "for example, behind a proxy that terminates TLS. A Kafka listener may also be set to `SSL`, "
        + "`SASL_PLAINTEXT` or `SASL_SSL`; by default, it has the same TLS and authentication as the REST API.")
    List<String> protocols,
    @Name("authentication.mechanisms") @DefaultValue
    @Doc("The enabled authentication mechanisms, one or more of `basic` (user name and password), `bearer` (tokens "
        + "from an OIDC issuer) and `mtls` (client certificates that the bundle's trust store trusts). If empty, "
        + "authentication is disabled.")
    Set<Mechanism> mechanisms,
    @Name("ssl.principal.mapping.rules") @DefaultValue("DEFAULT")
    @Doc("Rules that map a client certificate's distinguished name to a user name, in Kafka's syntax: "
        + "`RULE:pattern/replacement/[LU],...`. `DEFAULT` uses the whole distinguished name. The first matching rule "
        + "applies. If no rule matches, authentication fails.")
    String certificateRules,
    @Name("allow.anonymous")
    @Doc("Whether clients without credentials are accepted as `User:ANONYMOUS`. Defaults to `true` if "
        + "`authentication.mechanisms` is empty, and to `false` otherwise.")
    @Nullable Boolean anonymous,
    @Name("authorizer")
    @Doc("How requests are authorized: `acl` enforces the cluster's access control lists (ACLs), and `none` allows "
        + "every operation. Required with `authentication.mechanisms`, and otherwise `none` by default. Must be the "
        + "same on all nodes, because the node that executes a forwarded request authorizes it again.")
    @Nullable Authorizer authorizer,
    @Name("super.users") @DefaultValue("")
    @Doc("The principals that may perform every operation regardless of ACLs, as `User:name;Group:name;...`. Must be "
        + "the same on all nodes.")
    String superUsers,
    @Name("allow.everyone.if.no.acl.found") @DefaultValue("false")
    @Doc("Whether every principal may access a resource that no ACL covers. Must be the same on all nodes.")
    boolean everyoneWithoutAcl,
    @Valid @Name("") @DefaultValue Issuer issuer) {

  /** The OIDC issuer of access tokens. */
  public record Issuer(
      @Name("sasl.oauthbearer.expected.issuer") @DefaultValue("")
      @Doc("The issuer (`iss` claim) that access tokens must have.") String name,
      @Name("sasl.oauthbearer.expected.audience") @DefaultValue("")
      @Doc("The audience (`aud` claim) that access tokens must have.") String audience,
      @Name("sasl.oauthbearer.jwks.endpoint.url")
      @Doc("The URL of the issuer's JSON Web Key Set (JWKS).") @Nullable URL keys,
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

  public enum Authorizer {
    /** Authorization is disabled, and every operation is allowed. */
    NONE,
    /** The cluster's ACLs are enforced. */
    ACL
  }

  private static final String PLAINTEXT = ":PLAINTEXT";

  /** Drops empty list elements. */
  public ClientSecurity {
    protocols = protocols.stream().filter(Objects::nonNull).toList();
    mechanisms = mechanisms.stream().filter(Objects::nonNull).collect(Collectors.toUnmodifiableSet());
  }

  /** Returns whether the HTTP listener uses TLS. For Kafka listeners, see {@link KafkaSecurity}. */
  public boolean isEncrypted(Listener listener) {
    return sslBundle != null && !protocols.contains(listener.name() + PLAINTEXT);
  }

  public boolean anonymousAllowed() {
    return anonymous == null ? mechanisms.isEmpty() : anonymous;
  }

  public boolean enforcesAcls() {
    return authorizer == Authorizer.ACL;
  }

  /** Returns whether the cluster authenticates clients. A controller may know that only from its authorizer. */
  boolean restrictsClients() {
    return !mechanisms.isEmpty() || enforcesAcls();
  }

  public CertificateNames certificateNames() {
    return new CertificateNames(certificateRules);
  }

  /** Returns the principals in {@code super.users}. */
  public Set<String> superPrincipals() {
    return Arrays.stream(superUsers.split(";")).map(String::strip).filter(one -> !one.isEmpty())
        .collect(Collectors.toUnmodifiableSet());
  }

  /**
   * Throws {@link ConfigException}, naming the setting and the remedy, if the settings are inconsistent with each other
   * or with the given client listeners.
   */
  void check(Collection<Listener> listeners) {
    for (String protocol : protocols) {
      require(protocol.startsWith(Listener.KAFKA)
          || listeners.stream().anyMatch(one -> protocol.equals(one.name() + PLAINTEXT)),
          "listener.security.protocol.map=" + protocol
              + " must be the name of a client listener followed by :PLAINTEXT, such as CLIENT:PLAINTEXT");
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
        "sasl.oauthbearer.jwks.endpoint.token.file and .ssl.bundle need an https URL in .url");
    require(!mechanisms.contains(Mechanism.MTLS) || sslBundle != null,
        "authentication.mechanisms=mtls needs ssl.bundle.client");
    try {
      certificateNames();
    } catch (IllegalArgumentException e) {
      throw new ConfigException("ssl.principal.mapping.rules: " + e.getMessage());
    }
    require(!mechanisms.isEmpty() || anonymousAllowed(),
        "allow.anonymous=false needs authentication.mechanisms: otherwise every request would be rejected");
    require(authorizer != null || mechanisms.isEmpty(),
        "authentication.mechanisms needs authorizer; on all nodes, set authorizer=acl and super.users to enforce ACLs,"
            + " or authorizer=none to let every authenticated client perform every operation");
    require(!enforcesAcls() || !mechanisms.isEmpty() || listeners.isEmpty(),
        "authorizer=acl needs authentication.mechanisms: otherwise all clients would be anonymous");
    require(!enforcesAcls() || !superPrincipals().isEmpty(),
        "authorizer=acl needs super.users: otherwise no user could create the first ACL");
    if (!mechanisms.isEmpty()) {
      listeners.stream().filter(one -> !isEncrypted(one) && !one.isLoopback()).forEach(
          one -> require(protocols.contains(one.name() + PLAINTEXT), "authentication.mechanisms: passwords and tokens"
              + " would be sent over the network in plain text to " + one
              + "; set ssl.bundle.client, or, behind a proxy that"
              + " terminates TLS, listener.security.protocol.map=" + one.name() + PLAINTEXT));
    }
  }

  private static void require(boolean condition, String message) {
    if (!condition) {
      throw new ConfigException(message);
    }
  }
}
