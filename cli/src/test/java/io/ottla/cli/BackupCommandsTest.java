package io.ottla.cli;

import static com.github.tomakehurst.wiremock.client.WireMock.equalToJson;
import static com.github.tomakehurst.wiremock.client.WireMock.get;
import static com.github.tomakehurst.wiremock.client.WireMock.jsonResponse;
import static com.github.tomakehurst.wiremock.client.WireMock.notFound;
import static com.github.tomakehurst.wiremock.client.WireMock.okJson;
import static com.github.tomakehurst.wiremock.client.WireMock.post;
import static com.github.tomakehurst.wiremock.client.WireMock.postRequestedFor;
import static com.github.tomakehurst.wiremock.client.WireMock.urlPathEqualTo;
import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cli.Cli.Outcome;
import io.ottla.cli.terminal.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Users, API keys, access control entries and quotas in a backup, and their way back. The server is a broker and a
 * controller.
 */
class BackupCommandsTest {
  private static final String CREDENTIALS = "/cluster/v1/credentials";
  private static final String ADMIN = user("admin", "pbkdf2-sha256$1$old$x");
  private static final String ALICE = user("alice", "pbkdf2-sha256$1$a$x");
  private static final String ACL =
      "{\"type\":\"TOPIC\",\"name\":\"t\",\"pattern\":\"LITERAL\",\"principal\":\"User:alice\","
          + "\"host\":\"*\",\"operation\":\"READ\",\"permission\":\"ALLOW\"}";

  @RegisterExtension
  private static final StubbedServer SERVER = new StubbedServer();
  @TempDir
  private Path home;

  private static String user(String name, String verifier) {
    return "{\"name\":\"" + name + "\",\"action\":\"CREATE\",\"verifier\":\"" + verifier + "\",\"enabled\":true}";
  }

  private static String key(String id, String user) {
    return "{\"id\":\"" + id + "\",\"user\":\"" + user + "\",\"hash\":\"h\",\"description\":\"\",\"createdMs\":1,"
        + "\"expiresMs\":-1}";
  }

  private static String quota(String user, String value) {
    return "{\"entity\":{\"user\":\"" + user + "\",\"clientId\":null,\"ip\":null},\"key\":\"request_rate\",\"value\":"
        + value + "}";
  }

  private static String security(String users, String keys, String acls, String quotas) {
    return "{\"users\":[" + users + "],\"newKeys\":[" + keys + "],\"removedKeys\":[],\"newAcls\":[" + acls
        + "],\"removedAcls\":[],\"quotas\":[" + quotas + "]}";
  }

  private static void controllersTell(String cluster, String security) {
    SERVER.answer(CREDENTIALS, "{\"clusterId\":\"" + cluster + "\",\"security\":" + security + "}");
  }

  /** No topics, no groups, but users. */
  @BeforeEach
  void cluster() {
    SERVER.answerEmptyLists();
    for (String nothing : new String[] {"/broker-configs", "/consumer-groups", "/topics", "/acls", "/quotas"}) {
      SERVER.answer(StubbedServer.CLUSTER + nothing, "{\"data\":[]}");
    }
    SERVER.answer(StubbedServer.CLUSTER + "/users", "{\"data\":[{\"user_name\":\"admin\"}]}");
    controllersTell("c1", security(ADMIN + "," + ALICE, key("k1", "admin") + "," + key("k2", "alice"),
        ACL + "," + ACL.replace("alice", "admin"),
        quota("admin", "5.0") + "," + quota("alice", "7.5") + "," + quota("bob", "1.0E7") + "," + quota("zoe", "2.5")));
  }

  private Outcome run(String... arguments) {
    return SERVER.run(new Cli(home).environment(Map.of("OTTLA_CONTROLLERS", SERVER.baseUrl())), arguments);
  }

  private String backup() {
    String place = home.resolve("backup").toString();
    Outcome outcome = run("backup", place);
    assertThat(outcome.exitCode()).as(outcome.err()).isEqualTo(ExitCode.OK);
    assertThat(outcome.out()).endsWith(
        "the backup contains credentials: 2 users, 2 API keys, 2 access control entries, 4 quotas\n");
    return place;
  }

  @Test
  void onlyTheOwnerCanReadABackup() throws IOException {
    Path file = Path.of(backup()).resolve("cluster.json");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file))).isEqualTo("rw-------");
    assertThat(Files.readString(file)).contains("pbkdf2-sha256$1$a$x").contains("\"format\" : 2");
  }

  @Test
  void aBackupThatLacksUsersSaysSo() throws IOException {
    Outcome unknown = SERVER.run(new Cli(home), "backup", home.resolve("one").toString());
    assertThat(unknown.exitCode()).isEqualTo(ExitCode.PARTLY_DONE);
    assertThat(unknown.err()).contains("does not include users, API keys, ACLs and quotas: no controller is "
        + "known").contains("OTTLA_CONTROLLERS");
    assertThat(Files.readString(home.resolve("one/cluster.json"))).doesNotContain("security");

    controllersTell("c2", security("", "", "", ""));
    Outcome others = run("backup", home.resolve("two").toString());
    assertThat(others.exitCode()).isEqualTo(ExitCode.PARTLY_DONE);
    assertThat(others.err()).contains("the controllers belong to cluster c2, but the brokers belong to cluster c1");
    SERVER.stubFor(get(urlPathEqualTo(CREDENTIALS)).willReturn(notFound()));
    assertThat(run("backup", home.resolve("old").toString()).err()).contains("that is still starting");
    assertThat(run("backup", home.resolve("three").toString(), "--without-users").exitCode()).isEqualTo(ExitCode.OK);

    SERVER.answer(StubbedServer.CLUSTER + "/users", "{\"data\":[]}");
    assertThat(SERVER.run(new Cli(home), "backup", home.resolve("four").toString()).exitCode())
        .as("there is nothing to lack").isEqualTo(ExitCode.OK);
  }

  /** As in a new cluster, which begins with an administrator of its own. */
  @Test
  void whatIsThereAlreadyStaysAndIsNamed() {
    String place = backup();
    controllersTell("c1", security(user("admin", "pbkdf2-sha256$1$new$x"), "", ACL.replace("alice", "admin"),
        quota("alice", "8.0") + "," + quota("bob", "1.0E7")));
    SERVER.stubFor(post(urlPathEqualTo(CREDENTIALS))
        .withRequestBody(equalToJson(security(ALICE, key("k2", "alice"), ACL, quota("zoe", "2.5"))))
        .willReturn(okJson("{}")));
    SERVER.stubFor(post(urlPathEqualTo(CREDENTIALS)).withRequestBody(equalToJson(security("", "", ACL, "")))
        .willReturn(okJson("{}")));

    Outcome outcome = run("restore", place);
    assertThat(outcome.exitCode()).as(outcome.err()).isEqualTo(ExitCode.OK);
    assertThat(outcome.lines()).containsExactly("restored 0 topics",
        "restored 1 users, 1 API keys, 1 access control entries, 1 quotas", "these users are valid again: alice",
        "these API keys are valid again: k2");
    assertThat(outcome.err().lines()).containsExactly(
        "user admin already exists and keeps its password, API keys and permissions",
        "quotas: request_rate of alice already exists and is left unchanged");
    assertThat(run("restore", place, "--only-users").lines()).hasSize(3);
    assertThat(run("restore", place, "--only-users", "--topic", "t").exitCode()).isEqualTo(ExitCode.USAGE);
  }

  @Test
  void nothingIsRestoredWhenUsersCannotBe() {
    String place = backup();
    Outcome outcome = SERVER.run(new Cli(home), "restore", place);
    assertThat(outcome.exitCode()).isEqualTo(ExitCode.UNREACHABLE);
    assertThat(outcome.out()).isEmpty();
    assertThat(outcome.err()).contains("no topic was restored").contains("--without-users");
    assertThat(SERVER.run(new Cli(home), "restore", place, "--without-users").out()).isEqualTo("restored 0 topics\n");
    SERVER.verify(0, postRequestedFor(urlPathEqualTo(CREDENTIALS)));
  }

  /** Bob has another password now, and this carol is another than the one who was deleted before the backup. */
  @Test
  void namesakesGetNoRightsAndOpenNothing() {
    String bobs = ACL.replace("alice", "bob");
    String denied = bobs.replace("ALLOW", "DENY");
    String carols = ACL.replace("alice", "carol");
    controllersTell("c1", security(user("bob", "pbkdf2-sha256$1$old$x"), key("k3", "bob"),
        bobs + "," + denied + "," + carols.replace("\"t\"", "\"salaries\""), quota("carol", "5.0")));
    String place = home.resolve("backup").toString();
    run("backup", place);
    String users = user("bob", "pbkdf2-sha256$1$new$x") + "," + user("carol", "pbkdf2-sha256$1$c$x");
    controllersTell("c1", security(users, "", "", ""));
    SERVER.stubFor(post(urlPathEqualTo(CREDENTIALS)).willReturn(okJson("{}")));

    Outcome outcome = run("restore", place, "--only-users");
    assertThat(outcome.lines()).containsExactly("restored 0 users, 0 API keys, 3 access control entries, 0 quotas");
    assertThat(outcome.err().lines()).containsExactly(
        "user bob already exists and keeps its password, API keys and permissions",
        "user carol already exists and keeps its password, API keys and permissions");
    String nobody = "\"host\":\"0.0.0.0\"";
    String made = bobs.replace("\"host\":\"*\"", nobody) + "," + denied + ","
        + carols.replace("\"t\"", "\"salaries\"").replace("\"host\":\"*\"", nobody);
    SERVER.verify(1,
        postRequestedFor(urlPathEqualTo(CREDENTIALS)).withRequestBody(equalToJson(security("", "", made, ""))));
    controllersTell("c1", security(users, "", made, ""));
    assertThat(run("restore", place, "--only-users").out()).contains("0 access control entries, 0 quotas");
  }

  private static String withScram(String security, String user, String salt) {
    return security.replaceFirst("}$", ",\"newScramCredentials\":[{\"user\":\"" + user
        + "\",\"keyId\":null,\"mechanism\":\"SCRAM_SHA_256\",\"salt\":\"" + salt
        + "\",\"iterations\":4096,\"storedKey\":\"a\",\"serverKey\":\"b\"}]}");
  }

  @Test
  void scramCredentialsAreRestoredButNotForANamesake() {
    String saved = withScram(security(user("alice", ""), "", ACL, ""), "alice", "old");
    controllersTell("c1", saved);
    String place = home.resolve("backup").toString();
    run("backup", place);
    SERVER.stubFor(post(urlPathEqualTo(CREDENTIALS)).willReturn(okJson("{}")));

    controllersTell("c1", security("", "", "", ""));
    assertThat(run("restore", place, "--only-users").lines())
        .contains("these SCRAM credentials are valid again: SCRAM_SHA_256 of alice");
    SERVER.verify(1, postRequestedFor(urlPathEqualTo(CREDENTIALS)).withRequestBody(equalToJson(saved)));

    controllersTell("c1", withScram(security(user("alice", ""), "", "", ""), "alice", "new"));
    assertThat(run("restore", place, "--only-users").err()).contains("user alice already exists");
    SERVER.verify(1, postRequestedFor(urlPathEqualTo(CREDENTIALS))
        .withRequestBody(equalToJson(security("", "", ACL.replace("\"*\"", "\"0.0.0.0\""), ""))));
  }

  @Test
  void noTopicIsMadeBeforeItsRights() throws IOException {
    String place = backup();
    Path file = Path.of(place, "cluster.json");
    Files.writeString(file, Files.readString(file).replaceFirst("\"topics\" : \\[ *\\]",
        "\"topics\" : [{\"name\":\"t\",\"partitions\":1,\"replication_factor\":1,\"configs\":{}}]"));
    new GZIPOutputStream(Files.newOutputStream(Path.of(place, "topics", "t.ndjson.gz"))).close();
    controllersTell("c1", security("", "", "", ""));
    SERVER.stubFor(post(urlPathEqualTo(CREDENTIALS)).willReturn(
        jsonResponse("{\"code\":\"INVALID_REQUEST\",\"message\":\"An ACL is invalid.\"}", 400)));
    Outcome refused = run("restore", place);
    assertThat(refused.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(refused.err())
        .contains("no topic was restored, because users and ACLs cannot be restored: An ACL is invalid.");
    SERVER.verify(0, postRequestedFor(urlPathEqualTo(StubbedServer.CLUSTER + "/topics")));

    SERVER.stubFor(post(urlPathEqualTo(CREDENTIALS)).willReturn(okJson("{}")));
    assertThat(run("restore", place).exitCode()).as("the server makes no topics").isNotEqualTo(ExitCode.OK);
    SERVER.verify(1, postRequestedFor(urlPathEqualTo(StubbedServer.CLUSTER + "/topics")));
    SERVER.verify(2, postRequestedFor(urlPathEqualTo(CREDENTIALS))
        .withRequestBody(equalToJson(security("", "", ACL + "," + ACL.replace("alice", "admin"), ""))));
  }
}
