package io.ottla.common.tomcat;

import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import org.apache.catalina.connector.Request;
import org.apache.catalina.connector.Response;
import org.apache.catalina.core.StandardHost;
import org.apache.catalina.valves.ErrorReportValve;
import org.apache.coyote.http11.Http11InputBuffer;
import org.apache.tomcat.util.http.MimeHeaders;
import org.apache.tomcat.util.res.StringManager;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.tomcat.servlet.TomcatServletWebServerFactory;

/**
 * Replaces Tomcat's error page, which names the server and prints a stack trace, with the API's error format. Tomcat
 * uses it for requests that it rejects itself (an illegal request line, oversized headers) and for failures outside a
 * handler.
 */
public final class JsonErrorReportValve extends ErrorReportValve {
  /** Tomcat reports oversized and too many headers as a 400 that only the exception's message distinguishes. */
  private static final String HEADERS_TOO_LARGE = StringManager.getManager(Http11InputBuffer.class)
      .getString("iib.requestheadertoolarge.error");
  private static final String TOO_MANY_HEADERS = StringManager.getManager(MimeHeaders.class)
      .getString("headers.maxCountFail", AnyHostProtocol.MAX_HEADERS);

  private final UnaryOperator<String> mediaTypeOfPath;
  private final IntFunction<String> bodyOfStatus;

  private JsonErrorReportValve(UnaryOperator<String> mediaTypeOfPath, IntFunction<String> bodyOfStatus) {
    this.mediaTypeOfPath = mediaTypeOfPath;
    this.bodyOfStatus = bodyOfStatus;
  }

  /** Adds the valve to Spring Boot's server. */
  public static void install(TomcatServletWebServerFactory factory, UnaryOperator<String> mediaTypeOfPath,
      IntFunction<String> bodyOfStatus) {
    factory.addContextCustomizers(context -> {
      StandardHost host = (StandardHost) context.getParent();
      host.getPipeline().addValve(new JsonErrorReportValve(mediaTypeOfPath, bodyOfStatus));
      host.setErrorReportValveClass(JsonErrorReportValve.class.getName());
    });
  }

  @Override
  protected void report(Request request, Response response, @Nullable Throwable failure) {
    if (response.getStatus() < 400 || response.getContentWritten() > 0 || !response.setErrorReported()) {
      return;
    }
    if (response.getStatus() == 400 && failure != null
        && (HEADERS_TOO_LARGE.equals(failure.getMessage()) || TOO_MANY_HEADERS.equals(failure.getMessage()))) {
      response.setStatus(431);
    }
    try {
      response.setHeader("X-Content-Type-Options", "nosniff");
      response.setHeader("Cache-Control", "no-store");
      response.setContentType(mediaTypeOfPath.apply(Objects.requireNonNullElse(request.getRequestURI(), "")));
      response.setCharacterEncoding(StandardCharsets.UTF_8);
      Writer writer = response.getReporter();
      if (writer != null) {
        writer.write(bodyOfStatus.apply(response.getStatus()));
        response.finishResponse();
      }
    } catch (IOException e) {
      getContainer().getLogger().debug("the client disconnected before its error response", e);
    }
  }
}
