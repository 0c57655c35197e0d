package io.ottla.broker.security;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.jca.JCAContext;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.JWKMatcher;
import com.nimbusds.jose.jwk.KeyType;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.OctetKeyPair;
import com.nimbusds.jose.util.Base64URL;
import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PublicKey;
import java.security.Signature;
import java.security.spec.X509EncodedKeySpec;
import java.util.HexFormat;
import java.util.Set;

/** Adapts the JDK's EdDSA to Nimbus, whose own verifier needs the Tink library. */
record EdDsa(PublicKey key) implements JWSVerifier {
  /** RFC 8037 has one name for both curves, and RFC 9864 has one for each. */
  static final Set<JWSAlgorithm> ALGORITHMS = Set.of(JWSAlgorithm.EdDSA, new JWSAlgorithm("Ed25519"),
      new JWSAlgorithm("Ed448"));
  /** The DER encoding of a SubjectPublicKeyInfo, up to the raw key (RFC 8410). */
  private static final String ED25519_PREFIX = "302a300506032b6570032100";
  private static final String ED448_PREFIX = "3043300506032b6571033a00";

  /** Matches the keys that may have signed a token with this header. */
  static JWKMatcher matcher(JWSHeader header) {
    return new JWKMatcher.Builder().keyType(KeyType.OKP).keyID(header.getKeyID()).keyUses(KeyUse.SIGNATURE, null)
        .curves(Curve.Ed25519, Curve.Ed448).build();
  }

  static PublicKey publicKey(OctetKeyPair jwk) throws GeneralSecurityException {
    byte[] prefix = HexFormat.of().parseHex(jwk.getCurve().equals(Curve.Ed25519) ? ED25519_PREFIX : ED448_PREFIX);
    byte[] raw = jwk.getDecodedX();
    return KeyFactory.getInstance("EdDSA").generatePublic(
        new X509EncodedKeySpec(ByteBuffer.allocate(prefix.length + raw.length).put(prefix).put(raw).array()));
  }

  @Override
  public boolean verify(JWSHeader header, byte[] signedContent, Base64URL signature) throws JOSEException {
    if (header.getCriticalParams() != null && !header.getCriticalParams().isEmpty()) {
      return false; // no extension is understood
    }
    try {
      Signature verifier = Signature.getInstance("EdDSA");
      verifier.initVerify(key);
      verifier.update(signedContent);
      return verifier.verify(signature.decode());
    } catch (GeneralSecurityException e) {
      throw new JOSEException("Invalid signature", e);
    }
  }

  @Override
  public Set<JWSAlgorithm> supportedJWSAlgorithms() {
    return ALGORITHMS;
  }

  @Override
  public JCAContext getJCAContext() {
    return new JCAContext();
  }
}
