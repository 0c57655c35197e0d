package io.ottla.broker.access;

import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.source.JWKSource;
import com.nimbusds.jose.jwk.source.JWKSourceBuilder;
import com.nimbusds.jose.proc.DefaultJOSEObjectTypeVerifier;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jose.util.DefaultResourceRetriever;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import io.ottla.common.config.ClientSecurity.Issuer;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URL;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.springframework.security.oauth2.core.DelegatingOAuth2TokenValidator;
import org.springframework.security.oauth2.jwt.Jwt;
import org.springframework.security.oauth2.jwt.JwtClaimValidator;
import org.springframework.security.oauth2.jwt.JwtException;
import org.springframework.security.oauth2.jwt.JwtIssuerValidator;
import org.springframework.security.oauth2.jwt.JwtTimestampValidator;
import org.springframework.security.oauth2.jwt.NimbusJwtDecoder;

/** Checks access tokens of one OIDC issuer, whose keys it fetches. What the token itself says about keys does not count. Any thread that may block. */
public final class AccessTokens {
  private static final Set<JWSAlgorithm> ALGORITHMS = new HashSet<>(
      List.of(JWSAlgorithm.RS256, JWSAlgorithm.RS384, JWSAlgorithm.RS512, JWSAlgorithm.PS256, JWSAlgorithm.PS384,
          JWSAlgorithm.PS512, JWSAlgorithm.ES256, JWSAlgorithm.ES384, JWSAlgorithm.ES512));
  private static final Duration SKEW = Duration.ofSeconds(60);
  private static final int CALL_MS = 10_000;
  private static final int MAX_KEYS_BYTES = 256 * 1024;
  private static final long KEYS_LIVE_MS = 300_000;
  private static final long BETWEEN_FETCHES_MS = 30_000;

  private final Issuer issuer;
  private final NimbusJwtDecoder decoder;

  /** Fetches keys when the first token comes. */
  public AccessTokens(Issuer issuer) {
    this.issuer = issuer;
    DefaultJWTProcessor<SecurityContext> processor = new DefaultJWTProcessor<>();
    processor.setJWSTypeVerifier(
        new DefaultJOSEObjectTypeVerifier<>(new JOSEObjectType("at+jwt"), JOSEObjectType.JWT, null));
    processor.setJWSKeySelector(new JWSVerificationKeySelector<>(ALGORITHMS, keys(issuer)));
    processor.setJWTClaimsSetVerifier((_, _) -> {
      // by the validators below
    });
    decoder = new NimbusJwtDecoder(processor);
    decoder.setJwtValidator(new DelegatingOAuth2TokenValidator<>(new JwtTimestampValidator(SKEW),
        new JwtClaimValidator<>("exp", Objects::nonNull),
        // bound to a certificate of the client, of which there is none here
        new JwtClaimValidator<>("cnf", Objects::isNull), new JwtIssuerValidator(issuer.name()),
        new JwtClaimValidator<Collection<String>>("aud",
            audience -> audience != null && audience.contains(issuer.audience()))));
  }

  private static JWKSource<SecurityContext> keys(Issuer issuer) {
    return JWKSourceBuilder.create(issuer.keys(), new DefaultResourceRetriever(CALL_MS, CALL_MS, MAX_KEYS_BYTES) {
      @Override
      protected HttpURLConnection openHTTPConnection(URL url) throws IOException {
        HttpURLConnection connection = super.openHTTPConnection(url);
        connection.setInstanceFollowRedirects(false);
        return connection;
      }
    }).cache(KEYS_LIVE_MS, CALL_MS).rateLimited(BETWEEN_FETCHES_MS).outageTolerantForever().build();
  }

  /** Whose token it is. */
  Login check(String token) {
    Jwt jwt;
    try {
      jwt = decoder.decode(token);
    } catch (JwtException e) {
      throw new OttlaException(ErrorCode.AUTHENTICATION_FAILED, "The access token is not valid here, or not any more.");
    }
    if (!(jwt.getClaim(issuer.principalClaim()) instanceof String name) || name.isBlank()) {
      throw new OttlaException(ErrorCode.AUTHENTICATION_FAILED,
          "The access token has no claim '" + issuer.principalClaim() + "'.");
    }
    return Login.external(name, groups(jwt),
        Objects.requireNonNull(jwt.getExpiresAt()).plus(SKEW).toEpochMilli());
  }

  private Set<String> groups(Jwt jwt) {
    Object claim = jwt.getClaim(issuer.groupsClaim());
    Collection<?> names = claim instanceof Collection<?> several ? several : claim == null ? List.of() : List.of(claim);
    return names.stream().map(name -> "Group:" + name).collect(Collectors.toUnmodifiableSet());
  }
}
