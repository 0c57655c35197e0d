package io.ottla.broker.http.console;

import io.ottla.broker.http.api.Accept;
import io.ottla.broker.http.api.BaseUrl;
import io.ottla.broker.http.api.DirectHandler;
import io.ottla.broker.http.api.ErrorResponseWriter;
import io.ottla.broker.http.api.MinimumDataRate;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.OttlaException;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.springframework.util.function.SingletonSupplier;

/**
 * Serves {@code /console}, and redirects a browser from {@code /} to it.
 *
 * <p>Every path that is not a file returns the same page, whose script selects the view. The page
 * refers to everything by relative URLs, so it works behind any path prefix without a header from the proxy.
 */
public final class ConsolePages implements DirectHandler {
  private static final String ROOT = "/console";

  /** Read on the first request, so that the console does not slow down the broker's start. */
  private final SingletonSupplier<ConsoleFiles> files = SingletonSupplier.of(ConsoleFiles::new);
  private final boolean enabled;

  public ConsolePages(boolean enabled) {
    this.enabled = enabled;
  }

  /** Guards the routes that exist only for the console. */
  static void requireEnabled(boolean enabled) {
    if (!enabled) {
      throw disabled();
    }
  }

  private static OttlaException disabled() {
    return ErrorCode.NOT_FOUND.exception("The console is disabled on this broker (console.enabled=false).");
  }

  @Override
  public boolean handle(HttpServletRequest request, HttpServletResponse response) throws IOException {
    String path = request.getRequestURI();
    if (enabled && path.equals("/") && isRead(request) && Accept.prefersPage(request)) {
      response.setStatus(HttpServletResponse.SC_FOUND);
      response.setHeader("Location", BaseUrl.prefix(request) + ROOT + "/");
      return true;
    }
    if (!path.startsWith(ROOT) || (path.length() > ROOT.length() && path.charAt(ROOT.length()) != '/')) {
      return false;
    }
    if (!enabled) {
      ErrorResponseWriter.write(request, response, disabled());
    } else if (!isRead(request)) {
      response.setHeader("Allow", "GET, HEAD");
      ErrorResponseWriter.write(request, response,
          ErrorCode.METHOD_NOT_ALLOWED.exception(ErrorResponseWriter.message(405)));
    } else {
      response.setHeader("Cross-Origin-Resource-Policy", "same-origin");
      if (path.startsWith(ROOT + "/assets/")) {
        writeAsset(files.obtain().asset(path.substring(ROOT.length() + 1)), request, response);
      } else {
        writePage(path, request, response);
      }
    }
    return true;
  }

  private static boolean isRead(HttpServletRequest request) {
    return request.getMethod().equals("GET") || request.getMethod().equals("HEAD");
  }

  private void writePage(String path, HttpServletRequest request, HttpServletResponse response) throws IOException {
    int depth = (int) path.chars().filter(c -> c == '/').count();
    response.setHeader("Cache-Control", "no-cache");
    response.setHeader("Content-Security-Policy", files.obtain().policy());
    response.setHeader("Referrer-Policy", "no-referrer");
    response.setHeader("Cross-Origin-Opener-Policy", "same-origin");
    write(files.obtain().page(depth == 1 ? "console/" : "./" + "../".repeat(depth - 2)), "text/html;charset=utf-8",
        request,
        response);
  }

  private static void writeAsset(ConsoleFiles.@Nullable Asset asset, HttpServletRequest request,
      HttpServletResponse response) throws IOException {
    if (asset == null) {
      ErrorResponseWriter.write(request, response,
          ErrorCode.NOT_FOUND.exception("This version of the console has no such file. Reload the page."));
      return;
    }
    boolean gzip = String.valueOf(request.getHeader("Accept-Encoding")).contains("gzip");
    response.setHeader("Cache-Control", "public, max-age=31536000, immutable");
    response.addHeader("Vary", "Accept-Encoding");
    if (gzip) {
      response.setHeader("Content-Encoding", "gzip");
    }
    write(gzip ? asset.gzipped() : asset.plain(), asset.type(), request, response);
  }

  private static void write(byte[] body, String type, HttpServletRequest request, HttpServletResponse response)
      throws IOException {
    response.setContentType(type);
    response.setContentLength(body.length);
    if (!request.getMethod().equals("HEAD")) {
      MinimumDataRate.enforce(response.getOutputStream()).write(body);
    }
  }
}
