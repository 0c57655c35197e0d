package io.ottla.cli;

import static com.github.tomakehurst.wiremock.client.WireMock.delete;
import static com.github.tomakehurst.wiremock.client.WireMock.get;
import static com.github.tomakehurst.wiremock.client.WireMock.noContent;
import static com.github.tomakehurst.wiremock.client.WireMock.okJson;
import static com.github.tomakehurst.wiremock.client.WireMock.put;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cli.Cli.Outcome;
import io.ottla.cli.terminal.ExitCode;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class TopicsSchemaTest {
  private static final String PATH = "/topics/t/schema";
  private static final String SCHEMA = "{\n  \"title\": \"ä\",\n  \"maximum\": 1e400\n}";

  @RegisterExtension
  private static final StubbedServer SERVER = new StubbedServer();
  @TempDir
  private Path home;

  private Outcome schema(String... options) {
    return SERVER.run(new Cli(home),
        Stream.concat(Stream.of("topics", "schema", "t"), Stream.of(options)).toArray(String[]::new));
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE"})
  void aFileWithAByteOrderMarkAndWindowsLineEndsIsSentAsPlainUtf8(Charset charset) throws IOException {
    SERVER.stubFor(put(PATH).willReturn(okJson("{\"topic\":\"t\",\"version\":4}")));
    Path file = Files.write(home.resolve("s.json"), ((char) 0xfeff + SCHEMA.replace("\n", "\r\n")).getBytes(charset));
    assertThat(schema("--set", file.toString(), "--json").out()).isEqualTo("{\"topic\":\"t\",\"version\":4}\n");
    assertThat(SERVER.getAllServeEvents().getFirst().getRequest().getBody()).isEqualTo(SCHEMA.getBytes(UTF_8));
  }

  @Test
  void theSchemaIsPrintedAsItWasSet() {
    assertThat(schema().exitCode()).isEqualTo(ExitCode.NOT_FOUND);
    SERVER.stubFor(get(PATH).willReturn(okJson(SCHEMA).withHeader("Schema-Version", "2")));
    assertThat(schema().out()).isEqualTo(SCHEMA + "\n");
    assertThat(schema("--json").out())
        .isEqualTo("{\"topic\":\"t\",\"version\":2,\"schema\":{\"title\": \"ä\",\"maximum\": 1e400}}\n");
  }

  @Test
  void theSchemaIsDeleted() {
    SERVER.stubFor(delete(PATH).willReturn(noContent()));
    assertThat(schema("--delete").out()).isEqualTo("deleted the schema of t\n");
  }

  @Test
  void aUsageErrorSendsNoRequest() {
    assertThat(schema("--set", home.resolve("missing").toString()).err()).contains("does not exist");
    assertThat(schema("--set", "-", "--delete").exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(SERVER.getAllServeEvents()).isEmpty();
  }
}
