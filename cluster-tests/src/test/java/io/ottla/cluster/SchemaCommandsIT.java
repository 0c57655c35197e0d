package io.ottla.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cli.terminal.ExitCode;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Ottla;
import io.ottla.cluster.kit.SharedCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The CLI with a real registry: a typed topic's records are written as JSON, backed up, restored and read. */
@Tag("schemas")
class SchemaCommandsIT {
  private static final String ORDER = """
      {"type":"record","name":"Order","fields":[{"name":"id","type":"long"}%s]}""";
  private static final String FIRST = "{\"id\":9007199254740993}";
  private static final String SECOND = "{\"id\":2,\"note\":\"rush\"}";

  @RegisterExtension
  static final SharedCluster SHARED = new SharedCluster(ClusterHarness.combined(1));
  private final String url = SHARED.cluster().brokers().getFirst().clientUrl();
  @TempDir
  private Path directory = Path.of(".");

  /** Runs a command, and returns its standard output. */
  private String run(int exitCode, String input, String line) throws IOException, InterruptedException {
    List<String> arguments = new ArrayList<>(List.of(line.split(" ")));
    arguments.addAll(2, List.of("--server", url));
    Path out = directory.resolve("out");
    Path err = directory.resolve("err");
    Process process = Ottla.command(arguments).directory(directory.toFile())
        .redirectInput(Files.writeString(directory.resolve("in"), input).toFile()).redirectOutput(out.toFile())
        .redirectError(err.toFile()).start();
    try {
      int actual = process.waitFor();
      assertThat(actual).as("%s: %s", line, Files.readString(err)).isEqualTo(exitCode);
    } finally {
      process.destroyForcibly();
    }
    return Files.readString(out);
  }

  private String ottla(String line) throws IOException, InterruptedException {
    return run(ExitCode.OK, "", line);
  }

  @Test
  @Timeout(600)
  void aRestoredTypedTopicHasItsBytesAndItsSchemas() throws IOException, InterruptedException {
    run(ExitCode.OK, ORDER.formatted(""), "schemas register orders-value - --type avro");
    ottla("topics create orders --partitions 1 --config value.schema.validation=full");
    run(ExitCode.OK, "a=" + FIRST, "produce orders --key-separator =");
    run(ExitCode.FAILED, SECOND, "produce orders");
    run(ExitCode.CONFLICT, ORDER.formatted(",{\"name\":\"note\",\"type\":\"string\"}"),
        "schemas check orders-value - --type avro");
    run(ExitCode.OK, ORDER.formatted(",{\"name\":\"note\",\"type\":[\"null\",\"string\"],\"default\":null}"),
        "schemas register orders-value - --type avro");
    run(ExitCode.OK, SECOND, "produce orders");
    ottla("schemas delete orders-value --version 1");
    String versions = ottla("schemas list orders-value --deleted");
    String stored = ottla("consume orders --from-beginning --raw");
    assertThat(stored).doesNotContain("value_schema_id", FIRST).contains("\"key\":\"a\",\"value\":");
    assertThat(ottla("schemas import --from " + url)).startsWith("imported 0 of 2");

    ottla("backup saved");
    ottla("topics delete orders --yes");
    ottla("schemas delete orders-value");
    ottla("schemas delete orders-value --permanent --yes");
    assertThat(ottla("restore saved --topic orders")).contains("restored 2 schema versions");

    assertThat(ottla("schemas list orders-value --deleted")).isEqualTo(versions);
    assertThat(ottla("schemas config orders-value")).contains("READWRITE");
    assertThat(ottla("consume orders --from-beginning --raw")).isEqualTo(stored);
    assertThat(ottla("consume orders --group g --from-beginning --values").lines()).containsExactly(FIRST, SECOND);
    assertThat(ottla("tail orders --from-beginning --max 1")).contains("\"value\":" + FIRST + ",\"value_schema_id\":");
    ottla("queues create jobs --topic orders");
    assertThat(ottla("work jobs --max 2 -- cat")).contains(FIRST, SECOND);
  }
}
