package io.ottla.cli.security;

import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Set;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The TLS configuration for internal listeners.
 *
 * @param tls holds the client certificate and the trusted CAs
 * @param optional whether to fall back to plaintext for nodes without TLS
 * @param nodes {@code host:port} of the nodes to use it for, or empty for all nodes
 */
public record NodeCertificate(SSLContext tls, boolean optional, Set<String> nodes) {
  /** Builds a configuration that applies to all nodes. See {@link #of(UnaryOperator, Set)}. */
  public static @Nullable NodeCertificate of(UnaryOperator<String> settings) {
    return of(settings, Set.of());
  }

  /** Builds the configuration from node settings (an empty string means unset). Returns null if TLS is not used. */
  public static @Nullable NodeCertificate of(UnaryOperator<String> settings, Set<String> nodes) {
    String bundle = settings.apply("ssl.bundle.internal");
    if (bundle.isEmpty()) {
      return null;
    }
    String files = "spring.ssl.bundle.pem." + bundle + ".";
    try {
      return new NodeCertificate(
          Pem.context(file(settings, files + "truststore.certificate"), file(settings, files + "keystore.certificate"),
              file(settings, files + "keystore.private-key")),
          Boolean.parseBoolean(settings.apply("ssl.internal.optional")), nodes);
    } catch (IOException | IllegalArgumentException e) {
      throw new CommandFailure(ExitCode.FAILED, "cannot use ssl.bundle.internal=" + bundle + ": " + e.getMessage());
    }
  }

  public boolean isFor(URI server) {
    return nodes.isEmpty() || nodes.contains(server.getAuthority().replace("localhost", "127.0.0.1"));
  }

  private static Path file(UnaryOperator<String> settings, String name) throws IOException {
    String file = settings.apply(name);
    if (file.isEmpty()) {
      throw new IOException(name + " is not set");
    }
    return Path.of(file.replaceFirst("^file:(//)?", ""));
  }
}
