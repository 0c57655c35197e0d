package io.ottla.cli.client;

import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpHeaders;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import tools.jackson.databind.JsonNode;

/** A complete HTTP response and the server that sent it. */
public record Reply(URI server, int status, HttpHeaders headers, byte[] body) {
  private static final int THROTTLED = 42_901;
  /** Limits other than quotas have the same error code and a short delay, and do not end at a known time. */
  private static final Duration LONGEST_SHORT_DELAY = Duration.ofSeconds(10);

  /** Returns whether the status is 2xx. */
  public boolean ok() {
    return status / 100 == 2;
  }

  /** Parses the body as JSON. Throws a {@link CommandFailure} that names the server if the body is not JSON. */
  public JsonNode json() {
    try {
      return Json.parse(body);
    } catch (IOException e) {
      throw unexpectedBody("JSON");
    }
  }

  /** Returns the failure for a body that is not what an Ottla broker returns. */
  public CommandFailure unexpectedBody(String expected) {
    return new CommandFailure(ExitCode.FAILED,
        server + " returned status " + status + " with a body that is not " + expected,
        "check that the URL is the client port of an Ottla broker");
  }

  /** Returns the {@code error_code} of an error body, or the HTTP status if the body has none. */
  public int errorCode() {
    return errorBody().path("error_code").asInt(status);
  }

  /** Returns the {@code message} of an error body, or a generic message if the body has none. */
  public String errorMessage() {
    return errorBody().path("message").asString("HTTP status " + status);
  }

  /**
   * Returns the {@code outcome} of an error body, which indicates whether the request may have taken effect:
   * {@code refused}, {@code unknown}, or an empty string if the server does not report it.
   */
  public String outcome() {
    return errorBody().path("outcome").asString("");
  }

  /**
   * Returns the time until the user has repaid a large quota debt. A time limit for retries should start after this
   * delay, because no earlier retry on this server can succeed.
   */
  public Optional<Duration> quotaDelay() {
    return headers.firstValue("Retry-After").filter(text -> text.matches("[0-9]{1,9}") && errorCode() == THROTTLED)
        .map(text -> Duration.ofSeconds(Long.parseLong(text)))
        .filter(delay -> delay.compareTo(LONGEST_SHORT_DELAY) > 0);
  }

  public boolean hasErrorField(String member) {
    return errorBody().has(member);
  }

  private JsonNode errorBody() {
    try {
      return Json.parse(body);
    } catch (IOException e) {
      return Json.object();
    }
  }

  /** Returns the body as text, for use in error messages. */
  public String text() {
    return new String(body, StandardCharsets.UTF_8);
  }
}
