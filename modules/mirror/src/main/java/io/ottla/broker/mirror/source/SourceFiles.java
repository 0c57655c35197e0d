package io.ottla.broker.mirror.source;

import io.ottla.common.config.HostAndPort;
import io.ottla.common.metadata.TopicName;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the files in {@code mirror.sources.dir}. No error contains a value, because any line may be a secret. */
public final class SourceFiles {
  private static final int MAX_BYTES = 1024 * 1024;
  private static final String BOOTSTRAP = "bootstrap.servers";
  private static final Set<String> PROTOCOLS = Set.of("PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL");
  private static final List<String> FILES =
      Stream.concat(Stream.of("ssl.truststore.location", "ssl.keystore.location"), OAuthLogins.FILES.stream()).toList();
  private static final Pattern JOINED_SETTING = Pattern.compile("(ssl|sasl)\\.[a-z.]{1,80}\\s*=");

  private final @Nullable Path directory;

  public SourceFiles(@Nullable Path directory) {
    this.directory = directory;
  }

  /** Throws INVALID_MIRROR_SOURCE if the file is missing or invalid. */
  public SourceSettings read(String name) {
    if (TopicName.problem(name).isPresent()) {
      throw SourceErrors.of("A source's name must have 1 to " + TopicName.MAX_LENGTH + " letters, digits, '.', '_' "
          + "or '-'. It names a file in the brokers' mirror.sources.dir.");
    }
    if (directory == null) {
      throw SourceErrors.of("This broker has no sources. Set mirror.sources.dir on all brokers.");
    }
    String file = name + ".properties";
    Map<String, String> properties = load(directory.resolve(file));
    String protocol = properties.getOrDefault("security.protocol", "PLAINTEXT").toUpperCase(Locale.ROOT);
    if (!PROTOCOLS.contains(protocol)) {
      throw SourceErrors.of("In " + file + ", security.protocol must be PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL.");
    }
    properties.put("security.protocol", protocol);
    properties.forEach((key, value) -> requireEffective(file, key, value, protocol));
    List<Long> versions = new ArrayList<>();
    for (String key : FILES) {
      String location = properties.get(key);
      if (location != null) {
        try {
          Path path = directory.resolve(location);
          versions.add(Files.getLastModifiedTime(path).toMillis());
          properties.put(key, path.toString());
        } catch (IOException | InvalidPathException e) {
          throw SourceErrors.of("In " + file + ", " + key + " names a file that this broker cannot read.");
        }
      }
    }
    return new SourceSettings(name, bootstrap(file, properties), Map.copyOf(properties), versions);
  }

  private static Map<String, String> load(Path path) {
    Properties parsed = new Properties();
    try (InputStream in = Files.newInputStream(path)) {
      byte[] bytes = in.readNBytes(MAX_BYTES + 1);
      if (bytes.length > MAX_BYTES) {
        throw SourceErrors.of(path.getFileName() + " is larger than 1 MiB.");
      }
      parsed.load(new StringReader(decode(bytes)));
    } catch (NoSuchFileException e) {
      throw SourceErrors.of("This broker has no file " + path.getFileName() + " in mirror.sources.dir.");
    } catch (IOException e) {
      throw SourceErrors.of("This broker cannot read " + path.getFileName() + " in mirror.sources.dir.");
    } catch (IllegalArgumentException e) {
      throw SourceErrors.of(path.getFileName() + " has an invalid escape sequence. Write each backslash twice.");
    }
    Map<String, String> properties = new HashMap<>();
    parsed.stringPropertyNames().forEach(key -> properties.put(key, parsed.getProperty(key).strip()));
    return properties;
  }

  /** Accepts UTF-8 and UTF-16 with a byte order mark, and otherwise the ISO 8859-1 that Kafka's tools assume. */
  private static String decode(byte[] bytes) {
    boolean utf16 = bytes.length >= 2 && (bytes[0] & 0xFE) == 0xFE && (bytes[1] & 0xFE) == 0xFE;
    try {
      String text = (utf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8).newDecoder()
          .decode(ByteBuffer.wrap(bytes)).toString();
      return text.startsWith("\uFEFF") ? text.substring(1) : text;
    } catch (CharacterCodingException e) {
      return new String(bytes, StandardCharsets.ISO_8859_1);
    }
  }

  private static void requireEffective(String file, String key, String value, String protocol) {
    // A password on its own line is parsed as a key without a value.
    String shown = !value.isEmpty() && key.matches("[a-z]+([.][a-z0-9]+){1,8}") ? key : "a line";
    if ((key.startsWith("ssl.") && !protocol.endsWith("SSL"))
        || (key.startsWith("sasl.") && !protocol.startsWith("SASL"))) {
      throw SourceErrors.of("In " + file + ", " + shown + " has no effect with security.protocol=" + protocol + ".");
    }
    if (!key.equals(BOOTSTRAP) && !SourceChannels.isSetting(key)) {
      throw SourceErrors.of("In " + file + ", " + shown + " is not a setting of a source. The file may have only "
          + "bootstrap.servers, security.protocol, and Kafka's settings ssl.* and sasl.*.");
    }
    // The TLS library's errors quote all values except the secret ones.
    if (!SourceChannels.isSecret(key) && JOINED_SETTING.matcher(value).find()) {
      throw SourceErrors.of("In " + file + ", the value of " + key + " contains another setting. Write each setting "
          + "on its own line.");
    }
  }

  private static List<HostAndPort> bootstrap(String file, Map<String, String> properties) {
    try {
      List<HostAndPort> addresses = Arrays.stream(properties.getOrDefault(BOOTSTRAP, "").split(",", -1))
          .map(String::strip).filter(entry -> !entry.isEmpty())
          .map(entry -> HostAndPort.valueOf(entry.replaceFirst("^\\w+://", "").replaceAll("[\\[\\]]", ""))).toList();
      if (!addresses.isEmpty() && addresses.stream().allMatch(one -> one.host().matches("[\\w.:%-]+"))) {
        return addresses;
      }
    } catch (IllegalArgumentException e) {
      // Reported below, without the value.
    }
    throw SourceErrors.of("In " + file + ", bootstrap.servers must be a list of host:port.");
  }
}
