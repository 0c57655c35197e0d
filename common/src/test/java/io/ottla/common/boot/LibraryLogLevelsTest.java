package io.ottla.common.boot;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerConfiguration;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

class LibraryLogLevelsTest {
  @ParameterizedTest
  @CsvSource({"logging.level.org.apache.coyote, trace, true", "LOGGING_LEVEL_ORG_APACHE_COYOTE, INFO, true",
      "logging.level.org.apache.coyote.http11.Http11InputBuffer, debug, true",
      "logging.level.org.apache.coyote, warn, false", "logging.level.root, debug, false",
      "logging.level.org.apache, debug, false", "logging.level.reactors, debug, false",
      "logging.level.io.ottla, trace, false"})
  void aLowLevelForALibraryThatLogsRequestsIsRejected(String name, String level, boolean rejected) {
    StandardEnvironment environment = new StandardEnvironment();
    environment.getPropertySources()
        .addFirst(new SystemEnvironmentPropertySource("test-systemEnvironment", Map.of(name, level)));

    assertThat(LibraryLogLevels.problems(environment)).hasSize(rejected ? 1 : 0)
        .allMatch(problem -> problem.startsWith("logging.level.org.apache.coyote"));
  }

  @Test
  void theLibrariesThatLogRequestsDoNotFollowALoweredAncestor() {
    LoggingSystem logging = LoggingSystem.get(getClass().getClassLoader());
    Map<String, LoggerConfiguration> before = new HashMap<>();
    logging.getLoggerConfigurations().forEach(logger -> before.put(logger.getName(), logger));
    try {
      logging.setLogLevel("org.apache", LogLevel.TRACE);
      logging.setLogLevel("org.apache.coyote.sample", LogLevel.DEBUG);
      logging.setLogLevel("org.apache.tomcat", LogLevel.OFF);

      LibraryLogLevels.limit(logging);

      assertThat(List.of("org.apache.coyote.http11.Http11InputBuffer", "org.apache.coyote.sample.Part"))
          .map(LoggerFactory::getLogger).allMatch(logger -> logger.isWarnEnabled() && !logger.isInfoEnabled());
      assertThat(LoggerFactory.getLogger("org.apache.tomcat").isErrorEnabled()).isFalse();
      assertThat(LoggerFactory.getLogger("org.apache.sample").isTraceEnabled()).isTrue();
    } finally {
      logging.getLoggerConfigurations().stream().map(LoggerConfiguration::getName).forEach(name -> {
        LoggerConfiguration earlier = before.get(name);
        logging.setLogLevel(name, earlier == null ? null : earlier.getConfiguredLevel());
      });
    }
  }
}
