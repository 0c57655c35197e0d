package io.ottla.test;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/** A shell script that stands in for {@code java -jar cli.jar}. It records its commands and starts no nodes. */
record FakeLauncher(Path directory) {
  private static final String SCRIPT = """
      #!/bin/sh
      here=$(dirname "$0")
      while [ "$1" != -jar ]; do shift; done
      shift 2
      for data; do :; done
      mkdir -p "$data" && touch "$data/cluster.json"
      echo "$data" >"$here/data"
      printf '%s\\n' "$*" | sed 's/ --data-dir.*//' >>"$here/commands"
      if [ -f "$here/$1.sh" ]; then . "$here/$1.sh"; fi
      echo '{"nodes":[{"id":1,"settings":{"id":"2"},"clientUrl":null,"kafkaAddress":null},
        {"id" : 101, "clientUrl" : "http://127.0.0.1:1", "kafkaAddress" : "127.0.0.1:2"},
        {"id" : 102, "clientUrl" : "http://127.0.0.1:3", "kafkaAddress" : "127.0.0.1:4"}]}'
      """;

  FakeLauncher {
    try {
      Files.setPosixFilePermissions(Files.writeString(directory.resolve("java"), SCRIPT),
          PosixFilePermissions.fromString("rwx------"));
      Files.writeString(directory.resolve("commands"), "");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  OttlaCluster.Builder builder() {
    return OttlaCluster.threeBrokers().withLauncher(directory.resolve("java"), server -> {});
  }

  /** Makes a command run these shell statements before it prints its result. */
  void on(String command, String statements) throws IOException {
    Files.writeString(directory.resolve(command + ".sh"), statements + "\n");
  }

  List<String> commands() throws IOException {
    return Files.readAllLines(directory.resolve("commands"));
  }

  List<String> commandNames() throws IOException {
    return commands().stream().map(command -> command.split(" ")[0]).toList();
  }

  /** Returns the temporary directory of the last command's cluster. */
  Path temporaryDirectory() throws IOException {
    return Path.of(Files.readString(directory.resolve("data")).strip(), "..").normalize();
  }
}
