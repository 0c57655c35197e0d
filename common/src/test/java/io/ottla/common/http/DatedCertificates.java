package io.ottla.common.http;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.Signature;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import javax.security.auth.x500.X500Principal;

/** Creates certificates in PEM format for tests in which only names and dates matter. */
final class DatedCertificates {
  private DatedCertificates() {
  }

  /** An X.509 version 1 certificate that is valid from the start of one year to the start of another. */
  static String certificate(KeyPair key, String subject, String issuer, int fromYear, int toYear)
      throws GeneralSecurityException {
    byte[] ecdsaWithSha256 = HexFormat.of().parseHex("300a06082a8648ce3d040302");
    byte[] content = der(0x30, der(0x02, new byte[] {1}), ecdsaWithSha256, name(issuer),
        der(0x30, startOf(fromYear), startOf(toYear)), name(subject), key.getPublic().getEncoded());
    Signature signature = Signature.getInstance("SHA256withECDSA");
    signature.initSign(key.getPrivate());
    signature.update(content);
    return pem("CERTIFICATE", der(0x30, content, ecdsaWithSha256, der(0x03, new byte[1], signature.sign())));
  }

  private static byte[] name(String commonName) {
    return new X500Principal("CN=" + commonName).getEncoded();
  }

  private static byte[] startOf(int year) {
    return der(0x17, (year % 100 + "0101000000Z").getBytes(StandardCharsets.US_ASCII));
  }

  private static byte[] der(int tag, byte[]... parts) {
    int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(tag);
    if (length > 255) {
      out.write(0x82);
      out.write(length >> 8);
    } else if (length > 127) {
      out.write(0x81);
    }
    out.write(length);
    Arrays.stream(parts).forEach(out::writeBytes);
    return out.toByteArray();
  }

  static String pem(String type, byte[] content) {
    return "-----BEGIN " + type + "-----\n" + Base64.getMimeEncoder().encodeToString(content) + "\n-----END " + type
        + "-----\n";
  }
}
