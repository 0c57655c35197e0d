package io.ottla.common.boot;

import io.ottla.common.config.ConfigException;
import java.io.File;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.logging.LoggingApplicationListener;
import org.springframework.boot.logging.LogFile;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;
import org.springframework.core.env.MapPropertySource;
import org.springframework.util.ResourceUtils;

/**
 * Checks the log file and the logging configuration before logging is initialized. If the log file is not writable, the
 * node logs to the console only and prints a one-line warning instead of Spring Boot's stack traces.
 */
final class LogFileCheck implements ApplicationListener<ApplicationEnvironmentPreparedEvent>, Ordered {
  /** Orders this listener after the settings are loaded and before logging is initialized. */
  @Override
  public int getOrder() {
    return LoggingApplicationListener.DEFAULT_ORDER - 1;
  }

  @Override
  public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
    LogFile log = LogFile.get(event.getEnvironment());
    if (log != null && !isWritable(new File(log.toString()).getAbsoluteFile())) {
      event.getEnvironment().getPropertySources().addFirst(new MapPropertySource("no log file",
          Map.of(LogFile.FILE_NAME_PROPERTY, "", LogFile.FILE_PATH_PROPERTY, "")));
    }
    requireReadable(event.getEnvironment().getProperty(LoggingApplicationListener.CONFIG_PROPERTY));
  }

  private static boolean isWritable(File file) {
    try {
      Files.createDirectories(file.toPath().getParent());
      new FileOutputStream(file, true).close();
      return true;
    } catch (IOException e) {
      System.err
          .println("ottla: logging.file: cannot write " + file + " (" + e + "); the log goes to the console only");
      return false;
    }
  }

  private static void requireReadable(@Nullable String configuration) {
    if (configuration != null && !configuration.isBlank()) {
      try {
        ResourceUtils.getURL(configuration.strip()).openStream().close();
      } catch (IOException e) {
        throw new ConfigException("logging.config: cannot read " + configuration + " (" + e.getMessage() + ")");
      }
    }
  }
}
