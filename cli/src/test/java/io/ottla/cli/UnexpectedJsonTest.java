package io.ottla.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ottla.cli.Cli.Outcome;
import io.ottla.cli.client.AutoFormat;
import io.ottla.cli.client.Reply;
import io.ottla.cli.terminal.CommandFailure;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpHeaders;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Responses of proxies and other servers, which are malformed or have fields of other types. */
class UnexpectedJsonTest {
  @RegisterExtension
  private final StubbedServer server = new StubbedServer();

  private static Reply reply(int status, String body) {
    return new Reply(URI.create("http://127.0.0.1"), status, HttpHeaders.of(Map.of(), (_, _) -> true),
        body.getBytes(UTF_8));
  }

  @ParameterizedTest
  @ValueSource(strings = {"<html>", "{\"error_code\":\"BAD_GATEWAY\",\"message\":{},\"outcome\":[]}"})
  void aForeignErrorBodyIsReportedByItsStatus(String body) {
    Reply reply = reply(502, body);
    assertThat(reply.errorCode()).isEqualTo(502);
    assertThat(reply.errorMessage()).isEqualTo("HTTP status 502");
    assertThat(reply.outcome()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"<html>", "[]x", "{\"key\":"})
  void aMalformedEventIsAnIoFailure(String line) {
    assertThatThrownBy(() -> AutoFormat.event(line.getBytes(UTF_8))).isInstanceOf(IOException.class);
  }

  @ParameterizedTest
  @ValueSource(strings = {"<html>", "{}", "[{\"key\":1}"})
  void aMalformedPageNamesTheServer(String body) {
    assertThatThrownBy(() -> AutoFormat.records(reply(200, body))).isInstanceOf(CommandFailure.class)
        .hasMessageContaining("127.0.0.1 returned a body that is not an array of records");
  }

  @Test
  void anImportRejectsAVersionWithFieldsOfOtherTypes(@TempDir Path home) throws IOException {
    server.answer("/subjects", "[\"a\"]");
    server.answer("/subjects/a/versions", "[1]");
    server.answer("/subjects/a/versions/1", "{\"version\":1,\"id\":\"x\",\"schema\":{\"type\":\"int\"}}");
    try (FakeRegistry target = new FakeRegistry()) {
      Outcome outcome = new Cli(home).run("schemas", "import", "--from", server.baseUrl(), "--server", target.url());
      assertThat(outcome.err()).contains("version 1 of a lacks its version, id or schema");
    }
  }
}
