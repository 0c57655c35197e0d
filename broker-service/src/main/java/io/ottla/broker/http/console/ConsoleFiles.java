package io.ottla.broker.http.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ottla.common.wire.WireJson;
import io.ottla.formats.security.Digests;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import org.springframework.core.io.ClassPathResource;
import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;
import org.springframework.core.io.support.PropertiesLoaderUtils;

/**
 * The console's files and those of its libraries, read once from the class path. Their URLs contain a hash of all
 * contents, so browsers may cache them permanently. Immutable.
 */
final class ConsoleFiles {
  private static final String PAGE = "index.html";
  private static final Map<String, String> TYPES = Map.of("js", "text/javascript;charset=utf-8", "css",
      "text/css;charset=utf-8", "svg", "image/svg+xml");
  /** The modules of each library that browsers need. The import map resolves the library's name to the first one. */
  private static final List<Library> LIBRARIES = List.of(
      new Library("lit", "org.mvnpm/lit", "_static/lit/VERSION/", List.of("index.js", "directives/repeat.js")),
      new Library("lit-html", "org.mvnpm/lit-html", "_static/lit-html/VERSION/",
          List.of("lit-html.js", "is-server.js", "directive.js", "directive-helpers.js", "directives/repeat.js")),
      new Library("lit-element", "org.mvnpm/lit-element", "_static/lit-element/VERSION/", List.of("lit-element.js")),
      new Library("@lit/reactive-element", "org.mvnpm.at.lit/reactive-element", "_static/reactive-element/VERSION/",
          List.of("reactive-element.js", "css-tag.js")),
      new Library("uplot", "org.webjars.npm/uplot", "webjars/uplot/VERSION/dist/",
          List.of("uPlot.esm.js", "uPlot.min.css")));

  private final SortedMap<String, Asset> assets = new TreeMap<>();
  private final String directory;
  private final String page;
  private final String policy;

  private record Library(String name, String artifact, String location, List<String> files) {}

  record Asset(String type, byte[] plain, byte[] gzipped) {}

  ConsoleFiles() {
    SortedMap<String, byte[]> files;
    try {
      files = read();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the console's files", e);
    }
    MessageDigest all = Digests.sha256();
    files.forEach((name, content) -> {
      all.update(name.getBytes(UTF_8));
      all.update(content);
      String type = TYPES.get(name.substring(name.lastIndexOf('.') + 1));
      if (type != null) {
        assets.put(name, new Asset(type, content, gzip(content)));
      }
    });
    directory = "assets/" + HexFormat.of().formatHex(all.digest(), 0, 8);
    String imports = importMap();
    page = new String(Objects.requireNonNull(files.get(PAGE)), UTF_8)
        .replace("{{imports}}", "<script type=\"importmap\">" + imports + "</script>")
        .replace("{{styles}}", assets.keySet().stream().filter(name -> name.endsWith(".css"))
            .map(name -> "<link rel=\"stylesheet\" href=\"{{assets}}/" + name + "\">").collect(Collectors.joining()))
        .replace("{{assets}}", directory);
    // Browsers accept an import map only inline, so the policy names its hash.
    policy = "default-src 'none'; script-src 'self' 'sha256-"
        + Base64.getEncoder().encodeToString(Digests.sha256().digest(imports.getBytes(UTF_8)))
        + "'; style-src 'self'; img-src 'self' data:; connect-src 'self'; font-src 'self'; base-uri 'self'; "
        + "form-action 'self'; frame-ancestors 'none'; require-trusted-types-for 'script'";
  }

  private static SortedMap<String, byte[]> read() throws IOException {
    PathMatchingResourcePatternResolver resolver = new PathMatchingResourcePatternResolver();
    SortedMap<String, byte[]> files = new TreeMap<>();
    for (Resource file : resolver.getResources("classpath:io/ottla/console/**/*.*")) {
      files.put(file.getURL().toString().replaceFirst(".*io/ottla/console/", ""), file.getContentAsByteArray());
    }
    for (Library library : LIBRARIES) {
      String version = PropertiesLoaderUtils
          .loadProperties(new ClassPathResource("META-INF/maven/" + library.artifact() + "/pom.properties"))
          .getProperty("version");
      String location = "META-INF/resources/" + library.location().replace("VERSION", version);
      for (String name : library.files()) {
        files.put("lib/" + library.name() + "/" + name, new ClassPathResource(location + name).getContentAsByteArray());
      }
    }
    return files;
  }

  private String importMap() {
    Map<String, String> imports = new TreeMap<>();
    for (Library library : LIBRARIES) {
      String root = "./" + directory + "/lib/" + library.name() + "/";
      imports.put(library.name(), root + library.files().getFirst());
      imports.put(library.name() + "/", root);
    }
    return new String(WireJson.write(Map.of("imports", imports)), UTF_8);
  }

  private static byte[] gzip(byte[] content) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (GZIPOutputStream out = new GZIPOutputStream(bytes)) {
      out.write(content);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return bytes.toByteArray();
  }

  /** Returns the file at a path below {@code /console/}, or null if this build has none. */
  @Nullable
  Asset asset(String path) {
    return path.startsWith(directory + "/") ? assets.get(path.substring(directory.length() + 1)) : null;
  }

  /** @param base the URL of {@code /console/}, relative to the page */
  byte[] page(String base) {
    return page.replace("{{base}}", base).getBytes(UTF_8);
  }

  /** Returns the content security policy of the page. */
  String policy() {
    return policy;
  }
}
