package io.ottla.broker.http.internal;

import io.ottla.broker.mirror.MirrorPeers;
import io.ottla.broker.mirror.Mirrors;
import io.ottla.common.http.InternalExchange;
import io.ottla.common.http.InternalServer;
import java.util.Map;

/** The endpoints through which any broker describes a mirror and has its topics promoted. */
public final class MirrorEndpoints {
  private static final int MAX_BODY_BYTES = 1024 * 1024;

  private MirrorEndpoints() {
  }

  public static void addTo(InternalServer server, Mirrors mirrors) {
    server.route("POST", MirrorPeers.STATUS_PATH, (in, out) -> InternalExchange.reply(out,
        mirrors.status(InternalExchange.json(in, MAX_BODY_BYTES, MirrorPeers.StatusRequest.class))));
    server.route("POST", MirrorPeers.SKIP_PATH, (in, out) -> {
      mirrors.skip(InternalExchange.json(in, MAX_BODY_BYTES, MirrorPeers.SkipRequest.class));
      InternalExchange.reply(out, Map.of());
    });
    server.route("POST", MirrorPeers.PROMOTE_PATH, (in, out) -> InternalExchange.reply(out,
        mirrors.promote(InternalExchange.json(in, MAX_BODY_BYTES, MirrorPeers.PromoteRequest.class))));
  }
}
