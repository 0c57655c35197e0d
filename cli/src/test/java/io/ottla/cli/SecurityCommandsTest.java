package io.ottla.cli;

import static com.github.tomakehurst.wiremock.client.WireMock.delete;
import static com.github.tomakehurst.wiremock.client.WireMock.equalTo;
import static com.github.tomakehurst.wiremock.client.WireMock.equalToJson;
import static com.github.tomakehurst.wiremock.client.WireMock.forbidden;
import static com.github.tomakehurst.wiremock.client.WireMock.get;
import static com.github.tomakehurst.wiremock.client.WireMock.jsonResponse;
import static com.github.tomakehurst.wiremock.client.WireMock.noContent;
import static com.github.tomakehurst.wiremock.client.WireMock.okJson;
import static com.github.tomakehurst.wiremock.client.WireMock.patch;
import static com.github.tomakehurst.wiremock.client.WireMock.post;
import static com.github.tomakehurst.wiremock.client.WireMock.postRequestedFor;
import static com.github.tomakehurst.wiremock.client.WireMock.put;
import static com.github.tomakehurst.wiremock.client.WireMock.urlEqualTo;
import static com.github.tomakehurst.wiremock.client.WireMock.urlPathEqualTo;
import static org.assertj.core.api.Assertions.assertThat;

import com.github.tomakehurst.wiremock.verification.LoggedRequest;
import io.ottla.cli.Cli.Outcome;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cli.terminal.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Commands about users, API keys, access control entries, quotas and levels, and how every command logs in. */
@Tag("always")
class SecurityCommandsTest {
  private static final String C = StubbedServer.CLUSTER;
  private static final String ACL = "{\"resource_type\":\"TOPIC\",\"resource_name\":\"t\",\"pattern_type\":\"LITERAL\","
      + "\"principal\":\"User:a\",\"host\":\"*\",\"operation\":\"DESCRIBE_CONFIGS\",\"permission\":\"ALLOW\"}";

  @RegisterExtension
  private static final StubbedServer SERVER = new StubbedServer();
  @TempDir
  private Path home;

  private String run(String... arguments) {
    Outcome outcome = SERVER.run(new Cli(home), arguments);
    assertThat(outcome.exitCode()).as(outcome.err()).isEqualTo(ExitCode.OK);
    return outcome.out();
  }

  private String file(String name, String text) throws IOException {
    return Files.writeString(home.resolve(name), text).toString();
  }

  @Test
  void usersAreManagedWithPasswordsFromFiles() throws IOException {
    String secret = file("p", "a phrase of words\n");
    SERVER.stubFor(post(C + "/users")
        .withRequestBody(equalToJson("{\"user_name\":\"a b\",\"password\":\"a phrase of words\"}"))
        .willReturn(jsonResponse("{}", 201)));
    SERVER.stubFor(put(C + "/users/a%20b/password").withRequestBody(equalToJson("{\"password\":\"a phrase of words\"}"))
        .willReturn(noContent()));
    SERVER.stubFor(patch(urlEqualTo(C + "/users/a%20b")).withRequestBody(equalToJson("{\"is_enabled\":false}"))
        .willReturn(okJson("{}")));
    SERVER.stubFor(delete(C + "/users/a%20b").willReturn(noContent()));
    SERVER.stubFor(get(C + "/users").willReturn(
        okJson("{\"data\":[{\"user_name\":\"a b\",\"is_enabled\":false,\"has_password\":true}]}")));

    assertThat(run("users", "create", "a b", "--new-password-file", secret)).isEqualTo("created a b\n");
    run("users", "password", "a b", "--new-password-file", secret);
    run("users", "disable", "a b");
    assertThat(run("users", "list")).contains("a b").contains("disabled");
    assertThat(run("users", "list", "--json")).isEqualTo("[{\"user\":\"a "
        + "b\",\"enabled\":false,\"password\":true,\"scram\":[]}]\n");
    assertThat(run("users", "delete", "a b")).isEqualTo("deleted a b\n");
    Outcome nobodyThere = SERVER.run(new Cli(home), "users", "create", "b");
    assertThat(nobodyThere.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(nobodyThere.err()).contains("there is no terminal to prompt for one");
  }

  @Test
  void scramCredentialsAreRequestedRemovedAndListed() throws IOException {
    String secret = file("p", "a phrase of words\n");
    String both = "\"scram_mechanisms\":[\"SCRAM-SHA-256\",\"SCRAM-SHA-512\"]";
    SERVER.stubFor(post(C + "/users").withRequestBody(equalToJson("{" + both + "}", false, true))
        .willReturn(jsonResponse("{}", 201)));
    SERVER.stubFor(put(C + "/users/a/password").withRequestBody(equalToJson("{" + both + "}", false, true))
        .willReturn(noContent()));
    SERVER.stubFor(put(C + "/users/b/password")
        .withRequestBody(equalToJson("{\"password\":\"a phrase of words\",\"scram_mechanisms\":[]}"))
        .willReturn(noContent()));
    SERVER.answer(C + "/users", "{\"data\":[{\"user_name\":\"a\",\"has_password\":false," + both + "}]}");

    run("users", "create", "a", "--scram", "--new-password-file", secret);
    run("users", "password", "a", "--scram", "--new-password-file", secret);
    run("users", "password", "b", "--no-scram", "--new-password-file", secret);
    assertThat(run("users", "list")).contains("SCRAM-SHA-256,SCRAM-SHA-512").doesNotContain("password");
    assertThat(
        SERVER.run(new Cli(home), "users", "password", "a", "--scram", "--no-scram", "--new-password-file", secret)
            .exitCode())
        .isEqualTo(ExitCode.USAGE);
  }

  @Test
  void aMetadataDumpMasksScramCredentials() {
    SERVER.answer("/cluster/v1/metadata", """
        {"commitIndex":1,"entries":[{"index":1,"records":[{"type":"ScramSeed","seed":"hidden"},
        {"type":"ScramCredential","user":"a","salt":"hidden","storedKey":"hidden","serverKey":"hidden"}]}]}""");
    assertThat(new Cli(home).run("metadata", "dump", "--controller", SERVER.baseUrl()).out())
        .contains("ScramCredential").doesNotContain("hidden");
  }

  @Test
  void aMetadataDumpOmitsTheValuesOfCustomHeaders() {
    SERVER.answer("/cluster/v1/metadata", """
        {"commitIndex":1,"entries":[{"index":1,"records":[{"type":"Queue","webhook":{"secret":"hidden",
        "headers":[{"name":"Authorization","secret":"hidden"},{"name":"X-Key","secret":"hidden"}]}}]}]}""");
    assertThat(new Cli(home).run("metadata", "dump", "--controller", SERVER.baseUrl()).out())
        .contains("Authorization").doesNotContain("hidden");
  }

  @Test
  void anAdministratorIsMadeByTheNodesSecret() throws IOException {
    String denial = "{\"type\":\"CLUSTER\",\"name\":\"kafka-cluster\",\"pattern\":\"LITERAL\",\"principal\":\"User:*\","
        + "\"host\":\"*\",\"operation\":\"ALTER\",\"permission\":\"DENY\"}";
    String others = denial.replace("*\",\"host", "bob\",\"host") + ","
        + denial.replace("host\":\"*", "host\":\"10.9.9.9");
    SERVER.answer("/cluster/v1/credentials", "{\"clusterId\":\"c1\",\"security\":{\"users\":[{\"name\":\"admin\"}],"
        + "\"newKeys\":[{\"id\":\"k1\",\"user\":\"admin\"},{\"id\":\"k2\",\"user\":\"bob\"}],"
        + "\"newAcls\":[" + denial + "," + others + "]}}");
    SERVER.stubFor(post("/cluster/v1/credentials").willReturn(okJson("{}")));
    String[] reset = {"users", "reset", "admin", "--controller", SERVER.baseUrl(), "--new-password-file",
        file("p", "a phrase of words\n")};

    Outcome outcome = new Cli(home).run(reset);
    assertThat(outcome.exitCode()).as(outcome.err()).isEqualTo(ExitCode.OK);
    assertThat(outcome.err()).isEqualTo("removed {\"key\":\"k1\"}\nremoved " + denial + "\n");
    reset[2] = "root";
    assertThat(new Cli(home).run(reset).out()).isEqualTo("root can log in and change the cluster\n");
    List<String> bodies = SERVER.findAll(postRequestedFor(urlEqualTo("/cluster/v1/credentials"))).stream()
        .map(LoggedRequest::getBodyAsString).toList();
    assertThat(bodies).hasSize(2).noneMatch(body -> body.contains("phrase"))
        .allMatch(body -> body.contains("\"removedAcls\":[" + denial + "]"));
    assertThat(bodies.getFirst()).contains("\"name\":\"admin\",\"action\":\"UPDATE\"").contains("User:admin")
        .contains("\"removedKeys\":[\"k1\"]");
    assertThat(bodies.getLast()).contains("\"name\":\"root\",\"action\":\"CREATE\"").contains("User:root");
    SERVER.stubFor(post("/cluster/v1/credentials").willReturn(okJson("{\"unconfirmedBrokers\":[102]}")));
    Outcome unconfirmed = new Cli(home).run(reset);
    assertThat(unconfirmed.exitCode()).isEqualTo(ExitCode.OK);
    assertThat(unconfirmed.err()).contains("broker 102 has not confirmed it");
    SERVER.stubFor(post("/cluster/v1/credentials").willReturn(forbidden()));
    assertThat(new Cli(home).run(reset).err()).contains("needs the controllers' secret",
        "OTTLA_CONTROLLER_SECRET_FILE");
    file("p", "a phrase of words\nand a second line");
    assertThat(new Cli(home).run(reset).exitCode()).isEqualTo(ExitCode.USAGE);
    file("p", "too short");
    assertThat(new Cli(home).run(reset).exitCode()).isEqualTo(ExitCode.USAGE);
  }

  @Test
  void aListingOfAclsShowsTheServersWarning() {
    SERVER.stubFor(get(urlPathEqualTo(StubbedServer.CLUSTER + "/acls"))
        .willReturn(okJson("{\"data\":[]}").withHeader("Warning", "299 - \"1 of these ACLs have no effect\"")));
    Outcome outcome = new Cli(home).run("acls", "list", "--server", SERVER.baseUrl());
    assertThat(outcome.err()).contains("warning: \"1 of these ACLs have no effect");
  }

  @Test
  void everyCommandLogsIn() throws IOException {
    String secret = file("p", "pässword\n");
    String basic = "Basic YTpww6Rzc3dvcmQ=";
    SERVER.stubFor(get(C + "/users").willReturn(jsonResponse("{\"error_code\":40101,\"message\":\"Log in.\"}", 401)));
    SERVER.stubFor(get(C + "/users").withHeader("Authorization", equalTo(basic)).willReturn(okJson("{\"data\":[]}")));
    SERVER.stubFor(
        get(C + "/users").withHeader("Authorization", equalTo("Bearer t0")).willReturn(okJson("{\"data\":[]}")));

    assertThat(SERVER.run(new Cli(home), "users", "list").exitCode()).isEqualTo(ExitCode.DENIED);
    run("users", "list", "--user", "a", "--password-file", secret);
    run("users", "list", "--token-file", file("t", "t0\n"));
    Cli cli = new Cli(home).environment(Map.of("OTTLA_USER", "a", "OTTLA_PASSWORD_FILE", secret));
    assertThat(SERVER.run(cli, "users", "list").exitCode()).isEqualTo(ExitCode.OK);
    assertThat(SERVER.run(cli, "users", "list", "--token-file", file("t", "t1")).exitCode()).as("options win")
        .isEqualTo(ExitCode.DENIED);
    assertThat(SERVER.run(cli, "users", "list", "--user", "a", "--token-file", secret).exitCode())
        .isEqualTo(ExitCode.USAGE);
    assertThat(SERVER.run(cli, "users", "list", "--ca-file", secret).exitCode()).isEqualTo(ExitCode.USAGE);
  }

  @Test
  void entriesAreMadeFoundAndRemovedWithTheOptionsOfKafka() {
    SERVER.stubFor(post(C + "/acls:batch").withRequestBody(equalToJson("{\"data\":[" + ACL + "]}"))
        .willReturn(jsonResponse("", 201)));
    SERVER.stubFor(get(C + "/acls?resource_type=TOPIC&resource_name=t&pattern_type=MATCH&operation=ANY&permission=ANY")
        .willReturn(okJson("{\"data\":[" + ACL + "]}")));
    SERVER.stubFor(delete(C + "/acls?resource_type=ANY&pattern_type=ANY&principal=User%3Aa&operation=ANY"
        + "&permission=ALLOW").willReturn(okJson("{\"data\":[" + ACL + "]}")));

    assertThat(run("acls", "add", "--allow-principal", "User:a", "--operation", "DescribeConfigs", "--topic", "t"))
        .contains("DESCRIBE_CONFIGS");
    assertThat(run("acls", "list", "--topic", "t", "--resource-pattern-type", "match", "--json"))
        .isEqualTo("[" + ACL + "]\n");
    assertThat(run("acls", "remove", "--allow-principal", "User:a")).contains("User:a");
    assertThat(SERVER.run(new Cli(home), "acls", "remove").exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(SERVER.run(new Cli(home), "acls", "add", "--topic", "t").exitCode()).isEqualTo(ExitCode.USAGE);
  }

  @Test
  void eachHostOptionAppliesToItsOwnPrincipals() throws IOException {
    SERVER.stubFor(post(C + "/acls:batch").willReturn(jsonResponse("", 201)));
    String[] add = {"acls", "add", "--json", "--topic", "t", "--allow-principal", "User:bob", "--deny-principal",
        "User:eve", "--deny-host", "198.51.100.3"};
    assertThat(Json.mapper().readTree(run(add)).valueStream().map(
        acl -> acl.path("permission").asString() + " " + acl.path("principal").asString() + " "
            + acl.path("host").asString()))
        .containsExactly("ALLOW User:bob *", "DENY User:eve 198.51.100.3");

    Outcome mismatch = SERVER.run(new Cli(home), "acls", "add", "--topic", "t", "--allow-principal", "User:bob",
        "--deny-host", "198.51.100.3");
    assertThat(mismatch.exitCode()).isEqualTo(ExitCode.USAGE);
    assertThat(mismatch.err()).contains("--deny-host applies to the principals of --deny-principal");

    SERVER
        .stubFor(delete(C + "/acls?resource_type=ANY&pattern_type=ANY&host=198.51.100.3&operation=ANY&permission=ALLOW")
            .willReturn(okJson("{\"data\":[" + ACL + "]}")));
    assertThat(run("acls", "remove", "--allow-host", "198.51.100.3")).contains("User:a");
  }

  @Test
  void removingByResourceNameLeavesPrefixedAclsUnlessTheyAreNamed() {
    String filter = C + "/acls?resource_type=TOPIC&resource_name=pay&pattern_type=%s&operation=ANY&permission=ANY";
    SERVER.stubFor(delete(filter.formatted("LITERAL")).willReturn(okJson("{\"data\":[]}")));
    SERVER.stubFor(delete(filter.formatted("PREFIXED")).willReturn(okJson("{\"data\":[" + ACL + "]}")));

    Outcome literal = SERVER.run(new Cli(home), "acls", "remove", "--topic", "pay");
    assertThat(literal.exitCode()).isEqualTo(ExitCode.OK);
    assertThat(literal.err()).contains("--resource-pattern-type prefixed");
    assertThat(run("acls", "remove", "--topic", "pay", "--resource-pattern-type", "prefixed")).contains("User:a");
  }

  @Test
  void aKeysSecretIsShownWhenItIsMade() {
    String key =
        "{\"key_id\":\"k1\",\"user_name\":\"a\",\"description\":\"x\",\"created_at\":\"now\",\"expires_at\":null,"
            + "\"secret\":\"s3\"}";
    SERVER.stubFor(post(C + "/api-keys")
        .withRequestBody(equalToJson("{\"user_name\":\"a\",\"description\":\"x\",\"lifetime_ms\":86400000}"))
        .willReturn(jsonResponse(key, 201)));
    SERVER.stubFor(get(C + "/api-keys").willReturn(okJson("{\"data\":[" + key + "]}")));
    SERVER.stubFor(delete(C + "/api-keys/k1").willReturn(noContent()));

    assertThat(run("keys", "create", "a", "--description", "x", "--days", "1")).contains("k1").contains("s3");
    assertThat(run("keys", "list")).contains("never").doesNotContain("s3");
    assertThat(run("keys", "delete", "k1")).isEqualTo("deleted k1\n");
  }

  @Test
  void quotasAndLevelsAreShownAndChanged() {
    SERVER.stubFor(post(C + "/quotas:alter").withRequestBody(
        equalToJson("{\"data\":[{\"user_name\":\"<default>\",\"name\":\"request_rate\",\"value\":5.0}]}"))
        .willReturn(noContent()));
    SERVER.stubFor(post(C + "/quotas:alter")
        .withRequestBody(equalToJson("{\"data\":[{\"user_name\":\"a\",\"name\":\"request_rate\",\"value\":null}]}"))
        .willReturn(noContent()));
    SERVER.stubFor(get(C + "/quotas").willReturn(
        okJson("{\"data\":[{\"user_name\":\"a\",\"name\":\"producer_byte_rate\",\"value\":1048576.0}]}")));
    run("quotas", "set", "default", "request_rate=5");
    run("quotas", "remove", "a", "request_rate");
    assertThat(run("quotas", "list")).contains("1048576\n");

    String feature = "{\"name\":\"metadata.level\",\"level\":6,\"newest_level\":6,\"nodes\":["
        + "{\"node_id\":1,\"role\":\"controller\",\"min_level\":null,\"max_level\":null}]}";
    SERVER.stubFor(get(C + "/features").willReturn(okJson("{\"data\":[" + feature + "]}")));
    SERVER.stubFor(post(C + "/features:upgrade")
        .withRequestBody(equalToJson("{\"validate_only\":true,\"level\":null}")).willReturn(okJson(feature)));
    assertThat(run("features")).contains("no answer");
    assertThat(run("features", "upgrade", "--dry-run")).isEqualTo("metadata.level is 6\n");
    SERVER.stubFor(get(C + "/features").willReturn(okJson("{\"data\":[{\"level\":5}]}")));
    assertThat(run("features", "upgrade", "--dry-run")).isEqualTo("metadata.level could be raised to 6\n");
  }
}
