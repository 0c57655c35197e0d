package io.ottla.cli.produce;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.Reply;
import io.ottla.cli.terminal.CommandFailure;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Determines on first use whether the target's schema may be Protobuf. A copy to a topic with another type of schema
 * must omit the names of the messages. If the type is unknown, the names are sent and the broker decides. Thread-safe.
 */
final class ProtobufProbe implements BooleanSupplier {
  private final ClusterClient client;
  private final String schemaPath;
  private @Nullable Boolean result;

  ProtobufProbe(ClusterClient client, String schemaPath) {
    this.client = client;
    this.schemaPath = schemaPath;
  }

  @Override
  public synchronized boolean getAsBoolean() {
    if (result == null)
      result = query();
    return result;
  }

  private boolean query() {
    try {
      Reply reply = client.read(schemaPath, ClusterClient.JSON);
      return !reply.ok() || reply.json().path("schemaType").asString().equals("PROTOBUF");
    } catch (CommandFailure e) {
      return true;
    }
  }
}
