package io.ottla.broker.security;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.KeySourceException;
import com.nimbusds.jose.crypto.factories.DefaultJWSVerifierFactory;
import com.nimbusds.jose.jwk.AsymmetricJWK;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKMatcher;
import com.nimbusds.jose.jwk.JWKSelector;
import com.nimbusds.jose.jwk.OctetKeyPair;
import com.nimbusds.jose.jwk.source.JWKSource;
import com.nimbusds.jose.jwk.source.JWKSourceBuilder;
import com.nimbusds.jose.proc.DefaultJOSEObjectTypeVerifier;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import io.ottla.common.config.ClientSecurity.Issuer;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.time.MonotonicClock;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.PublicKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.security.oauth2.core.OAuth2TokenValidatorResult;
import org.springframework.security.oauth2.jwt.Jwt;
import org.springframework.security.oauth2.jwt.JwtException;
import org.springframework.security.oauth2.jwt.NimbusJwtDecoder;

/**
 * Verifies the JWT access tokens of one issuer against its published keys. Keys or key URLs in a token are ignored.
 * Thread-safe; callers may block.
 */
public final class AccessTokens {
  private static final Set<JWSAlgorithm> RSA_AND_ECDSA = Set.of(JWSAlgorithm.RS256, JWSAlgorithm.RS384,
      JWSAlgorithm.RS512, JWSAlgorithm.PS256, JWSAlgorithm.PS384, JWSAlgorithm.PS512, JWSAlgorithm.ES256,
      JWSAlgorithm.ES384, JWSAlgorithm.ES512);
  private static final long KEYS_TTL_MS = 300_000;

  private final Issuer issuer;
  private final IssuerKeys source;
  private final JWKSource<SecurityContext> keys;
  private final NimbusJwtDecoder decoder;

  /** Creates the verifier. The issuer's keys are fetched when the first token arrives. */
  public AccessTokens(Issuer issuer, SslBundles bundles, MonotonicClock clock) {
    this.issuer = issuer;
    this.source = new IssuerKeys(issuer, bundles, clock);
    this.keys = JWKSourceBuilder.create(source).cache(KEYS_TTL_MS, IssuerKeys.TIMEOUT_MS).rateLimited(false).build();
    DefaultJWTProcessor<SecurityContext> processor = new DefaultJWTProcessor<>();
    processor.setJWSTypeVerifier(new DefaultJOSEObjectTypeVerifier<>(new JOSEObjectType("at+jwt"),
        new JOSEObjectType("application/at+jwt"), JOSEObjectType.JWT, new JOSEObjectType("application/jwt"), null));
    processor.setJWSKeySelector((header, _) -> keysFor(header));
    processor.setJWSVerifierFactory(new DefaultJWSVerifierFactory() {
      @Override
      public JWSVerifier createJWSVerifier(JWSHeader header, Key key) throws JOSEException {
        return EdDsa.ALGORITHMS.contains(header.getAlgorithm())
            ? new EdDsa((PublicKey) key)
            : super.createJWSVerifier(header, key);
      }
    });
    processor.setJWTClaimsSetVerifier((_, _) -> {
      // TokenClaims validates the claims, and can name the one that is wrong.
    });
    decoder = new NimbusJwtDecoder(processor);
    decoder.setJwtValidator(_ -> OAuth2TokenValidatorResult.success());
  }

  /**
   * Verifies a token.
   *
   * @throws OttlaException AUTHENTICATION_FAILED, or BUSY if the token's key is unknown and the issuer's keys cannot be
   *     fetched
   */
  VerifiedIdentity check(String token, long wallMs) {
    Jwt verified;
    try {
      verified = decoder.decode(token);
    } catch (JwtException e) {
      if (NestedExceptionUtils.getMostSpecificCause(e) instanceof OttlaException fromKeySelection) {
        throw fromKeySelection;
      }
      throw new RejectedCredentials(TokenClaims.INVALID, "", String.valueOf(e.getMessage()));
    }
    return TokenClaims.identity(verified, issuer, Instant.ofEpochMilli(wallMs));
  }

  private List<PublicKey> keysFor(JWSHeader header) {
    JWSAlgorithm algorithm = header.getAlgorithm();
    boolean edDsa = EdDsa.ALGORITHMS.contains(algorithm);
    if (!edDsa && !RSA_AND_ECDSA.contains(algorithm)) {
      throw new RejectedCredentials(TokenClaims.INVALID, "", "the algorithm " + algorithm + " is not supported");
    }
    List<JWK> matching;
    try {
      matching = keys.get(new JWKSelector(edDsa ? EdDsa.matcher(header) : JWKMatcher.forJWSHeader(header)), null);
    } catch (KeySourceException e) {
      throw keysUnavailable();
    }
    if (matching.isEmpty()) {
      throw source.isFailing() ? keysUnavailable()
          : new RejectedCredentials(TokenClaims.INVALID, "",
              "the key set at " + issuer.keys() + " has no " + algorithm + " key with id '" + header.getKeyID() + "'");
    }
    return publicKeys(matching);
  }

  private static List<PublicKey> publicKeys(List<JWK> matching) {
    List<PublicKey> converted = new ArrayList<>();
    for (JWK key : matching) {
      try {
        converted.add(key instanceof OctetKeyPair okp ? EdDsa.publicKey(okp) : ((AsymmetricJWK) key).toPublicKey());
      } catch (GeneralSecurityException | JOSEException e) {
        throw new RejectedCredentials(TokenClaims.INVALID, "",
            "the issuer's key '" + key.getKeyID() + "' is malformed: " + e.getMessage());
      }
    }
    return converted;
  }

  private static OttlaException keysUnavailable() {
    return new OttlaException(ErrorCode.BUSY,
        "Cannot verify the access token: the broker cannot fetch the issuer's signing keys. Retry the request.");
  }
}
