package io.ottla.broker.http.api;

import io.ottla.common.error.OttlaException;
import io.ottla.common.error.Outcome;
import io.ottla.common.http.HttpError;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The shape of every error: {@code {"error_code":40401,"message":"…","outcome":"refused"}}. {@code outcome} says
 * whether the request changed anything: certainly not ({@code refused}), or that is not known ({@code unknown}).
 */
public final class ErrorAnswer {
  /** Request attribute with the media type the success would have had, when it is not the path's natural one. */
  public static final String ANSWER_TYPE = "io.ottla.answer.type";

  private static final byte[] CODE = JsonBytes.ascii("{\"error_code\":");
  private static final byte[] MESSAGE = JsonBytes.ascii(",\"message\":");
  private static final byte[] REFUSED = JsonBytes.ascii(",\"outcome\":\"refused\"");
  private static final byte[] UNKNOWN = JsonBytes.ascii(",\"outcome\":\"unknown\"");
  /** Requests that change nothing, whatever becomes of them. */
  private static final Set<String> SAFE_METHODS = Set.of("GET", "HEAD", "OPTIONS", "TRACE");

  private ErrorAnswer() {
  }

  /** The member that tells the outcome, with a comma before it. */
  public static byte[] outcome(Outcome outcome) {
    return outcome == Outcome.REFUSED ? REFUSED : UNKNOWN;
  }

  /** The members that every error has, without the brace at the end. */
  public static JsonBytes begin(int errorCode, String message, Outcome outcome) {
    return new JsonBytes(256).raw(CODE).number(errorCode).raw(MESSAGE).string(message).raw(outcome(outcome));
  }

  /** The body of an error. */
  static JsonBytes body(int errorCode, String message, Outcome outcome, Map<String, Object> details) {
    JsonBytes body = begin(errorCode, message, outcome);
    details.forEach((name, value) -> {
      body.raw(',').string(name).raw(':');
      switch (value) {
        case Number number -> body.number(number.longValue());
        case List<?> texts -> texts(body, texts);
        default -> body.string(value.toString());
      }
    });
    return body.raw('}');
  }

  private static void texts(JsonBytes body, List<?> texts) {
    char before = '[';
    for (Object text : texts) {
      body.raw(before).string(text.toString());
      before = ',';
    }
    body.raw(']');
  }

  /**
   * Replaces whatever was about to be answered; nothing happens when the answer is on its way already.
   *
   * @param outcome what is known about a request that could have changed something
   */
  static void write(HttpServletRequest request, HttpServletResponse response, int status, int errorCode,
      String message, Outcome outcome, Map<String, Object> details) throws IOException {
    if (response.isCommitted()) {
      return;
    }
    ApiFilter.countError(request, errorCode);
    response.resetBuffer();
    Outcome told = SAFE_METHODS.contains(request.getMethod()) ? Outcome.REFUSED : outcome;
    ClientListener listener = ClientListener.of(request);
    JsonBytes body = body(listener.errorCode(status, errorCode), listener.message(request, errorCode, message), told,
        details);
    response.setStatus(status);
    response.setContentType(type(request, status));
    response.setContentLength(body.length());
    if (status == 503 || (status == 429 && !response.containsHeader("Retry-After"))) {
      response.setHeader("Retry-After", "1");
    }
    body.writeTo(response.getOutputStream());
    response.flushBuffer();
  }

  /** Writes the error response for a failure, in the dialect of the request's listener. */
  public static void write(HttpServletRequest request, HttpServletResponse response, OttlaException failure)
      throws IOException {
    ClientListener listener = ClientListener.of(request);
    HttpError error = HttpError.of(failure.code(), listener.dialect());
    write(request, response, error.status(), error.errorCode(), failure.getMessage(), failure.code().outcome(),
        listener.details(failure));
  }

  private static String type(HttpServletRequest request, int status) {
    Object chosen = status == 406 || status == 415 ? null : request.getAttribute(ANSWER_TYPE);
    return chosen instanceof String type ? type : MediaTypes.natural(request.getRequestURI());
  }
}
