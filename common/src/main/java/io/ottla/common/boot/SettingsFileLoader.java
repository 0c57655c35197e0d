package io.ottla.common.boot;

import io.ottla.common.config.ConfigException;
import io.ottla.formats.text.TextDecoder;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.env.PropertiesPropertySourceLoader;
import org.springframework.boot.env.PropertySourceLoader;
import org.springframework.boot.env.YamlPropertySourceLoader;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.PropertySource;
import org.springframework.core.io.FileSystemResource;
import org.springframework.core.io.Resource;
import org.yaml.snakeyaml.error.Mark;
import org.yaml.snakeyaml.error.MarkedYAMLException;

/**
 * Loads settings files with Spring Boot's loaders. If a file cannot be read, the error names the file and, for YAML
 * syntax errors, the line.
 */
@Order(Ordered.HIGHEST_PRECEDENCE)
final class SettingsFileLoader implements PropertySourceLoader {
  private final PropertySourceLoader yaml = new YamlPropertySourceLoader();
  private final PropertySourceLoader properties = new PropertiesPropertySourceLoader();

  /** Returns the extensions in Spring Boot's order, which determines the precedence of the files. */
  @Override
  public String[] getFileExtensions() {
    return new String[] {"properties", "xml", "yml", "yaml"};
  }

  @Override
  public List<PropertySource<?>> load(String name, Resource file) throws IOException {
    String path = path(file);
    try {
      if (path.matches(".*\\.ya?ml")) {
        return yaml.load(name, file);
      }
      return properties.load(name, path.endsWith(".xml") ? file : withoutByteOrderMark(file));
    } catch (MarkedYAMLException e) {
      Mark mark = e.getProblemMark();
      throw new ConfigException(path + ", line " + (mark.getLine() + 1) + ": " + oneLine(e.getProblem()));
    } catch (IOException | RuntimeException e) {
      throw new ConfigException(path + " cannot be read: "
          + (e.getCause() instanceof CharacterCodingException ? "it is not UTF-8"
              : oneLine(String.valueOf(e.getMessage()))));
    }
  }

  /** Spring Boot reads properties as ISO 8859-1, so a file in another encoding is converted to ASCII with escapes. */
  private static Resource withoutByteOrderMark(Resource file) throws IOException {
    byte[] bytes = file.getContentAsByteArray();
    if (!TextDecoder.hasMark(bytes)) {
      return file;
    }
    String ascii = TextDecoder.decode(bytes, null).chars()
        .mapToObj(c -> c < 0x80 ? Character.toString(c) : "\\u%04x".formatted(c)).collect(Collectors.joining());
    return new FileSystemResource(path(file)) {
      @Override
      public InputStream getInputStream() {
        return new ByteArrayInputStream(ascii.getBytes(StandardCharsets.US_ASCII));
      }
    };
  }

  /** Returns the absolute path of the file for error messages, or a description if the resource is not a file. */
  static String path(@Nullable Resource file) {
    try {
      return file != null && file.isFile() ? file.getFile().getAbsoluteFile().toPath().normalize().toString()
          : String.valueOf(file);
    } catch (IOException e) {
      return String.valueOf(file);
    }
  }

  private static String oneLine(String text) {
    return text.strip().replaceAll("\\s+", " ");
  }
}
