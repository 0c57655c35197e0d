package io.ottla.common.boot;

import io.ottla.common.metadata.settings.LogLevels;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerConfiguration;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.core.env.Environment;

/**
 * Keeps a node's own configuration from making libraries log credentials and records. {@link LogLevels} does the same
 * for the cluster's settings.
 */
final class LibraryLogLevels {
  /** The loggers of the libraries that log the headers or bodies of requests and responses below the level warn. */
  private static final List<String> LIBRARIES = List.of("org.apache.catalina", "org.apache.coyote", "org.apache.tomcat",
      "org.springframework.web", "_org.springframework.web", "org.springframework.http",
      "org.springframework.core.codec", "org.springframework.security", "reactor", "io.netty", "software.amazon",
      "org.apache.kafka", "com.networknt", "jdk.httpclient", "jdk.internal.httpclient", "sun.net.www", "javax.net.ssl");
  private static final Set<String> VERBOSE = Set.of("trace", "debug", "info");

  private LibraryLogLevels() {
  }

  /** Returns an error for each setting that gives one of the libraries, or a part of it, a level below warn. */
  static List<String> problems(Environment environment) {
    return Binder.get(environment).bind("logging.level", Bindable.mapOf(String.class, String.class)).orElse(Map.of())
        .entrySet().stream()
        .filter(one -> logsRequests(one.getKey()) && VERBOSE.contains(one.getValue().strip().toLowerCase(Locale.ROOT)))
        .map(one -> LogLevels.PREFIX + one.getKey() + "=" + one.getValue()
            + " would log credentials and records; use warn, error or off, or lower the level of io.ottla instead")
        .sorted().toList();
  }

  /** Sets to warn each of the libraries' loggers that has got a lower level indirectly, as from the root logger. */
  static void limit(LoggingSystem logging) {
    Stream.concat(LIBRARIES.stream(), logging.getLoggerConfigurations().stream().map(LoggerConfiguration::getName))
        .filter(name -> logsRequests(name) && LoggerFactory.getLogger(name).isInfoEnabled())
        .forEach(name -> logging.setLogLevel(name, LogLevel.WARN));
  }

  private static boolean logsRequests(String logger) {
    return LIBRARIES.stream().anyMatch(library -> (logger + ".").startsWith(library + "."));
  }
}
