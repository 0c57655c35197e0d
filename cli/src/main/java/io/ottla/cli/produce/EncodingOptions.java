package io.ottla.cli.produce;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.Registry;
import io.ottla.cli.client.Topics.ProduceTarget;
import io.ottla.cli.produce.Encoding.Schema;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code produce} that control how JSON is encoded with a registered schema. */
final class EncodingOptions {
  @Option(names = "--raw", description = "On a typed topic, send the input's bytes instead of encoding its JSON.")
  private boolean raw;
  @Option(names = "--value-schema-id", paramLabel = "ID|latest", defaultValue = "",
      description = "Encode values with this schema, on any topic. Default on a typed topic: latest.")
  private String valueId = "";
  @Option(names = "--value-message", paramLabel = "NAME", defaultValue = "",
      description = "The Protobuf message of the values, or their record name under a record name strategy.")
  private String valueMessage = "";
  @Option(names = "--key-schema-id", paramLabel = "ID|latest", defaultValue = "",
      description = "Like --value-schema-id, for keys.")
  private String keyId = "";
  @Option(names = "--key-message", paramLabel = "NAME", defaultValue = "",
      description = "Like --value-message, for keys.")
  private String keyMessage = "";

  /** Validates the options, without contacting the cluster. */
  void check() {
    if (raw && selectsSchema()) {
      throw new CommandFailure(ExitCode.USAGE, "--raw encodes nothing, so it cannot be combined with a schema id or a "
          + "message");
    }
    for (String id : List.of(keyId, valueId)) {
      if (!id.matches("|latest|[1-9][0-9]{0,9}"))
        throw new CommandFailure(ExitCode.USAGE, "a schema id must be a positive number or latest, not " + id);
    }
  }

  Encoding encoding(ClusterClient client, String topic, ProduceTarget target) {
    return raw ? Encoding.NONE
        : new Encoding(schema(client, topic + "-key", target.typed().key(), keyId, keyMessage),
            schema(client, topic + "-value", target.typed().value(), valueId, valueMessage));
  }

  private boolean selectsSchema() {
    return !(keyId + keyMessage + valueId + valueMessage).isEmpty();
  }

  /** Returns null if the part is not encoded. */
  private static @Nullable Schema schema(ClusterClient client, String subject, boolean typed, String id,
      String message) {
    if (!typed && id.isEmpty() && message.isEmpty())
      return null;
    String path =
        id.isEmpty() || id.equals("latest") ? Registry.subjectPath(subject) + "/versions/latest" : "/schemas/ids/" + id;
    return new Schema(id, message, new ProtobufProbe(client, path));
  }
}
