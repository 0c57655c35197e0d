package io.ottla.cluster.kit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;

/** MinIO over HTTPS, with a certificate from a private CA. */
public final class Minio extends S3Server {
  public static final String BUNDLE = "bucket";
  private static @Nullable Minio shared;

  private Minio() {
    super("minio");
  }

  /** Returns the running server, or skips the test if MinIO is not installed. */
  public static synchronized Minio shared() {
    Programs.require("minio");
    Programs.require("openssl");
    if (shared == null) {
      Minio server = new Minio();
      server.start();
      shared = server;
    }
    return shared;
  }

  @Override
  ProcessBuilder prepare(Path data) throws IOException {
    Path certificates = Files.createDirectories(home.resolve("certs"));
    createCertificate("-subj", "/CN=Test CA", "-keyout", "ca.key", "-out", "ca.crt");
    createCertificate("-subj", "/CN=minio", "-keyout", "certs/private.key", "-out", "certs/public.crt", "-CA", "ca.crt",
        "-CAkey", "ca.key", "-addext", "subjectAltName=IP:" + HOST, "-addext", "basicConstraints=CA:FALSE");
    ProcessBuilder builder = new ProcessBuilder("minio", "server", "--quiet", "--address", HOST + ":" + port,
        "--certs-dir", certificates.toString(), data.toString());
    // With MINIO_CI_CD, the server accepts a directory on the root disk, and allocates less memory.
    builder.environment().putAll(Map.of("MINIO_ROOT_USER", ACCESS_KEY, "MINIO_ROOT_PASSWORD", SECRET_KEY,
        "MINIO_UPDATE", "off", "MINIO_CALLHOME_ENABLE", "off", "MINIO_BROWSER", "off", "MINIO_CI_CD", "on",
        "HOME", home.toString()));
    return builder;
  }

  private void createCertificate(String... options) throws IOException {
    List<String> command = new ArrayList<>(
        List.of("openssl", "req", "-x509", "-nodes", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256"));
    command.addAll(List.of(options));
    Path log = home.resolve("openssl.log");
    Process openssl = new ProcessBuilder(command).directory(home.toFile()).redirectErrorStream(true)
        .redirectOutput(log.toFile()).start();
    if (openssl.onExit().join().exitValue() != 0) {
      throw new IOException("openssl has failed: " + Files.readString(log));
    }
  }

  @Override
  String serverUrl() {
    return "https://" + HOST + ":" + port;
  }

  @Override
  public DefaultSslBundleRegistry bundles() {
    return new DefaultSslBundleRegistry(BUNDLE,
        SslBundle.of(new PemSslStoreBundle(null, PemSslStoreDetails.forCertificate(caFile()))));
  }

  @Override
  public Map<String, String> settings(String prefix) {
    Map<String, String> settings = new HashMap<>(super.settings(prefix));
    settings.put("remote.storage.s3.ssl.bundle", BUNDLE);
    settings.put("spring.ssl.bundle.pem." + BUNDLE + ".truststore.certificate", caFile());
    return settings;
  }

  private String caFile() {
    return home.resolve("ca.crt").toString();
  }
}
