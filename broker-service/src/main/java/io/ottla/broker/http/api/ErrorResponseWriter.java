package io.ottla.broker.http.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ottla.broker.admission.ThrottledException;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.error.Outcome;
import io.ottla.common.http.HttpError;
import io.ottla.common.memory.ExceedsBudgetException;
import io.ottla.common.tomcat.AnyHostProtocol;
import io.ottla.formats.json.JsonDefaults;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntConsumer;
import tools.jackson.databind.ObjectMapper;

/**
 * Writes error responses: {@code {"error_code":40401,"message":"…","outcome":"refused"}}. The outcome is
 * {@code refused} if the request certainly changed nothing, and otherwise {@code unknown}.
 */
public final class ErrorResponseWriter {
  /** Request attribute with the media type of the successful response, if it is not the path's default. */
  public static final String RESPONSE_TYPE = "io.ottla.answer.type";

  private static final ObjectMapper JSON = JsonDefaults.mapper().build();
  private static final byte[] CODE = JsonBytes.ascii("{\"error_code\":");
  private static final byte[] MESSAGE = JsonBytes.ascii(",\"message\":");
  private static final byte[] REFUSED = JsonBytes.ascii(",\"outcome\":\"refused\"");
  private static final byte[] UNKNOWN = JsonBytes.ascii(",\"outcome\":\"unknown\"");
  /** The read-only HTTP methods. A failed request with such a method has certainly changed nothing. */
  private static final Set<String> SAFE_METHODS = Set.of("GET", "HEAD", "OPTIONS", "TRACE");

  private ErrorResponseWriter() {
  }

  /** Returns the JSON field {@code outcome}, which reports whether a request may have taken effect, after a comma. */
  public static byte[] outcome(Outcome outcome) {
    return outcome == Outcome.REFUSED ? REFUSED : UNKNOWN;
  }

  /** Starts an error body with the fields that every error has. The caller must append the closing brace. */
  public static JsonBytes begin(int errorCode, String message, Outcome outcome) {
    return new JsonBytes(256).raw(CODE).number(errorCode).raw(MESSAGE).string(message).raw(outcome(outcome));
  }

  public static JsonBytes body(int errorCode, String message, Outcome outcome, Map<String, Object> details) {
    JsonBytes body = begin(errorCode, message, outcome);
    details.forEach(
        (name, value) -> body.raw(',').string(name).raw(':').raw(JSON.valueToTree(value).toString().getBytes(UTF_8)));
    return body.raw('}');
  }

  /** Returns a generic JSON error body for an HTTP status. */
  public static String bodyOfStatus(int status) {
    return body(status, message(status), status < 500 ? Outcome.REFUSED : Outcome.UNKNOWN, Map.of()).toString();
  }

  /** Replaces the response with an error in the listener's format, unless the response is already committed. */
  public static void write(HttpServletRequest request, HttpServletResponse response, OttlaException cause)
      throws IOException {
    OttlaException failure = cause instanceof ExceedsBudgetException exceeds ? exceeds.forClient() : cause;
    write(request, response, ApiPath.isRegistry(request.getRequestURI()) ? ofRegistry(failure.code())
        : HttpError.of(failure.code(), ClientListener.of(request).dialect()), failure);
  }

  /** Replaces the numbers that the clients of a schema registry would misread, such as 40901 (incompatible schema). */
  private static HttpError ofRegistry(ErrorCode code) {
    return HttpError.of(switch (code) {
      case INVALID_UPDATE_VERSION, INVALID_CLUSTER_ID, STALE_BROKER_EPOCH, UNKNOWN_BROKER -> ErrorCode.BUSY;
      default -> code;
    });
  }

  static void write(HttpServletRequest request, HttpServletResponse response, HttpError error, OttlaException failure)
      throws IOException {
    if (response.isCommitted()) {
      return;
    }
    ApiFilter.countError(request, error.errorCode());
    response.resetBuffer();
    Outcome outcome = SAFE_METHODS.contains(request.getMethod()) ? Outcome.REFUSED : failure.code().outcome();
    ClientListener listener = ClientListener.of(request);
    JsonBytes body = body(listener.errorCode(error), listener.message(request, error.errorCode(), failure.getMessage()),
        outcome, listener.details(failure));
    int status = error.status();
    if ((status == 429 || status == 503) && TailType.requestedBy(request) == TailType.EVENT_STREAM) {
      writeAsEvent(response, body, failure instanceof ThrottledException throttled ? throttled.waitSeconds() : 1);
      return;
    }
    response.setStatus(status);
    response.setContentType(type(request, status));
    response.setContentLength(body.length());
    if (failure instanceof ThrottledException throttled) {
      response.setHeader("Retry-After", Long.toString(throttled.waitSeconds()));
    } else if (status == 503 || status == 429) {
      response.setHeader("Retry-After", "1");
    }
    body.writeTo(response.getOutputStream());
    response.flushBuffer();
  }

  /** Reports a temporary error with status 200, because a browser's EventSource never retries any other status. */
  private static void writeAsEvent(HttpServletResponse response, JsonBytes error, long retrySeconds)
      throws IOException {
    String text = "retry: " + 1000 * Math.max(1, retrySeconds) + "\n\nevent: failure\ndata: " + error + "\n\n";
    JsonBytes events = JsonBytes.forLines(text.length(), null).raw(text.getBytes(UTF_8));
    response.setStatus(HttpServletResponse.SC_OK);
    response.setContentType(TailType.EVENT_STREAM.contentType());
    response.setHeader("X-Accel-Buffering", "no");
    response.setContentLength(events.length());
    events.writeTo(response.getOutputStream());
    response.flushBuffer();
  }

  /** Returns a function that counts and formats the errors of a read that outlives its request. */
  public static Function<OttlaException, String> detached(HttpServletRequest request) {
    ClientListener listener = ClientListener.of(request);
    IntConsumer counter = ApiFilter.errorCounter(request);
    return failure -> {
      HttpError error = HttpError.of(failure.code(), listener.dialect());
      counter.accept(error.errorCode());
      return body(listener.errorCode(error), failure.getMessage(), Outcome.REFUSED, listener.details(failure))
          .toString();
    };
  }

  private static String type(HttpServletRequest request, int status) {
    Object chosen = status == 406 || status == 415 ? null : request.getAttribute(RESPONSE_TYPE);
    return chosen instanceof String type ? type : MediaTypes.defaultFor(request.getRequestURI());
  }

  /** Returns the message for a request that Tomcat or Spring rejects before a controller sees it. */
  public static String message(int status) {
    return switch (status) {
      case 400 -> "The request is malformed.";
      case 404 -> "No resource exists at this path.";
      case 405 -> "This method is not allowed on this path.";
      case 406 -> "None of the media types in the Accept header is available.";
      case 408 -> "The request took too long to arrive.";
      case 413 -> "The request is too large.";
      case 414 -> "The request target is too long.";
      case 415 -> "The content type is not supported here.";
      case 417 -> "The expectation cannot be met.";
      case 431 -> "The request has more than " + AnyHostProtocol.MAX_HEADERS + " headers, or its request line and "
          + "headers exceed the limit of 16 KB. Send many record headers in a JSON body instead. If the request has an "
          + "access token, configure the issuer to put fewer groups or claims in it.";
      case 501 -> "This method is not implemented.";
      case 503 -> "The server is temporarily unable to handle the request.";
      case 505 -> "This HTTP version is not supported.";
      default -> status < 500 ? "The request was rejected." : "Internal server error.";
    };
  }
}
