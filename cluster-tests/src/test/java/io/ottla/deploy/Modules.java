package io.ottla.deploy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The Maven modules that the root POM lists. All paths are relative to the project's root. */
final class Modules {
  private static final Pattern MODULE = Pattern.compile("<module>(.*)</module>");

  private Modules() {
  }

  static List<String> all() throws IOException {
    return MODULE.matcher(pomOf(".")).results().map(module -> module.group(1)).toList();
  }

  static String pomOf(String module) throws IOException {
    return Files.readString(Script.ROOT.resolve(module).resolve("pom.xml"));
  }

  /** Returns the Java files below a directory of each module, such as {@code src/main}. */
  static Map<Path, String> sources(String directory) throws IOException {
    return sources(all(), directory);
  }

  static Map<Path, String> sources(List<String> modules, String directory) throws IOException {
    Map<Path, String> sources = new TreeMap<>();
    for (String module : modules) {
      Path start = Script.ROOT.resolve(module).resolve(directory);
      if (Files.isDirectory(start)) {
        try (Stream<Path> files = Files.walk(start)) {
          for (Path file : files.filter(one -> one.toString().endsWith(".java")).toList()) {
            sources.put(Script.ROOT.relativize(file), Files.readString(file));
          }
        }
      }
    }
    return sources;
  }
}
