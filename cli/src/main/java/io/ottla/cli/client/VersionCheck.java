package io.ottla.cli.client;

import io.ottla.cli.client.HttpTransport.Call;
import io.ottla.cli.client.HttpTransport.Result;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import java.net.URI;
import java.time.Duration;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Rejects a cluster that is older than the last release, so that no command needs a fallback for one. The metadata
 * level decides, because a node that does not support the level cannot join the cluster. Thread-safe.
 *
 * <p>A topic's description has the level in a header, so the commands that start with it send no additional request.
 * The other commands read the broker's overview once, which requires no permission. A broker without a console has no
 * overview, and reports the level only to users who may describe the cluster. Other users then pass the check.
 */
final class VersionCheck {
  private static final int REQUIRED_LEVEL = 5;
  private static final String REQUIRED_VERSION = "0.4.0";
  private static final Pattern TOPIC_DESCRIPTION = Pattern.compile("/topics/[^/?]+");
  private static final Call OVERVIEW = Call.get("/ottla/v1/overview", ClusterClient.JSON);
  private static final Call FEATURES = Call.get("/v3/clusters/-/features", ClusterClient.JSON);
  /** The request needs the active controller, and a command that needs none must not wait long for one. */
  private static final Duration FEATURES_TIMEOUT = Duration.ofSeconds(3);

  private final HttpTransport transport;
  private volatile boolean passed;

  VersionCheck(HttpTransport transport) {
    this.transport = transport;
  }

  /** Checks the cluster before the caller sees the response to a GET request. */
  void afterRead(Call call, Reply reply, Duration timeout) throws InterruptedException {
    if (reply.ok() && TOPIC_DESCRIPTION.matcher(call.path()).matches()) {
      require(reply.server(), reply.headers().firstValueAsLong("Metadata-Level").orElse(0));
    } else if (!isUnserved(reply)) {
      query(reply.server(), timeout);
    }
  }

  /**
   * Checks the cluster, unless it has already passed. If the server cannot serve the check, returns the result to
   * report for a change, which must then not be sent.
   */
  Optional<Result> query(URI server, Duration timeout) throws InterruptedException {
    if (passed) {
      return Optional.empty();
    }
    Result result = transport.exchange(server, OVERVIEW, timeout);
    if (result instanceof Result.Responded(Reply failed) && failed.status() >= 500 && failed.status() != 503) {
      // Such a status would give the change an unknown outcome.
      return Optional.of(new Result.NotSent(failed.errorMessage()));
    }
    if (!(result instanceof Result.Responded(Reply overview)) || isUnserved(overview)) {
      return Optional.of(result instanceof Result.NoResponse(String reason) ? new Result.NotSent(reason) : result);
    }
    if (overview.ok()) {
      require(server, overview.json().path("metadata_level").asLong());
    } else if (transport.exchange(server, FEATURES, FEATURES_TIMEOUT) instanceof Result.Responded(Reply features)) {
      // A 404 without an error code comes from a gateway that does not forward the path.
      if (features.ok() || (features.status() == 404 && features.hasErrorField("error_code"))) {
        require(server, features.json().at("/data/0/level").asLong());
      }
    }
    passed = true;
    return Optional.empty();
  }

  private static boolean isUnserved(Reply reply) {
    return reply.status() >= 500 || reply.status() == 429 || reply.status() == 401;
  }

  /** @param level 0 if the server does not report a level */
  private void require(URI server, long level) {
    if (level < REQUIRED_LEVEL) {
      throw new CommandFailure(ExitCode.CONFLICT,
          server + (level == 0 ? " reports no metadata level" : " has metadata level " + level)
              + ", but this command requires Ottla " + REQUIRED_VERSION + " or later at level " + REQUIRED_LEVEL
              + " or higher",
          "if all nodes run " + REQUIRED_VERSION + ", run `ottla features upgrade`; if they are older, stop all nodes "
              + "and start them with this version");
    }
    passed = true;
  }
}
