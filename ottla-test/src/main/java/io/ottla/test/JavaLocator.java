package io.ottla.test;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds a Java installation that can run the nodes. The tests themselves may run on an older version. */
final class JavaLocator {
  static final String PROPERTY = "ottla.test.java.home";
  static final String VARIABLE = "OTTLA_JAVA_HOME";
  private static final int REQUIRED = 25;
  private static final Pattern VERSION = Pattern.compile("(?m)^JAVA_VERSION=\"?(?:1\\.)?(\\d{1,4})");
  /** The variables of GitHub's setup-java action, and those that Maven's toolchain discovery reads. */
  private static final Pattern VERSIONED_VARIABLE = Pattern.compile("JAVA_HOME_\\d+_\\w+|JAVA\\d+_HOME");
  private static final List<String> SYSTEM_DIRECTORIES = List.of("usr/lib/jvm", "usr/java", "opt/java", "opt",
      "Library/Java/JavaVirtualMachines", "opt/homebrew/opt", "usr/local/opt");
  private static final List<String> USER_DIRECTORIES = List.of(".sdkman/candidates/java", ".jdks", ".gradle/jdks",
      ".m2/jdks", ".asdf/installs/java", ".local/share/mise/installs/java", "Library/Java/JavaVirtualMachines");
  /** The paths of the Java home within an installation: plain, a macOS bundle, and Homebrew. */
  private static final List<String> LAYOUTS = List.of("", "Contents/Home", "libexec/openjdk.jdk/Contents/Home");

  private final Properties properties;
  private final Map<String, String> environment;
  private final Path root;

  JavaLocator(Properties properties, Map<String, String> environment, Path root) {
    this.properties = properties;
    this.environment = environment;
    this.root = root;
  }

  static JavaLocator ofThisMachine() {
    return new JavaLocator(System.getProperties(), System.getenv(), Path.of("/"));
  }

  /** Returns the {@code java} executable. An explicitly configured installation is never replaced by another one. */
  Path find() {
    String property = properties.getProperty(PROPERTY, "");
    if (!property.isBlank()) {
      return require(Path.of(property), "The system property " + PROPERTY);
    }
    String variable = environment.getOrDefault(VARIABLE, "");
    if (!variable.isBlank()) {
      return require(Path.of(variable), "The environment variable " + VARIABLE);
    }
    return candidates().stream().filter(home -> version(home) >= REQUIRED).findFirst().map(JavaLocator::executable)
        .orElseThrow(() -> new IllegalStateException("Ottla's nodes need Java " + REQUIRED + " or newer, but the tests "
            + "run on Java " + properties.getProperty("java.specification.version") + ", and no newer version was "
            + "found in JAVA_HOME, on the PATH or in the usual directories, such as /usr/lib/jvm. Install JDK "
            + REQUIRED + " and set the environment variable " + VARIABLE + " or the system property " + PROPERTY
            + " to its directory. The tests can keep their Java version."));
  }

  private static Path require(Path home, String source) {
    int version = version(home);
    if (version < REQUIRED) {
      throw new IllegalStateException(source + " is " + home + ", which "
          + (version == 0 ? "is not a Java installation (it needs bin/java and a release file)" : "is Java " + version)
          + ". Set it to the directory of Java " + REQUIRED + " or newer.");
    }
    return executable(home);
  }

  private List<Path> candidates() {
    List<Path> homes = new ArrayList<>();
    Stream.of(properties.getProperty("java.home", ""), environment.getOrDefault("JAVA_HOME", ""))
        .filter(home -> !home.isBlank()).map(Path::of).forEach(homes::add);
    new TreeMap<>(environment).forEach((name, value) -> {
      if (VERSIONED_VARIABLE.matcher(name).matches()) {
        homes.add(Path.of(value));
      }
    });
    for (String directory : environment.getOrDefault("PATH", "").split(File.pathSeparator)) {
      homes.addAll(homeOf(Path.of(directory, "java")));
    }
    SYSTEM_DIRECTORIES.forEach(directory -> homes.addAll(homesIn(root.resolve(directory))));
    USER_DIRECTORIES
        .forEach(directory -> homes.addAll(homesIn(Path.of(properties.getProperty("user.home"), directory))));
    return homes;
  }

  /** Follows symbolic links, such as those of Debian's alternatives. Returns nothing if the file does not exist. */
  private static List<Path> homeOf(Path executable) {
    try {
      return List.of(executable.toRealPath().resolve("../..").normalize());
    } catch (IOException e) {
      return List.of();
    }
  }

  private static List<Path> homesIn(Path directory) {
    try (Stream<Path> installations = Files.list(directory)) {
      return installations.sorted().flatMap(installation -> LAYOUTS.stream().map(installation::resolve)).toList();
    } catch (IOException e) {
      return List.of();
    }
  }

  /** Returns the feature version from the release file, or 0 if the directory is not a Java installation. */
  private static int version(Path home) {
    try {
      Matcher version = VERSION.matcher(Files.readString(home.resolve("release"), StandardCharsets.ISO_8859_1));
      return Files.isExecutable(executable(home)) && version.find() ? Integer.parseInt(version.group(1)) : 0;
    } catch (IOException e) {
      return 0;
    }
  }

  private static Path executable(Path home) {
    return home.resolve("bin/java").toAbsolutePath();
  }
}
