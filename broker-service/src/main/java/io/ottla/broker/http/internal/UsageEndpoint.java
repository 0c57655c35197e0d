package io.ottla.broker.http.internal;

import io.ottla.broker.lifecycle.BrokerSession;
import io.ottla.broker.runtime.ReplicaManager;
import io.ottla.broker.runtime.UsageReporter;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.http.InternalExchange;
import io.ottla.common.http.InternalServer;
import io.ottla.common.wire.replica.UsageMessages;
import io.ottla.common.wire.replica.UsageMessages.UsageRequest;

/** The endpoint that reports the sizes of this broker's logs, for the console on any broker. */
public final class UsageEndpoint {
  private static final int MAX_BODY_BYTES = 1024 * 1024;

  private UsageEndpoint() {
  }

  public static void addTo(InternalServer server, ReplicaManager replicas, BrokerSession session) {
    server.route("POST", UsageMessages.PATH, (in, out) -> {
      UsageRequest request = InternalExchange.json(in, MAX_BODY_BYTES, UsageRequest.class);
      // Another broker may have taken over the address of a fenced broker.
      if (!session.clusterId().equals(request.clusterId()) || session.brokerId() != request.brokerId()) {
        throw ErrorCode.INVALID_REQUEST.exception("this is broker " + session.brokerId() + " of cluster "
            + session.clusterId() + ", not broker " + request.brokerId() + " of cluster " + request.clusterId());
      }
      InternalExchange.reply(out, UsageReporter.report(replicas, request));
    });
  }
}
