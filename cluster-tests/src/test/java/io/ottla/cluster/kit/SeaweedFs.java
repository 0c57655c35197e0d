package io.ottla.cluster.kit;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** SeaweedFS over HTTP. */
public final class SeaweedFs extends S3Server {
  private static @Nullable SeaweedFs shared;

  private SeaweedFs() {
    super("seaweedfs");
  }

  /** Returns whether the tests that need the server run. If it is required and missing, they fail. */
  public static boolean isAvailable() {
    return Programs.REQUIRED || Programs.find("weed").isPresent();
  }

  /** Returns the running server, or skips the test if SeaweedFS is not installed. */
  public static synchronized SeaweedFs shared() {
    Programs.require("weed");
    if (shared == null) {
      SeaweedFs server = new SeaweedFs();
      server.start();
      shared = server;
    }
    return shared;
  }

  @Override
  ProcessBuilder prepare(Path data) {
    List<String> command = new ArrayList<>(List.of("weed", "server", "-s3", "-dir=" + data, "-ip=" + HOST,
        "-ip.bind=" + HOST, "-master.telemetry=false", "-master.volumeSizeLimitMB=1024", "-volume.max=100",
        "-volume.minFreeSpace=0", "-s3.port.iceberg=0"));
    for (String service : List.of("s3", "master", "volume", "filer")) {
      command.add("-" + service + ".port=" + (service.equals("s3") ? port : ports.next()));
      command.add("-" + service + ".port.grpc=" + ports.next());
    }
    ProcessBuilder builder = new ProcessBuilder(command);
    builder.environment().putAll(Map.of("AWS_ACCESS_KEY_ID", ACCESS_KEY, "AWS_SECRET_ACCESS_KEY", SECRET_KEY));
    return builder;
  }

  @Override
  String serverUrl() {
    return endpoint(port);
  }

  public static String endpoint(int port) {
    return "http://" + HOST + ":" + port;
  }
}
