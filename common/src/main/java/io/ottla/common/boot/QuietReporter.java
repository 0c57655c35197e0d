package io.ottla.common.boot;

import org.springframework.boot.SpringBootExceptionReporter;

/**
 * Suppresses Spring Boot's long report of a start-up failure. {@link NodeApplication} reports the failure in one line
 * instead.
 */
final class QuietReporter implements SpringBootExceptionReporter {
  @Override
  public boolean reportException(Throwable failure) {
    return true;
  }
}
