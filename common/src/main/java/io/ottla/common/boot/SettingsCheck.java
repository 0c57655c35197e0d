package io.ottla.common.boot;

import io.ottla.common.config.NodeSettings;
import java.util.ArrayList;
import java.util.List;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.logging.LoggingApplicationListener;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;

/** Implements {@code ottla server --dry-run}: prints the invalid settings, and exits before anything is written. */
final class SettingsCheck implements ApplicationListener<ApplicationEnvironmentPreparedEvent>, Ordered {
  static final String PROPERTY = "ottla.check.settings";
  /** Differs from the exit code of a JVM that cannot start. */
  static final int EXIT_INVALID = 78;

  /** Orders this listener after the settings are loaded and before logging creates any file. */
  @Override
  public int getOrder() {
    return LoggingApplicationListener.DEFAULT_ORDER - 1;
  }

  @Override
  public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
    List<String> problems = new ArrayList<>(NodeSettings.problems(event.getEnvironment()));
    problems.addAll(LibraryLogLevels.problems(event.getEnvironment()));
    problems.forEach(problem -> System.err.println("ottla: " + problem));
    System.exit(problems.isEmpty() ? 0 : EXIT_INVALID);
  }
}
