package io.ottla.cli.local;

import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.formats.text.TextDecoder;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The properties file of {@code ottla server}. This class reads only the roles, which select the application. The node
 * reads the file itself, so that its passwords stay off the command line, and reports missing and invalid settings.
 */
public final class SettingsFile {
  private static final String ROLES = "process.roles";
  private static final int MAX_BYTES = 1 << 20;
  /** Spring Boot interprets these characters in the location of a file. */
  private static final Pattern RESERVED = Pattern.compile("[,;*#?%\\[\\]\\\\]|\\$\\{");

  private final Path path;
  private final String roles;

  private SettingsFile(Path path, String roles) {
    this.path = path;
    this.roles = roles;
  }

  /** Reads the file, or fails with the reason why a node could not read it as intended. */
  public static SettingsFile read(Path given) {
    Path path = given.toAbsolutePath();
    Matcher reserved = RESERVED.matcher(path.toString());
    if (reserved.find())
      throw failure(path, "has '" + reserved.group() + "' in its path", "rename or move the file");
    if (path.toString().matches(".*\\.(ya?ml|xml)"))
      throw failure(path, "is not a properties file", "write one NAME=VALUE per line, in a file named *.properties");
    Properties settings = new Properties();
    try {
      if (!Files.isRegularFile(path.toRealPath()) || Files.size(path) > MAX_BYTES)
        throw failure(path, "is not a regular file of at most 1 MiB", "");
      settings.load(new StringReader(text(path)));
    } catch (AccessDeniedException e) {
      throw failure(path, "is not readable for the user " + System.getProperty("user.name"), "");
    } catch (IOException | IllegalArgumentException e) {
      throw Files.exists(path) ? failure(path, "cannot be read: " + e.getMessage(), "")
          : failure(path, "does not exist", "the archive has sample files in config/");
    }
    return new SettingsFile(path, settings.getProperty(ROLES, ""));
  }

  /** Without a byte order mark, a node reads ISO 8859-1, and would silently garble a path that is in UTF-8. */
  private static String text(Path path) throws IOException {
    byte[] bytes = Files.readAllBytes(path);
    if (TextDecoder.hasMark(bytes))
      return TextDecoder.decode(bytes, null);
    String text = new String(bytes, StandardCharsets.ISO_8859_1);
    List<String> lines = text.lines().map(String::strip).toList();
    for (int i = 0; i < lines.size(); i++) {
      String line = lines.get(i);
      if (!line.startsWith("#") && !line.startsWith("!") && line.chars().anyMatch(c -> c == 0 || c > 0x7f)) {
        throw failure(path, "has a character other than ASCII in line " + (i + 1),
            "write it as \\uXXXX, or save the file as UTF-8 with a byte order mark");
      }
    }
    return text;
  }

  private static CommandFailure failure(Path path, String problem, String hint) {
    return new CommandFailure(ExitCode.FAILED, "the settings file " + path + " " + problem, hint);
  }

  /**
   * Returns the application for the node's roles. If they are missing or invalid, it returns the controller, which then
   * exits with the cause, such as a misspelled name.
   */
  public App app(Map<String, String> environment) {
    String value = environment.getOrDefault("OTTLA_PROCESS_ROLES", roles);
    if (value.contains("${"))
      throw failure(path, "has a placeholder in " + ROLES, "write the roles, or set OTTLA_PROCESS_ROLES");
    Set<String> named = Arrays.stream(value.toLowerCase(Locale.ROOT).split(",")).map(String::strip)
        .filter(role -> !role.isEmpty()).collect(Collectors.toSet());
    return Arrays.stream(App.values()).filter(app -> named.equals(Set.copyOf(app.roles()))).findFirst()
        .orElse(App.CONTROLLER);
  }

  /** Returns the node's argument for this file. The suffix makes Spring Boot accept any file name extension. */
  public String argument() {
    return "--spring.config.additional-location=file:" + path + "[.properties]";
  }
}
