package io.ottla.cli;

import static com.github.tomakehurst.wiremock.client.WireMock.delete;
import static com.github.tomakehurst.wiremock.client.WireMock.equalToJson;
import static com.github.tomakehurst.wiremock.client.WireMock.jsonResponse;
import static com.github.tomakehurst.wiremock.client.WireMock.okJson;
import static com.github.tomakehurst.wiremock.client.WireMock.post;
import static com.github.tomakehurst.wiremock.client.WireMock.put;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cli.Cli.Outcome;
import io.ottla.cli.terminal.ExitCode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

class SchemasCommandTest {
  @RegisterExtension
  private static final StubbedServer SERVER = new StubbedServer();
  @TempDir
  private Path home;

  private Outcome run(String line) {
    return SERVER.run(new Cli(home).input("\"int\""), ("schemas " + line).split(" "));
  }

  @Test
  void registerTakesTheTypeFromTheNameAndResolvesReferences() throws IOException {
    Path file =
        Files.writeString(home.resolve("Order.PROTO"), "\ufeffmessage A { //\r\r\n}", StandardCharsets.UTF_16LE);
    SERVER.answer("/subjects/shop%2Fmoney.proto/versions/latest", "{\"version\":3}");
    SERVER.stubFor(post("/subjects/o-value/versions").withRequestBody(equalToJson("""
        {"schemaType":"PROTOBUF","schema":"message A { //\\n\\n}","references":[
          {"name":"m.proto","subject":"shop/money.proto","version":3},{"name":"b","subject":"x:y","version":2}]}"""))
        .willReturn(okJson("{\"id\":7,\"version\":2}")));
    assertThat(run("register o-value " + file + " --reference m.proto=shop/money.proto --reference b=x:y:2").lines())
        .containsExactly("o-value: version 2, id 7");
    assertThat(run("register o-value -").err()).contains("--type");
  }

  @Test
  void anInvalidJsonFileMayBeAnAvroSchema() throws IOException {
    Path file = Files.writeString(home.resolve("order.json"), "{\"type\":\"record\"}");
    SERVER.stubFor(post("/subjects/s/versions")
        .willReturn(okJson("{\"error_code\":42201,\"message\":\"bad \\u001b[32m\"}").withStatus(422)));
    assertThat(run("register s " + file).err()).contains("bad ?[32m", "add --type avro");
    assertThat(run("register s " + file + " --type json").err()).doesNotContain("avro");
  }

  @Test
  void anAclCanNameASubject() {
    String[] add = {"acls", "add", "--allow-principal", "User:a", "--subject", "s"};
    SERVER.stubFor(post(StubbedServer.CLUSTER + "/acls:batch").willReturn(okJson("{}")));
    assertThat(SERVER.run(new Cli(home), add).out()).containsPattern("SUBJECT +s +LITERAL");
  }

  @Test
  void checkExitsWithFourIfTheSchemaIsIncompatible() {
    SERVER.stubFor(post("/compatibility/subjects/s/versions?verbose=true")
        .willReturn(okJson("{\"is_compatible\":false,\"messages\":[\"no default\"]}")));
    SERVER.stubFor(
        post("/compatibility/subjects/s/versions/1?verbose=true").willReturn(okJson("{\"is_compatible\":true}")));
    assertThat(run("check s - --type avro"))
        .isEqualTo(new Outcome(ExitCode.CONFLICT, "incompatible with s\n  no default\n", ""));
    assertThat(run("check s - --type avro --version 1")).isEqualTo(new Outcome(ExitCode.OK, "compatible with s\n", ""));
  }

  @Test
  void listShowsTheLatestLiveVersionOrAllVersionsOfOneSubject() {
    SERVER.answer("/schemas", """
        [{"subject":"a","version":1,"id":1},{"subject":"a","version":2,"id":2,"deleted":true},
         {"subject":"ab","version":1,"id":3,"schemaType":"JSON","deleted":true}]""");
    assertThat(run("list --deleted").lines()).map(line -> line.replaceAll(" +", " "))
        .containsExactly("SUBJECT VERSION ID TYPE STATE", "a 1 1 AVRO live", "ab 1 3 JSON deleted");
    assertThat(run("list a --deleted").lines()).hasSize(3).noneMatch(line -> line.startsWith("ab"));
    assertThat(run("list b").exitCode()).isEqualTo(ExitCode.NOT_FOUND);
  }

  @Test
  void getReportsAMissingSubjectAndFindsAnId() {
    assertThat(run("get s").exitCode()).isEqualTo(ExitCode.NOT_FOUND);
    SERVER.answer("/schemas/ids/7", "{\"schema\":\"\\\"int\\\"\"}");
    assertThat(run("get --id 7").out()).isEqualTo("\"int\"\n");
  }

  @Test
  void aPermanentDeletionNeedsAConfirmationAndASoftDeletion() {
    SERVER.answer("/schemas/types", "[]");
    SERVER.stubFor(delete("/subjects/s?permanent=false").willReturn(okJson("[1,2]")));
    SERVER.stubFor(delete("/subjects/s/versions/2?permanent=true")
        .willReturn(jsonResponse("{\"error_code\":40407,\"message\":\"m\"}", 404)));
    assertThat(run("delete s").lines()).containsExactly("soft-deleted versions 1, 2 of s");
    assertThat(run("delete s --permanent").exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(run("delete s --version 2 --permanent --yes").exitCode()).isEqualTo(ExitCode.CONFLICT);
  }

  @Test
  void configChangesTheSettingsBeforeItMakesASubjectReadOnly() {
    SERVER.answer("/config", "{\"compatibilityLevel\":\"NONE\",\"normalize\":true}");
    SERVER.answer("/config/s", "{\"compatibilityLevel\":\"FULL\"}");
    SERVER.answer("/mode/s", "{\"mode\":\"READONLY\"}");
    SERVER.stubFor(put("/config/s").withRequestBody(equalToJson("{\"compatibility\":\"FULL\"}"))
        .willReturn(okJson("{}")));
    SERVER.stubFor(put("/mode/s?force=false").willReturn(okJson("{}")));
    assertThat(run("config s --mode readonly --compatibility full").lines().getLast().split(" +"))
        .containsExactly("FULL", "STRICT", "true", "READONLY");
    assertThat(SERVER.getAllServeEvents().reversed()).map(event -> event.getRequest().getUrl())
        .containsSequence("/config/s", "/mode/s?force=false");
  }
}
