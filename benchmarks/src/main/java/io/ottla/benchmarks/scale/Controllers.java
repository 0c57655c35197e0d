package io.ottla.benchmarks.scale;

import io.ottla.benchmarks.cluster.BenchmarkFailure;
import io.ottla.benchmarks.cluster.HttpConnection;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.wire.ErrorReply;
import io.ottla.common.wire.LeaderAddress;
import io.ottla.common.wire.WireJson;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * A client for the controllers' internal API. It finds the active controller by following leader hints and by trying
 * each controller in turn. This class is thread-safe.
 */
final class Controllers {
  private static final int MAX_HINTS = 2;

  private final List<String> urls;
  private volatile String active;

  sealed interface Reply<T> {
    /** The request was executed by the controller at {@code url}. */
    record Done<T>(T value, String url) implements Reply<T> {}

    /** The request definitely had no effect. */
    record Refused<T>(ErrorCode code, String message) implements Reply<T> {}

    /** The request may have taken effect. */
    record Unknown<T>(String why) implements Reply<T> {}
  }

  /**
   * @param urls the base URLs of the controllers' internal listeners
   */
  Controllers(List<String> urls) {
    this.urls = List.copyOf(urls);
    this.active = urls.getFirst();
  }

  /** Returns the URL of the controller that most recently executed a request, or initially the first URL. */
  String active() {
    return active;
  }

  /**
   * Sends the request to one controller after another until one accepts it. A request that a controller may have
   * processed is not retried.
   */
  <T> Reply<T> post(String path, Object request, Class<T> type, Duration limit) {
    Set<String> candidates = new LinkedHashSet<>(List.of(active));
    candidates.addAll(urls);
    String body = new String(WireJson.write(request), StandardCharsets.UTF_8);
    String last = "";
    for (String candidate : candidates) {
      String url = candidate;
      for (int hints = 0; hints <= MAX_HINTS; hints++) {
        HttpConnection.Response response;
        try {
          response = HttpConnection.once("POST", url + path, body, limit);
        } catch (ConnectException e) {
          last = url + " is not accepting connections";
          break;
        } catch (IOException e) {
          return new Reply.Unknown<>(String.valueOf(e.getMessage()));
        }
        if (response.status() == 200) {
          active = url;
          return done(response, type, url);
        }
        ErrorReply error = error(response);
        if (error.code() != ErrorCode.NOT_CONTROLLER) {
          return toReply(error);
        }
        last = error.message();
        LeaderAddress leader = error.leader();
        String hinted = leader == null ? url : "http://" + leader.host() + ":" + leader.port();
        if (hinted.equals(url)) {
          break;
        }
        url = hinted;
      }
    }
    return new Reply.Refused<>(ErrorCode.NOT_CONTROLLER, last);
  }

  private static <T> Reply<T> done(HttpConnection.Response response, Class<T> type, String url) {
    try {
      return new Reply.Done<>(WireJson.read(response.body(), type), url);
    } catch (IOException e) {
      throw new BenchmarkFailure("the response is not a " + type.getSimpleName(), e);
    }
  }

  private static <T> Reply<T> toReply(ErrorReply error) {
    return switch (error.code().outcome()) {
      case REFUSED -> new Reply.Refused<>(error.code(), error.message());
      case UNKNOWN, DONE -> new Reply.Unknown<>(error.code() + " " + error.message());
    };
  }

  private static ErrorReply error(HttpConnection.Response response) {
    if (response.status() == 404) {
      return new ErrorReply(ErrorCode.NOT_CONTROLLER, "still starting", null);
    }
    try {
      return WireJson.read(response.body(), ErrorReply.class);
    } catch (IOException e) {
      return new ErrorReply(ErrorCode.INDETERMINATE, "HTTP " + response.status(), null);
    }
  }
}
