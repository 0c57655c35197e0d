package io.ottla.cli.local;

import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.CodeSource;

/**
 * The location of this Ottla installation: either a source checkout whose applications Maven has built, or an unpacked
 * distribution archive with the applications in {@code apps}. An archive may belong to another user and is replaced on
 * upgrade, so for an archive, {@code up} and {@code dev} keep their files in the user's home directory.
 */
public record Installation(Path home) {
  private static final String APPS = "apps";
  private static final String STATE = ".ottla";

  /** Returns the archive or checkout that contains the class's jar, or else the user's home directory. */
  public static Installation around(Class<?> started) {
    CodeSource source = started.getProtectionDomain().getCodeSource();
    if (source != null) {
      try {
        Path jarDirectory = Path.of(source.getLocation().toURI()).toAbsolutePath().getParent();
        for (Path above = jarDirectory; above != null; above = above.getParent()) {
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

  /** Returns the jar of an application in an archive, where it is already unpacked. */
  Path application(App app) {
    return home.resolve(APPS).resolve(app.module() + ".jar");
  }

  /** Returns the directory that holds local clusters and caches. */
  public Path state() {
    return (isArchive() ? userHome() : home).resolve(STATE);
  }

  /** Returns {@code $HOME} if it is set, as the shell does; the JVM takes {@code user.home} from the user database. */
  private static Path userHome() {
    String home = System.getenv("HOME");
    return Path.of(home == null || home.isEmpty() ? System.getProperty("user.home") : home);
  }
}
