package io.ottla.broker.security;

import io.ottla.common.config.ClientSecurity.Issuer;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.security.oauth2.jwt.Jwt;

/** Validates the claims of a token whose signature has been verified, and maps them to a user and groups. */
final class TokenClaims {
  static final String INVALID = "The access token is not valid for this cluster, or has expired.";
  private static final Duration CLOCK_SKEW = Duration.ofSeconds(60);
  /** The {@code typ} claims of tokens that Keycloak signs with its access token key but that are not access tokens. */
  private static final Set<String> OTHER_KINDS = Set.of("ID", "Refresh", "Offline", "Logout");

  private TokenClaims() {
  }

  /**
   * Validates the claims and returns the token's identity.
   *
   * @throws RejectedCredentials if a claim is invalid; the reason names the claim
   */
  static VerifiedIdentity identity(Jwt token, Issuer issuer, Instant now) {
    String name = find(token.getClaims(), issuer.principalClaim()) instanceof String text ? text : "";
    String problem = problem(token, issuer, now);
    if (problem != null) {
      throw new RejectedCredentials(INVALID, name, problem);
    }
    if (name.isBlank()) {
      throw new RejectedCredentials("The access token has no claim '" + issuer.principalClaim() + "'.");
    }
    return VerifiedIdentity.external(name, groups(find(token.getClaims(), issuer.groupsClaim())),
        Objects.requireNonNull(token.getExpiresAt()).plus(CLOCK_SKEW).toEpochMilli());
  }

  private static @Nullable String problem(Jwt token, Issuer issuer, Instant now) {
    String issuedBy = token.getClaimAsString("iss");
    if (!issuer.name().equals(issuedBy)) {
      return "the issuer is '" + issuedBy + "', but sasl.oauthbearer.expected.issuer is '" + issuer.name() + "'";
    }
    List<String> audience = Objects.requireNonNullElse(token.getAudience(), List.of());
    if (audience.stream().noneMatch(issuer.audience()::equals)) {
      return "the audience is " + audience + ", but sasl.oauthbearer.expected.audience is '" + issuer.audience() + "'";
    }
    Instant expiry = token.getExpiresAt();
    if (expiry == null) {
      return "the token has no expiry (claim exp)";
    }
    if (now.minus(CLOCK_SKEW).isAfter(expiry)) {
      return "the token expired at " + expiry;
    }
    Instant notBefore = token.getNotBefore();
    if (notBefore != null && now.plus(CLOCK_SKEW).isBefore(notBefore)) {
      return "the token is not valid before " + notBefore;
    }
    if (token.getClaims().get("typ") instanceof String kind && OTHER_KINDS.contains(kind)) {
      return "the claim typ is '" + kind + "', so this is not an access token";
    }
    return token.getClaims().get("cnf") != null ? "sender-constrained tokens (claim cnf) are not supported" : null;
  }

  /**
   * Looks up a claim by its name or by a dotted path such as {@code realm_access.roles}. Names may themselves contain
   * dots, as URLs and {@code kubernetes.io} do, so an exact match has precedence at each level.
   */
  private static @Nullable Object find(Map<?, ?> claims, String path) {
    Object found = claims.get(path);
    for (int dot = path.indexOf('.'); found == null && dot >= 0; dot = path.indexOf('.', dot + 1)) {
      if (claims.get(path.substring(0, dot)) instanceof Map<?, ?> nested) {
        found = find(nested, path.substring(dot + 1));
      }
    }
    return found;
  }

  private static Set<String> groups(@Nullable Object claim) {
    Collection<?> names = claim instanceof Collection<?> several ? several : claim == null ? List.of() : List.of(claim);
    return names.stream().filter(Objects::nonNull).map(name -> "Group:" + name)
        .collect(Collectors.toUnmodifiableSet());
  }
}
