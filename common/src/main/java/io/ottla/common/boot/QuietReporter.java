package io.ottla.common.boot;

import org.springframework.boot.SpringBootExceptionReporter;

/** Suppresses Spring Boot's long start-up failure report; {@link NodeApplication} prints one line instead. */
final class QuietReporter implements SpringBootExceptionReporter {
  @Override
  public boolean reportException(Throwable failure) {
    return true;
  }
}
