package io.ottla.cli;

import static com.github.tomakehurst.wiremock.client.WireMock.aResponse;
import static com.github.tomakehurst.wiremock.client.WireMock.any;
import static com.github.tomakehurst.wiremock.client.WireMock.containing;
import static com.github.tomakehurst.wiremock.client.WireMock.get;
import static com.github.tomakehurst.wiremock.client.WireMock.notContaining;
import static com.github.tomakehurst.wiremock.client.WireMock.okJson;
import static com.github.tomakehurst.wiremock.client.WireMock.post;
import static com.github.tomakehurst.wiremock.client.WireMock.postRequestedFor;
import static com.github.tomakehurst.wiremock.client.WireMock.urlMatching;
import static com.github.tomakehurst.wiremock.client.WireMock.urlPathEqualTo;
import static org.assertj.core.api.Assertions.assertThat;

import com.github.tomakehurst.wiremock.matching.RequestPatternBuilder;
import io.ottla.cli.Cli.Outcome;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Backs up a typed topic whose only record has a schema of another subject, and restores it into another cluster. */
@Tag("schemas")
class BackupRegistryTest {
  private static final String C = StubbedServer.CLUSTER;
  /** The prefix of the id 9, and a byte that is not UTF-8. */
  private static final String STORED = "AAAAAAn/";

  @RegisterExtension
  private static final StubbedServer SERVER = new StubbedServer();
  private final FakeRegistry source;
  private final FakeRegistry target;
  @TempDir
  private Path home;

  BackupRegistryTest() throws IOException {
    source = new FakeRegistry();
    target = new FakeRegistry();
  }

  private static void serve(FakeRegistry registry) {
    SERVER.stubFor(any(urlMatching("/(subjects|schemas|config|mode).*"))
        .willReturn(aResponse().proxiedFrom(registry.url())));
  }

  @BeforeEach
  void fillTheSource() {
    source.add("money", 1, 1, "m");
    source.add("t-value", 1, 2, "t", "money").put("deleted", true);
    source.add("shop.Order", 1, 9, "o");
    source.add("unrelated", 1, 4, "u");
    source.levels.putAll(Map.of("", "FULL", "money", "NONE", "planned", "FORWARD"));
    source.normalizing.add("t-value");
    source.nextId = 12;
    source.modes.putAll(Map.of("", "READONLY", "money", "READONLY"));
    SERVER.answerEmptyLists();
    serve(source);
    Stream.of("/broker-configs", "/consumer-groups", "/users", "/acls", "/quotas")
        .forEach(list -> SERVER.answer(C + list, "{\"data\":[]}"));
    SERVER.answer(C + "/topics", "{\"data\":[{\"topic_name\":\"t\",\"partitions_count\":1,\"replication_factor\":1}]}");
    SERVER.answer(C + "/topics/t/configs",
        "{\"data\":[{\"name\":\"value.schema.validation\",\"value\":\"full\",\"source\":\"DYNAMIC_TOPIC_CONFIG\"}]}");
    SERVER.stubFor(get("/topics/t")
        .willReturn(okJson("{\"partitions\":[{\"partition\":0}]}").withHeader("Typed-Parts", "value")));
    SERVER.answer("/topics/t/partitions/0/offsets", "{\"beginning_offset\":0,\"end_offset\":1}");
    SERVER.stubFor(get(urlPathEqualTo("/topics/t/partitions/0/records")).withHeader("Accept", containing("binary"))
        .willReturn(okJson("[{\"topic\":\"t\",\"value\":\"" + STORED + "\",\"partition\":0,\"offset\":0}]")));
  }

  private Outcome restore(String... options) {
    serve(target);
    SERVER.answer(C + "/topics", "{\"data\":[]}");
    SERVER.stubFor(post(C + "/topics").willReturn(okJson("{}")));
    SERVER.stubFor(post(C + "/topics/t/configs:alter").willReturn(okJson("{}")));
    SERVER.stubFor(
        post(urlPathEqualTo("/topics/t")).willReturn(okJson("{\"offsets\":[{\"partition\":0,\"offset\":0}]}")));
    return run("restore", options);
  }

  @AfterEach
  void stop() {
    source.close();
    target.close();
  }

  private Outcome run(String command, String... options) {
    return SERVER.run(new Cli(home), Stream
        .concat(Stream.of(command, home.resolve("backup").toString()), Stream.of(options)).toArray(String[]::new));
  }

  @Test
  void aFullRestoreHasTheWholeRegistryAndValidatesOnlyLaterRecords() {
    assertThat(run("backup").out()).contains("the backup contains 4 schema versions in 5 subjects");
    Outcome outcome = restore();
    assertThat(target.nextId).as("above the permanently deleted ids").isEqualTo(12);
    assertThat(target.normalizing).containsExactly("t-value");
    assertThat(outcome.lines()).as(outcome.err()).containsExactly("restored 4 schema versions", "restored 1 topics");
    assertThat(target.contents()).isEqualTo(source.contents());
    assertThat(target.levels).isEqualTo(source.levels);
    assertThat(target.modes).isEqualTo(source.modes);
    SERVER.verify(1, postRequestedFor(urlPathEqualTo(C + "/topics")).withRequestBody(notContaining("validation")));
    SERVER.verify(1, postRequestedFor(urlMatching("/topics/t\\?(?!.*encode).*")).withRequestBody(containing(STORED)));
    SERVER.verify(1, postRequestedFor(urlPathEqualTo(C + "/topics/t/configs:alter"))
        .withRequestBody(containing("value.schema.validation")));
  }

  @Test
  void aSchemaOfSeveralSubjectsIsStoredOnce() throws IOException {
    source.add("a", 1, 10, "shared-text", "money");
    source.add("b", 3, 10, "shared-text", "money").put("deleted", true);
    run("backup");
    assertThat(Files.readString(home.resolve("backup/cluster.json"))).containsOnlyOnce("shared-text").endsWith("}\n");
    restore();
    assertThat(target.contents()).isEqualTo(source.contents());
    assertThat(target.texts()).isEqualTo(source.texts());
  }

  @ParameterizedTest
  @CsvSource({"999,false", "1001,true"})
  void onlyAHigherSizeLimitIsSetBeforeTheImport(long limit, boolean before) {
    String configs =
        "{\"data\":[{\"name\":\"schema.registry.max.bytes\",\"value\":\"%d\",\"source\":\"%s\"}]}";
    SERVER.answer(C + "/broker-configs", configs.formatted(limit, "DYNAMIC_DEFAULT_BROKER_CONFIG"));
    run("backup");
    SERVER.answer(C + "/broker-configs", configs.formatted(1000, "DEFAULT_CONFIG"));
    SERVER.stubFor(post(C + "/broker-configs:alter").willReturn(okJson("{}")));
    target.writeLimit = 3;
    assertThat(restore().err()).contains("the schemas cannot be restored");
    RequestPatternBuilder setsLimit =
        postRequestedFor(urlPathEqualTo(C + "/broker-configs:alter")).withRequestBody(containing("" + limit));
    SERVER.verify(before ? 1 : 0, setsLimit);

    target.writeLimit = Integer.MAX_VALUE;
    assertThat(restore().exitCode()).isEqualTo(ExitCode.OK);
    SERVER.verify(before ? 2 : 1, setsLimit);
  }

  /** A source without a value stands for an older backup. The source's highest id is 11. */
  @ParameterizedTest
  @CsvSource({",0,false,11,false", "7,0,false,7,false", "0,0,false,,false", ",11,true,,false",
      ",0,true,,true"})
  void aProtobufSubjectKeepsItsDefaultMessage(String inSource, String inTarget, boolean targetHasVersions,
      String expected, boolean fails) {
    addProtobufVersions(source, "events", 10);
    if (targetHasVersions) {
      addProtobufVersions(target, "mine", 20);
    }
    listMaxId(inSource);
    run("backup");
    listMaxId(inTarget);
    SERVER.stubFor(post(C + "/broker-configs:alter").willReturn(okJson("{}")));

    Outcome outcome = restore();

    assertThat(outcome.exitCode()).as(outcome.err()).isEqualTo(fails ? ExitCode.PARTLY_DONE : ExitCode.OK);
    assertThat(outcome.err().contains("another default Protobuf message")).isEqualTo(fails);
    assertThat(SERVER.findAll(postRequestedFor(urlPathEqualTo(C + "/broker-configs:alter"))))
        .map(request -> Json.parse(request.getBody()).at("/data/0/value").asString())
        .isEqualTo(Stream.ofNullable(expected).toList());
  }

  @Test
  void aRestoreIsPartialIfTheUserMayNotKeepTheDefaultMessages() {
    addProtobufVersions(source, "events", 10);
    run("backup");
    listMaxId("0");
    SERVER.stubFor(post(C + "/broker-configs:alter").willReturn(aResponse().withStatus(403)));
    Outcome outcome = restore();
    assertThat(outcome.exitCode()).as(outcome.err()).isEqualTo(ExitCode.PARTLY_DONE);
    assertThat(outcome.err()).contains("schema.registry.first.message.max.id is not set to 11");
  }

  private static void addProtobufVersions(FakeRegistry registry, String subject, int firstId) {
    registry.add(subject, 1, firstId, subject + 1).put("schemaType", "PROTOBUF");
    registry.add(subject, 2, firstId + 1, subject + 2).put("schemaType", "PROTOBUF");
  }

  private static void listMaxId(String value) {
    SERVER.answer(C + "/broker-configs", value == null ? "{\"data\":[]}" : """
        {"data":[{"name":"schema.registry.first.message.max.id","value":"%s","source":"%s"}]}"""
        .formatted(value, value.equals("0") ? "DEFAULT_CONFIG" : "DYNAMIC_DEFAULT_BROKER_CONFIG"));
  }

  @Test
  void oneTopicNeedsOnlyItsSubjectsTheirReferencesAndTheSchemasOfItsRecords() {
    run("backup");
    target.add("mine", 1, 4, "has the id of the unrelated schema");
    target.add("money", 1, 1, "m");
    Outcome outcome = restore("--topic", "t");
    assertThat(outcome.exitCode()).as(outcome.err()).isEqualTo(ExitCode.OK);
    assertThat(target.contents()).containsExactly("mine v1 id4", "money v1 id1", "shop.Order v1 id9",
        "t-value v1 id2 deleted");
    assertThat(target.nextId).isEqualTo(12);
    assertThat(target.levels).isEmpty();
    assertThat(target.modes).isEmpty();
  }

  @Test
  void nothingIsRestoredIfAnIdBelongsToAnotherSchema() {
    run("backup");
    target.add("mine", 1, 9, "x");
    Outcome conflict = restore("--topic", "t");
    assertThat(conflict.exitCode()).isEqualTo(ExitCode.CONFLICT);
    assertThat(conflict.err()).contains("nothing was restored: id 9 of shop.Order", "--without-schemas");
    SERVER.verify(0, postRequestedFor(urlPathEqualTo(C + "/topics")));

    assertThat(run("restore", "--without-schemas").lines()).containsExactly("restored 1 topics");
    assertThat(target.writes).isEmpty();
  }

  @Test
  void aHiddenSubjectThatNoRecordNeedsIsOnlyReported() {
    source.hidden.add("unrelated");
    Outcome backup = run("backup");
    assertThat(backup.exitCode()).as(backup.err()).isEqualTo(ExitCode.OK);
    assertThat(backup.err()).contains("the backup omits 1 schemas");
  }

  @Test
  void aBackupIsIncompleteIfARecordNeedsAHiddenSubject() throws IOException {
    source.hidden.add("shop.Order");
    Outcome backup = run("backup");
    assertThat(backup.exitCode()).isEqualTo(ExitCode.PARTLY_DONE);
    assertThat(backup.err()).contains("records of topic t need an omitted schema (id 9)");

    Path cluster = home.resolve("backup/cluster.json");
    Files.writeString(cluster, Files.readString(cluster).replaceFirst("(\"cluster_id\" : \")", "$1other-"));
    target.add("mine", 1, 9, "x");
    Outcome outcome = restore("--topic", "t");
    assertThat(outcome.exitCode()).isEqualTo(ExitCode.PARTLY_DONE);
    assertThat(outcome.err()).contains("the backup lacks schemas of the records of topic t",
        "this cluster will decode them with its own schema 9");
  }

  @Test
  void aBackupIsIncompleteIfTheRegistryCannotBeExported() {
    source.isOttla = false;
    Outcome backup = run("backup");
    assertThat(backup.exitCode()).isEqualTo(ExitCode.PARTLY_DONE);
    assertThat(backup.err()).contains("the backup does not include the schema registry");
  }
}
