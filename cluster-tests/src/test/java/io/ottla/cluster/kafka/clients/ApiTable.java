package io.ottla.cluster.kafka.clients;

import io.ottla.cluster.kit.ClusterHarness;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.kafka.common.protocol.ApiKeys;

/** The table of APIs and versions, as rows of the form {@code | 1 | Fetch | 4–12 |}. */
final class ApiTable {
  private static final Pattern ROW = Pattern.compile("^\\| \\d+ \\| \\w+ \\| [\\d–]+ \\|", Pattern.MULTILINE);

  private ApiTable() {
  }

  static List<String> documented() throws IOException {
    String page = Files.readString(ClusterHarness.projectRoot().resolve("docs/reference/kafka-protocol.md"));
    return ROW.matcher(page).results().map(row -> row.group()).toList();
  }

  /** Sends an ApiVersions v0 request to the first of the servers. */
  static List<String> advertised(String servers) throws IOException {
    URI server = URI.create("//" + servers.split(",")[0]);
    try (var socket = new Socket(server.getHost(), server.getPort())) {
      socket.setSoTimeout((int) ClientProcess.LIMIT.toMillis());
      var request = new DataOutputStream(socket.getOutputStream());
      request.writeInt(10); // size
      request.writeShort(ApiKeys.API_VERSIONS.id);
      request.writeShort(0); // version
      request.writeInt(1); // correlation id
      request.writeShort(0); // empty client id
      var response = new DataInputStream(socket.getInputStream());
      response.skipNBytes(10); // size, correlation id and error code
      Map<Short, String> rows = new TreeMap<>();
      for (int remaining = response.readInt(); remaining > 0; remaining--) {
        short key = response.readShort();
        short min = response.readShort();
        short max = response.readShort();
        rows.put(key, "| %d | %s | %s |".formatted(key, ApiKeys.forId(key).name, min == max ? min : min + "–" + max));
      }
      return List.copyOf(rows.values());
    }
  }
}
