package io.ottla.cli.local;

import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.CodeSource;

/**
 * Where this ottla lives: a checkout, whose applications Maven has built, or an unpacked archive, which has them in
 * {@code apps}. An archive may belong to another user and is replaced by the next version, so what {@code up} and
 * {@code dev} make is kept in the user's home then.
 */
public record Installation(Path home) {
  private static final String APPS = "apps";
  private static final String STATE = ".ottla";

  /** The archive or the checkout that a jar of the command line lies in; the user's home when it lies alone. */
  public static Installation around(Class<?> started) {
    CodeSource source = started.getProtectionDomain().getCodeSource();
    if (source != null) {
      try {
        Path place = Path.of(source.getLocation().toURI()).toAbsolutePath().getParent();
        for (Path above = place; above != null; above = above.getParent()) {
          Installation installation = new Installation(above);
          if (installation.isArchive() || installation.isCheckout())
            return installation;
        }
      } catch (URISyntaxException e) {
        throw new IllegalStateException(e);
      }
    }
    return new Installation(userHome());
  }

  public boolean isArchive() {
    return Files.isRegularFile(application(App.COMBINED));
  }

  private boolean isCheckout() {
    return Files.isDirectory(home.resolve(App.COMBINED.module())) && Files.isRegularFile(home.resolve("pom.xml"));
  }

  /** An archive's application, unpacked already. */
  Path application(App app) {
    return home.resolve(APPS).resolve(app.module() + ".jar");
  }

  /** Where clusters and caches are kept. */
  public Path state() {
    return (isArchive() ? userHome() : home).resolve(STATE);
  }

  /** As the shell sees it: the JVM asks the system's list of users instead. */
  private static Path userHome() {
    String home = System.getenv("HOME");
    return Path.of(home == null || home.isEmpty() ? System.getProperty("user.home") : home);
  }
}
