package io.ottla.broker.http.api;

import io.ottla.common.error.Outcome;
import java.io.IOException;
import java.io.Writer;
import java.util.Map;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.valves.ErrorReportValve;
import org.apache.coyote.http11.Http11InputBuffer;
import org.apache.tomcat.util.res.StringManager;
import org.jspecify.annotations.Nullable;

/**
 * What Tomcat says when it refuses a request before the application sees it (an illegal request line, oversized
 * headers), or when something breaks outside every handler: the API's error shape instead of a page that names the
 * server and prints a stack trace.
 */
public final class JsonErrorReportValve extends ErrorReportValve {
  /** Tomcat reports oversized headers as a 400 that only the exception's message distinguishes. */
  private static final String HEADERS_TOO_LARGE = StringManager.getManager(Http11InputBuffer.class)
      .getString("iib.requestheadertoolarge.error");

  @Override
  protected void report(Request request, Response response, @Nullable Throwable failure) {
    int status = response.getStatus();
    if (status < 400 || response.getContentWritten() > 0 || !response.setErrorReported()) {
      return;
    }
    if (status == 400 && failure != null && HEADERS_TOO_LARGE.equals(failure.getMessage())) {
      status = 431;
      response.setStatus(status);
    }
    try {
      String uri = request.getRequestURI();
      response.setHeader("X-Content-Type-Options", "nosniff");
      response.setHeader("Cache-Control", "no-store");
      response.setContentType(MediaTypes.natural(uri == null ? "" : uri));
      response.setCharacterEncoding("UTF-8");
      Writer writer = response.getReporter();
      if (writer != null) {
        Outcome outcome = status < 500 ? Outcome.REFUSED : Outcome.UNKNOWN;
        writer.write(ErrorAnswer.body(status, ErrorAnswer.message(status), outcome, Map.of()).toString());
        response.finishResponse();
      }
    } catch (IOException e) {
      getContainer().getLogger().debug("client gone before its error", e);
    }
  }
}
