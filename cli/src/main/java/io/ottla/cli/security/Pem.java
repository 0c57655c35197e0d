package io.ottla.cli.security;

import io.ottla.formats.text.TextDecoder;
import io.ottla.formats.text.UnreadableText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Base64;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import org.jspecify.annotations.Nullable;

/** Creates TLS contexts from PEM files. */
public final class Pem {
  private static final Pattern KEY = Pattern.compile("-+BEGIN PRIVATE KEY-+([^-]+)-+END PRIVATE KEY-+");
  private static final Map<String, String> SIGNATURES = Map.of("RSA", "SHA256withRSA", "EC", "SHA256withECDSA",
      "EdDSA", "EdDSA");

  private Pem() {
  }

  /**
   * Creates the context for a TLS client.
   *
   * @param authorities the CAs to trust, or null for the JDK's default CAs
   * @param certificate the client's certificate chain, or null for none
   * @param key the certificate's private key, or null if it is in the certificate's file
   */
  public static SSLContext context(@Nullable Path authorities, @Nullable Path certificate, @Nullable Path key)
      throws IOException {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(certificate == null ? null : keyManagers(certificate, key == null ? certificate : key),
          authorities == null ? null : trustManagers(authorities), null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private static TrustManager[] trustManagers(Path file) throws IOException, GeneralSecurityException {
    KeyStore trusted = emptyStore();
    for (Certificate certificate : certificates(file)) {
      trusted.setCertificateEntry(Integer.toString(trusted.size()), certificate);
    }
    TrustManagerFactory managers = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
    managers.init(trusted);
    return managers.getTrustManagers();
  }

  private static KeyManager[] keyManagers(Path certificate, Path key) throws IOException, GeneralSecurityException {
    Certificate[] chain = certificates(certificate);
    Matcher text = KEY.matcher(read(key));
    if (!text.find()) {
      throw new IOException(
          key + " has no unencrypted PKCS #8 key; `openssl pkcs8 -topk8 -nocrypt` converts other keys");
    }
    String mismatch = "the key in " + key + " does not belong to the first certificate in " + certificate;
    PrivateKey parsed;
    try {
      parsed = KeyFactory.getInstance(chain[0].getPublicKey().getAlgorithm())
          .generatePrivate(new PKCS8EncodedKeySpec(Base64.getMimeDecoder().decode(text.group(1))));
      if (!isPair(parsed, chain[0].getPublicKey())) {
        throw new IOException(mismatch);
      }
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      throw new IOException(mismatch, e);
    }
    KeyStore store = emptyStore();
    store.setKeyEntry("client", parsed, new char[0], chain);
    KeyManagerFactory managers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
    managers.init(store, new char[0]);
    return managers.getKeyManagers();
  }

  /** Returns whether the private key matches the public key. A mismatch would otherwise only fail the handshake. */
  private static boolean isPair(PrivateKey key, PublicKey certified) throws GeneralSecurityException {
    String algorithm = SIGNATURES.get(certified.getAlgorithm());
    if (algorithm == null) {
      return true;
    }
    Signature signature = Signature.getInstance(algorithm);
    signature.initSign(key);
    signature.update(certified.getEncoded());
    byte[] signed = signature.sign();
    signature.initVerify(certified);
    signature.update(certified.getEncoded());
    return signature.verify(signed);
  }

  private static Certificate[] certificates(Path file) throws IOException {
    try {
      Certificate[] found = CertificateFactory.getInstance("X.509")
          .generateCertificates(new ByteArrayInputStream(read(file).getBytes(StandardCharsets.ISO_8859_1)))
          .toArray(Certificate[]::new);
      if (found.length == 0) {
        throw new IOException(file + " has no certificate");
      }
      return found;
    } catch (GeneralSecurityException e) {
      throw new IOException(file + " has no usable certificates: " + e.getMessage(), e);
    }
  }

  /**
   * Reads a certificate or key file, with each BEGIN marker on its own line. A file without a byte order mark is read
   * as ISO 8859-1, which preserves the bytes of a binary (DER) file.
   */
  private static String read(Path file) throws IOException {
    String text;
    try {
      text = TextDecoder.decode(Files.readAllBytes(file), StandardCharsets.ISO_8859_1);
    } catch (NoSuchFileException e) {
      throw new IOException(file + " does not exist", e);
    } catch (UnreadableText e) {
      throw new IOException("cannot read " + file + ": " + e.getMessage(), e);
    }
    if (text.contains("B\0E\0G\0I\0N")) {
      throw new IOException(file + " is UTF-16 without a byte order mark; save it as UTF-8");
    }
    return text.replace("----------BEGIN", "-----\n-----BEGIN");
  }

  private static KeyStore emptyStore() throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    return store;
  }
}
