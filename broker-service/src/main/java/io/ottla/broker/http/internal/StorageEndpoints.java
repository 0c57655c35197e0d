package io.ottla.broker.http.internal;

import io.ottla.broker.remote.status.BrokerStorage;
import io.ottla.common.http.InternalExchange;
import io.ottla.common.http.InternalServer;
import io.ottla.common.wire.replica.StorageMessages;
import io.ottla.common.wire.replica.StorageMessages.StatusRequest;
import io.ottla.common.wire.replica.StorageMessages.SyncRequest;

/** The endpoints through which any broker runs {@code ottla storage status} and {@code sync} on this broker. */
public final class StorageEndpoints {
  private static final int MAX_BODY_BYTES = 4_096;

  private StorageEndpoints() {
  }

  public static void addTo(InternalServer server, BrokerStorage storage) {
    server.route("POST", StorageMessages.STATUS_PATH, (in, out) -> InternalExchange.reply(out,
        storage.status(InternalExchange.json(in, MAX_BODY_BYTES, StatusRequest.class))));
    server.route("POST", StorageMessages.SYNC_PATH, (in, out) -> InternalExchange.reply(out,
        storage.sync(InternalExchange.json(in, MAX_BODY_BYTES, SyncRequest.class))));
  }
}
