package io.ottla.broker.http.internal;

import io.ottla.broker.metrics.TrafficRecorder;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.http.InternalExchange;
import io.ottla.common.http.InternalServer;
import io.ottla.common.wire.replica.TrafficReport;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** The endpoint from which other brokers get this broker's recent traffic. */
public final class TrafficEndpoint {
  private final TrafficRecorder recorder;

  public TrafficEndpoint(TrafficRecorder recorder) {
    this.recorder = recorder;
  }

  public void addTo(InternalServer server) {
    server.route("GET", TrafficReport.PATH, this::report);
  }

  private void report(HttpServletRequest request, HttpServletResponse response) throws IOException {
    InternalExchange.reply(response,
        recorder.report(InternalExchange.longParameter(request, "end", recorder.endMs()), topic(request)));
  }

  private static @Nullable UUID topic(HttpServletRequest request) {
    String text = request.getParameter("topic");
    try {
      return text == null ? null : UUID.fromString(text);
    } catch (IllegalArgumentException e) {
      throw ErrorCode.INVALID_REQUEST.exception("topic=" + text + " is not a topic id");
    }
  }
}
