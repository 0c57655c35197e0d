package io.ottla.broker.http.outbound;

import io.ottla.broker.mirror.MirrorPeers;
import io.ottla.broker.mirror.core.BrokerStatus;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.http.PeerResponse;
import io.ottla.common.metadata.BrokerRegistration;
import io.ottla.common.wire.ErrorReply;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Sends the requests of mirrors to brokers, on the connections for queries. Thread-safe. */
public final class HttpMirrorPeers implements MirrorPeers {
  private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(3);
  /** The time for committing the promotions, which the request's own timeout does not cover. */
  private static final Duration COMMIT_TIMEOUT = Duration.ofSeconds(60);

  private final HttpNodeQueries nodes;

  public HttpMirrorPeers(HttpNodeQueries nodes) {
    this.nodes = nodes;
  }

  @Override
  public CompletableFuture<BrokerStatus> status(BrokerRegistration broker, MirrorPeers.StatusRequest request) {
    return nodes.post(broker, STATUS_PATH, request, STATUS_TIMEOUT, BrokerStatus.class);
  }

  @Override
  public void skip(BrokerRegistration broker, MirrorPeers.SkipRequest request) {
    var _ = nodes.post(broker, SKIP_PATH, request, STATUS_TIMEOUT).handle((_, _) -> true).join();
  }

  @Override
  public MirrorPeers.PromoteResponse promote(BrokerRegistration broker, MirrorPeers.PromoteRequest request) {
    try {
      PeerResponse response =
          nodes.post(broker, PROMOTE_PATH, request, COMMIT_TIMEOUT.plusMillis(request.timeoutMs())).join();
      if (!response.ok()) {
        ErrorReply error = response.error();
        throw error.code().exception(error.message());
      }
      return response.json(MirrorPeers.PromoteResponse.class);
    } catch (CompletionException | IOException e) {
      throw ErrorCode.INDETERMINATE.exception("Broker " + broker.brokerId() + ", which synchronizes the mirror, has "
          + "not responded. Topics may have been promoted. Repeat the request.");
    }
  }
}
