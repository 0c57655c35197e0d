package io.ottla.broker.http.api;

import static java.util.Objects.requireNonNullElse;

import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import io.ottla.common.http.HttpError;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import jakarta.validation.ConstraintViolation;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.validation.FieldError;
import org.springframework.web.ErrorResponse;
import org.springframework.web.HttpRequestMethodNotSupportedException;
import org.springframework.web.bind.MethodArgumentNotValidException;
import org.springframework.web.bind.annotation.ExceptionHandler;
import org.springframework.web.bind.annotation.RestControllerAdvice;
import org.springframework.web.context.request.async.AsyncRequestNotUsableException;

/**
 * Converts exceptions from REST controllers to error responses. An unexpected exception becomes a 500 that reveals only
 * the request id under which it is logged.
 */
@RestControllerAdvice
public final class ErrorAdvice {
  private static final Logger LOG = LoggerFactory.getLogger(ErrorAdvice.class);

  /** Dispatches a failure to the matching exception handler, for controllers that were called without Spring MVC. */
  public void handle(Exception failure, HttpServletRequest request, HttpServletResponse response) throws IOException {
    switch (failure) {
      case OttlaException expected -> rejected(expected, request, response);
      case IOException broken -> unreadable(broken, request, response);
      default -> unexpected(failure, request, response);
    }
  }

  @ExceptionHandler
  void rejected(OttlaException failure, HttpServletRequest request, HttpServletResponse response) throws IOException {
    boolean unhosted = failure.code() == ErrorCode.UNKNOWN_TOPIC && ApiPath.isV3(request.getRequestURI());
    AuthenticationFilter.reject(request, response, unhosted ? PathParameters.unhosted() : failure);
  }

  /** Reports the validation error of the alphabetically first field, so that the response is deterministic. */
  @ExceptionHandler
  void invalid(MethodArgumentNotValidException failure, HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    FieldError first = failure.getFieldErrors().stream().min(Comparator.comparing(FieldError::getField)).orElseThrow();
    boolean incomplete = first.unwrap(ConstraintViolation.class).getConstraintDescriptor().getPayload()
        .contains(Incomplete.class);
    ErrorCode code = incomplete ? ErrorCode.INCOMPLETE_REQUEST : ErrorCode.MALFORMED_BODY;
    ErrorResponseWriter.write(request, response, code.exception(String.valueOf(first.getDefaultMessage())));
  }

  @ExceptionHandler
  void wrongMethod(HttpRequestMethodNotSupportedException failure, HttpServletRequest request,
      HttpServletResponse response) throws IOException {
    TreeSet<String> methods = new TreeSet<>(List.of(requireNonNullElse(failure.getSupportedMethods(), new String[0])));
    if (methods.contains("GET")) {
      methods.add("HEAD");
    }
    response.setHeader("Allow", String.join(", ", methods));
    ErrorResponseWriter.write(request, response,
        ErrorCode.METHOD_NOT_ALLOWED.exception("Method " + request.getMethod() + " is not allowed on this path."));
  }

  /** Handles a client that disconnected while it was waiting for the response. */
  @ExceptionHandler
  void gone(AsyncRequestNotUsableException failure) {
    LOG.debug("event=client_gone type={}", failure.getClass().getName());
  }

  /** Handles a request body that was truncated, arrived too slowly, or had invalid framing. */
  @ExceptionHandler
  void unreadable(IOException failure, HttpServletRequest request, HttpServletResponse response) throws IOException {
    LOG.debug("event=request_unreadable path={} type={}", request.getRequestURI(), failure.getClass().getName());
    ErrorCode code = failure instanceof SocketTimeoutException ? ErrorCode.CLIENT_TOO_SLOW : ErrorCode.INVALID_REQUEST;
    ErrorResponseWriter.write(request, response, code.exception("The request body could not be read."));
  }

  @ExceptionHandler
  void unexpected(Exception failure, HttpServletRequest request, HttpServletResponse response) throws IOException {
    // Jackson and Spring both wrap a failure to write a JSON response.
    for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
      if (cause instanceof AsyncRequestNotUsableException disconnected) {
        gone(disconnected);
        return;
      }
    }
    if (failure instanceof ErrorResponse known && known.getStatusCode().is4xxClientError()) {
      int status = known.getStatusCode().value();
      ErrorResponseWriter.write(request, response, new HttpError(status, status),
          ErrorCode.INVALID_REQUEST.exception(ErrorResponseWriter.message(status)));
      return;
    }
    String requestId = requireNonNullElse(response.getHeader(ApiFilter.REQUEST_ID), UUID.randomUUID().toString());
    response.setHeader(ApiFilter.REQUEST_ID, requestId);
    LOG.error("event=request_failed method={} path={} request_id={}", request.getMethod(), request.getRequestURI(),
        requestId, failure);
    ErrorResponseWriter.write(request, response,
        new OttlaException(ErrorCode.INTERNAL, "Internal server error.", Map.of("request_id", requestId)));
  }
}
