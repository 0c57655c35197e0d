package io.ottla.broker.http.api;

import static io.ottla.broker.http.api.ClosedServer.PASSWORD;
import static io.ottla.broker.http.api.ClosedServer.allow;
import static io.ottla.broker.http.api.ClosedServer.basic;
import static io.ottla.broker.http.api.ClosedServer.deny;
import static io.ottla.common.security.AclOperation.READ;
import static io.ottla.common.security.AclOperation.WRITE;
import static io.ottla.common.security.ResourceType.GROUP;
import static io.ottla.common.security.ResourceType.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.MACSigner;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jwt.PlainJWT;
import com.nimbusds.jwt.SignedJWT;
import io.ottla.broker.runtime.SingleBroker;
import io.ottla.broker.security.AuditLines;
import io.ottla.common.metadata.ConfigResource;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.ApiKey;
import io.ottla.common.security.PatternType;
import io.ottla.common.security.Permission;
import io.ottla.common.security.QuotaEntity;
import io.ottla.common.security.ResourceType;
import io.ottla.common.security.User;
import io.ottla.formats.security.PasswordVerifier;
import java.net.InetAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/**
 * What a broker that is closed to strangers does with clients that are none of its friends, as numbered cases. Those
 * that are tried elsewhere, or need what does not exist, are listed with that.
 */
@Tag("tomcat")
@Tag("always")
class SecurityCasesTest {
  private static final String JSON = "application/json";
  private static final String V2 = "application/vnd.kafka.v2+json";
  /** Answered without a login: what watches a broker has none. */
  private static final Set<String> PUBLIC = Set.of("/livez", "/readyz");

  private static final Map<Integer, String> ELSEWHERE = Map.ofEntries(
      Map.entry(9, "NodeConfigTest: passwords do not go over a network in plain text"),
      Map.entry(17, "there are no event streams; a waiting read ends with the right to it (case 36)"),
      Map.entry(19, "ClientCertificatesTest"), Map.entry(20, "ClientCertificatesTest, CertificateNamesTest"),
      Map.entry(30, "SecurityControlTest"),
      Map.entry(36, "AuthorizedRecordsTest"),
      Map.entry(37, "ForwardedRightsTest"), Map.entry(40, "InternalPathsTest"), Map.entry(41, "SecretsIT"),
      Map.entry(42, "NodeCredentialsTest"), Map.entry(43, "NodeCredentialsTest"),
      Map.entry(44, "SecretsIT, NodeCredentialsTest"), Map.entry(45, "ClientTlsTest"),
      Map.entry(46, "ClientTlsTest"), Map.entry(48, "LargestBodyTest, BadInputTest"), Map.entry(49, "BodyReaderTest"),
      Map.entry(50, "BadInputTest"), Map.entry(51, "BadInputTest"),
      Map.entry(52, "SlowHeadTest"), Map.entry(53, "BodyReaderTest"),
      Map.entry(55, "BadInputTest"), Map.entry(56, "BadInputTest"), Map.entry(57, "TopicPatternTest"),
      Map.entry(58, "CrossOriginTest"));

  @TempDir
  private static Path logs;
  private static TestIssuer issuer;
  private static ClosedServer server;

  private final Map<Integer, DynamicTest> cases = new TreeMap<>();

  @BeforeAll
  static void start() throws Exception {
    issuer = new TestIssuer();
    server = new ClosedServer(issuer.settings());
  }

  @AfterAll
  static void stop() {
    server.close();
    issuer.close();
  }

  private void add(int number, String name, Executable test) {
    cases.put(number, DynamicTest.dynamicTest(number + ": " + name, () -> {
      server.reset();
      test.execute();
    }));
  }

  @TestFactory
  Stream<DynamicTest> cases() {
    logins();
    tokens();
    rights();
    groups();
    server();
    Set<Integer> all = new TreeSet<>(cases.keySet());
    all.addAll(ELSEWHERE.keySet());
    assertThat(all).containsExactlyElementsOf(IntStream.rangeClosed(1, 60).boxed().toList());
    return cases.values().stream();
  }

  @Test
  void changingOnesOwnPasswordNeedsThePasswordOrAlterOnTheCluster() throws Exception {
    server.reset();
    server.cluster.change(List.of(
        new MetadataRecord.ApiKeyRecord(new ApiKey("k1", "alice", ApiKey.hashOf("secret"), "", 0, ApiKey.NEVER))));
    HttpRequest.Builder change = server.as("", "/v3/clusters/c1/users/alice/password").header("Content-Type", JSON)
        .PUT(HttpRequest.BodyPublishers.ofString("{\"password\":\"another phrase of words\"}"));
    for (String credentials : List.of("Bearer " + issuer.token(claims -> claims), basic("k1", "secret"))) {
      assertThat(refused(server.send(change.setHeader("Authorization", credentials).build()), 403, 40301).body())
          .contains("current password");
    }
    assertThat(server.cluster.untouched()).isTrue();
    server.cluster.change(List.of(allow("alice", AclOperation.ALTER, ResourceType.CLUSTER, Acl.CLUSTER_NAME)));
    ok(server.send(change.build()));
  }

  /** A new route fails this test until it checks an ACL or is added to the list. */
  @Test
  void groupSettingsAreListedOnlyWithDescribeConfigsAndWithoutHiddenOnes() throws Exception {
    server.reset();
    server.cluster.change(List.of(new MetadataRecord.ConfigRecord(ConfigResource.group("g"), "a", "1"),
        new MetadataRecord.ConfigRecord(ConfigResource.group("g"), "ottla.dead.letter.owner", "2"),
        new MetadataRecord.ConfigRecord(ConfigResource.group("h"), "a", "3"),
        allow("bob", AclOperation.DESCRIBE_CONFIGS, GROUP, "g"), allow("bob", READ, GROUP, "h")));
    assertThat(server.get("bob", "/v3/clusters/c1/group-configs").body())
        .endsWith("\"data\":[{\"group_id\":\"g\",\"configs\":{\"a\":\"1\"}}]}");
  }

  @Test
  void aUserWithoutAclsIsDeniedEveryRouteExceptTheListedOnes() throws Exception {
    server.reset();
    server.cluster.change(List.of(new MetadataRecord.UserRecord(new User("mallory", ClosedServer.VERIFIER, true))));
    Set<String> open = new TreeSet<>();
    ApiDocument document = ApiDocument.forFakeCluster(server.get("admin", "/openapi").body());
    for (ApiDocument.Operation operation : document.operations()) {
      if (operation.path().equals(TailType.CLUSTER_EVENTS)) {
        continue; // the stream does not end, and has only the events that the caller may see
      }
      Map.Entry<String, String> body = operation.bodies().isEmpty()
          ? Map.entry(JSON, "")
          : operation.bodies().getFirst();
      String unknown = new ApiDocument.Operation(operation.path().replaceAll("\\{(?!cluster)\\w+}", "99"), "",
          operation.node()).example();
      for (String url : List.of(operation.example(), unknown)) {
        HttpResponse<String> response = server.send("mallory", operation.method().toUpperCase(Locale.ROOT), url,
            body.getKey(), body.getValue());
        if (response.statusCode() != 403) {
          open.add(operation.node().path("operationId").asString());
          assertThat(response.body()).as(url).doesNotContain("orders", "a-1", "alice");
        }
      }
    }
    assertThat(open).containsExactlyInAnyOrder("root", "listBrokers", "listClusters", "describeCluster",
        "listBrokerResources", "describeBroker", "consoleCaller", "consoleSignIn", "consoleSignOut",
        // These lists contain only the resources that the caller may describe.
        "listTopics", "listTopicResources", "listAllTopicConfigs", "listReassignments", "listBrokerReplicas",
        "listConsumerGroups", "listQueues", "listSubscriptions", "listTransactions", "listGroups", "consoleOverview",
        "consoleTopics", "consolePartitions", "listSubjects", "listRegisteredSchemas", "exportRegistry",
        "listGroupConfigs", "consoleHistory",
        // The registry's global settings are public. RegistryAccessApiTest covers the ids, which do not exist here.
        "listSchemaTypes", "listSchemaContexts", "describeRegistryConfig", "describeRegistryMode",
        "describeRegisteredSchema", "registeredSchemaText", "describeSchemaByGuid", "listSchemaSubjects",
        "listSchemaVersions",
        // Without the Accept header of a tail, the response is 406. TailAccessApiTest covers the ACLs of this route.
        "tailGroup");
    for (String undocumented : List.of("PUT configs/nope", "DELETE configs/node.id", "POST configs:alter")) {
      String[] call = undocumented.split(" ");
      refused(server.send("mallory", call[0], "/v3/clusters/c1/brokers/1/" + call[1], JSON, "{}"), 403, 40301);
    }
    assertThat(server.cluster.untouched()).isTrue();
  }

  @Test
  void aBackupPointHasOnlyTheTopicsAndGroupsThatTheUserMayDescribe() throws Exception {
    server.reset();
    server.cluster.change(List.of(allow("bob", AclOperation.DESCRIBE_CONFIGS, ResourceType.CLUSTER, Acl.CLUSTER_NAME)));
    assertThat(server.send("bob", "POST", "/backup-points", JSON, "").body()).contains("b1").doesNotContain("orders",
        "billing");
    server.cluster.change(List.of(allow("bob", AclOperation.READ, ResourceType.TOPIC, "orders"),
        allow("bob", AclOperation.DESCRIBE, ResourceType.GROUP, "billing")));
    assertThat(server.send("bob", "POST", "/backup-points", JSON, "").body()).contains("orders", "billing");
  }

  @Test
  void transactionsNeedAnAclOnTheirIdOrAlterOnTheCluster() throws Exception {
    server.reset();
    TransactionsApiTest.begin(server.cluster, "mine");
    TransactionsApiTest.begin(server.cluster, "other");
    server.cluster.change(List.of(allow("bob", AclOperation.DESCRIBE, ResourceType.TRANSACTIONAL_ID, "mine")));
    assertThat(server.get("bob", "/transactions").body()).contains("mine", "\"total\":1").doesNotContain("other");
    assertThat(server.get("bob", "/transactions/mine").body()).endsWith("\"partitions\":[],\"groups\":[]}");
    refused(server.get("bob", "/transactions/other"), 403, 40301);
    refused(server.send("bob", "POST", "/transactions/mine/abort", JSON, ""), 403, 40301);
    server.cluster.change(List.of(allow("bob", AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, "mine"),
        allow("alice", AclOperation.ALTER, ResourceType.CLUSTER, Acl.CLUSTER_NAME)));
    try (AuditLines audit = new AuditLines()) {
      ok(server.send("bob", "POST", "/transactions/mine/abort", JSON, ""));
      ok(server.send("alice", "POST", "/transactions/other/abort", JSON, ""));
      assertThat(audit.of("changed")).satisfiesExactly(
          line -> assertThat(line).contains("User:bob", "abort the ongoing transaction of mine"),
          line -> assertThat(line).contains("User:alice", "abort the ongoing transaction of other"));
    }
  }

  @Test
  void aRejectedAtomicWriteRewindsOnlyTheCallersOwnConsumer() throws Exception {
    server.reset();
    server.cluster.change(List.of(allow("bob", AclOperation.READ, ResourceType.GROUP, "ga")));
    ok(server.produce("alice", "a-1"));
    ok(server.send("alice", "POST", "/consumers/ga", V2, "{\"name\":\"c\",\"auto.offset.reset\":\"earliest\"}"));
    ok(server.send("alice", "POST", "/consumers/ga/instances/c/subscription", V2, "{\"topics\":[\"a-1\"]}"));
    String poll = "/consumers/ga/instances/c/records?timeout=0";
    String write = """
        {"records":[{"topic":"b1","value":1}],
         "commit":{"group":"ga","consumer":"c","offsets":[{"topic":"a-1","partition":0,"next_offset":1}]}}""";
    assertThat(server.get("alice", poll).body()).contains("\"offset\":0");

    refused(server.send("alice", "POST", "/transactions", JSON, write), 403, 40301);
    assertThat(server.get("alice", poll).body()).contains("\"offset\":0");
    refused(server.send("bob", "POST", "/transactions", JSON, write), 403, 40301);
    assertThat(server.get("alice", poll).body()).isEqualTo("[]");
  }

  @Test
  void deletingRecordsResettingOffsetsAndDeletingAGroupAreAudited() throws Exception {
    server.reset();
    try (AuditLines audit = new AuditLines()) {
      ok(server.send("admin", "POST", "/v3/clusters/c1/topics/orders/partitions/0/records:delete", JSON,
          "{\"before_offset\":0}"));
      ok(server.send("admin", "PUT", "/consumers/old/offsets", V2,
          "{\"offsets\":[{\"topic\":\"orders\",\"partition\":0,\"offset\":0}]}"));
      ok(server.send("admin", "DELETE", "/v3/clusters/c1/consumer-groups/old", JSON, ""));
      assertThat(audit.of("changed")).allMatch(line -> line.contains("principal=\"User:admin\"")).satisfiesExactly(
          line -> assertThat(line).contains("delete the records of orders-0 before offset 0"),
          line -> assertThat(line).contains("set the offsets of group old: orders-0="),
          line -> assertThat(line).contains("delete group old"));
    }
  }

  private static HttpResponse<String> refused(HttpResponse<String> answer, int status, int code) {
    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(status);
    assertThat(answer.body()).startsWith("{\"error_code\":" + code + ",").doesNotContain("Exception", "io.ottla",
        "\tat ");
    if (status == 401) {
      assertThat(answer.headers().allValues("WWW-Authenticate")).hasSize(2);
    }
    return answer;
  }

  private static void ok(HttpResponse<String> answer) {
    assertThat(answer.statusCode()).as(answer.body()).isBetween(200, 204);
  }

  private static HttpResponse<String> authorized(String credentials) throws Exception {
    return server.send(HttpRequest.newBuilder(server.uri("/topics")).header("Authorization", credentials).build());
  }

  private static String base64(String text) {
    return "Basic " + Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  // ---- logging in

  private void logins() {
    add(1, "a client that does not log in is told how it can", () -> {
      HttpResponse<String> answer = refused(server.get("", "/topics"), 401, 40101);
      assertThat(answer.headers().allValues("WWW-Authenticate"))
          .containsExactlyInAnyOrder("Basic realm=\"ottla\", charset=\"UTF-8\"", "Bearer realm=\"ottla\"");
    });
    add(2, "everything needs a login but what is listed", () -> {
      ApiDocument document = new ApiDocument(server.get("admin", "/openapi").body());
      Set<String> open = new TreeSet<>();
      for (ApiDocument.Operation operation : document.operations()) {
        String[] parts = operation.toString().split(" ");
        String path = parts[1].replaceAll("\\{[^}]*}", "x");
        if (server.send("", parts[0], path, JSON, "{}").statusCode() != 401) {
          open.add(path);
        }
      }
      assertThat(PUBLIC).containsAll(open);
      for (String path : PUBLIC) {
        assertThat(server.get("", path).statusCode()).as(path).isNotEqualTo(401);
      }
    });
    add(3, "a wrong password and an unknown user look the same", () -> {
      String wrong = refused(authorized(basic("alice", "wrong password")), 401, 40101).body();
      assertThat(refused(authorized(basic("nobody", PASSWORD)), 401, 40101).body()).isEqualTo(wrong);
    });
    add(4, "credentials that cannot be understood", () -> {
      for (String bad : List.of(base64("alice"), "Basic ???", base64("alice:a\0b"), "Basic " + "QUFB".repeat(2300),
          "Basic", "Digest x", "x")) {
        refused(authorized(bad), 401, 40101);
      }
    });
    add(5, "passwords have letters of all languages", () -> {
      String password = "Grüße 你好 мир!";
      server.cluster.change(List.of(new MetadataRecord.UserRecord(
          new User("admin", PasswordVerifier.of(password, new SecureRandom()), true))));
      ok(authorized(basic("admin", password)));
    });
    add(6, "a password counts as long as the user has it", () -> {
      ok(server.get("alice", "/topics"));
      server.cluster.change(List.of(new MetadataRecord.UserRecord(new User("alice", ClosedServer.VERIFIER, false))));
      refused(server.get("alice", "/topics"), 401, 40101);
      server.cluster.change(List.of(new MetadataRecord.UserRecord(new User("alice",
          PasswordVerifier.of("something else", new SecureRandom()), true))));
      refused(server.get("alice", "/topics"), 401, 40101);
    });
    add(7, "guessing gets slower, only for who guesses", () -> {
      HttpClient guesser = server.client(InetAddress.ofLiteral("127.0.0.7"));
      HttpClient neighbour = server.client(InetAddress.ofLiteral("127.0.0.7"));
      HttpRequest correct = server.as("alice", "/topics").build();
      ok(neighbour.send(correct, HttpResponse.BodyHandlers.ofString()));
      List<HttpResponse<String>> answers = new ArrayList<>();
      for (int guess = 0; guess < 6; guess++) {
        answers.add(guesser.send(HttpRequest.newBuilder(server.uri("/topics"))
            .header("Authorization", basic("alice", "guess number " + guess)).build(),
            HttpResponse.BodyHandlers.ofString()));
        ok(neighbour.send(correct, HttpResponse.BodyHandlers.ofString())); // its connection is authenticated
      }
      HttpResponse<String> last = refused(answers.getLast(), 429, 42901);
      assertThat(last.headers().firstValueAsLong("Retry-After").orElse(0)).isPositive();
      ok(server.get("alice", "/topics"));
    });
    add(8, "many logins at once are refused, and leave other requests alone", () -> {
      ok(server.produce("alice", "a-1"));
      List<CompletableFuture<Integer>> flood = new ArrayList<>();
      HttpClient client = server.client(InetAddress.ofLiteral("127.0.0.8"));
      for (int i = 0; i < 100; i++) {
        flood.add(client.sendAsync(HttpRequest.newBuilder(server.uri("/topics"))
            .header("Authorization", basic("stranger-" + i, PASSWORD)).build(), HttpResponse.BodyHandlers.discarding())
            .thenApply(HttpResponse::statusCode));
      }
      ok(server.produce("alice", "a-1"));
      List<Integer> answers = flood.stream().map(CompletableFuture::join).distinct().sorted().toList();
      assertThat(answers).containsExactly(401, 503);
    });
    add(14, "a token counts only in its header", () -> {
      String token = issuer.token(claims -> claims);
      refused(server.get("", "/topics?access_token=" + token), 401, 40101);
      refused(server.send("", "POST", "/topics/a-1", "application/x-www-form-urlencoded", "access_token=" + token), 401,
          40101);
    });
    add(18, "two credentials in one request", () -> refused(server.send(server.as("alice", "/topics")
        .header("Authorization", "Bearer " + issuer.token(claims -> claims)).build()), 400, 400));
    add(38, "headers that name a user are nothing but headers", () -> {
      for (String header : List.of("X-Ottla-Principal", "X-Forwarded-User", "Cookie")) {
        refused(server.send(server.as("", "/topics").header(header, "admin").build()), 401, 40101);
      }
    });
  }

  // ---- tokens

  private void tokens() {
    add(10, "tokens that have ended, or are not for this cluster", () -> {
      assertThat(authorized("Bearer " + issuer.token(claims -> claims)).body()).isEqualTo("[\"a-1\",\"a-2\"]");
      ok(authorized("Bearer " + issuer.token(claims -> claims.claim("large", "x".repeat(11_000)))));
      for (String token : List.of(issuer.token(claims -> claims.expirationTime(TestIssuer.in(-120))),
          issuer.token(claims -> claims.notBeforeTime(TestIssuer.in(120))),
          issuer.token(claims -> claims.issuer("https://other.test")),
          issuer.token(claims -> claims.audience("another")), issuer.token(claims -> claims.audience((String) null)),
          issuer.token(claims -> claims.expirationTime(null)))) {
        assertThat(refused(authorized("Bearer " + token), 401, 40101).headers().allValues("WWW-Authenticate"))
            .contains("Bearer realm=\"ottla\", error=\"invalid_token\"");
      }
    });
    add(11, "tokens that are not signed, or with the public key as a secret", () -> {
      refused(authorized("Bearer " + new PlainJWT(TestIssuer.claims(claims -> claims)).serialize()), 401, 40101);
      SignedJWT confused = new SignedJWT(new JWSHeader.Builder(JWSAlgorithm.HS256).keyID("one").build(),
          TestIssuer.claims(claims -> claims));
      confused.sign(new MACSigner(issuer.key.toRSAPublicKey().getEncoded()));
      refused(authorized("Bearer " + confused.serialize()), 401, 40101);
    });
    add(12, "tokens that bring their own key", () -> {
      int calls = issuer.server.getAllServeEvents().size();
      RSAKey own = TestIssuer.key("one");
      String token = TestIssuer.token(own, new JWSHeader.Builder(JWSAlgorithm.RS256).keyID("one")
          .jwk(own.toPublicJWK()).jwkURL(issuer.server.url("/own").transform(URI::create)).build(),
          claims -> claims);
      refused(authorized("Bearer " + token), 401, 40101);
      assertThat(issuer.server.getAllServeEvents().stream().map(event -> event.getRequest().getUrl())).as("" + calls)
          .containsOnly("/keys");
    });
    add(13, "keys that nobody knows are asked for seldom, and known ones go on without the issuer", () -> {
      ok(authorized("Bearer " + issuer.token(claims -> claims.jwtID("before"))));
      issuer.server.resetRequests();
      RSAKey other = TestIssuer.key("other");
      for (int i = 0; i < 20; i++) {
        RSAKey unknown = new RSAKey.Builder(other).keyID("other-" + i).build();
        refused(authorized("Bearer " + TestIssuer.token(unknown,
            new JWSHeader.Builder(JWSAlgorithm.RS256).keyID(unknown.getKeyID()).build(), claims -> claims)), 401,
            40101);
      }
      // The broker fetches twice per window, and a new window can begin during the loop.
      assertThat(issuer.server.getAllServeEvents()).hasSizeLessThanOrEqualTo(4);
      issuer.server.resetMappings(); // answers 404 from now on
      ok(authorized("Bearer " + issuer.token(claims -> claims.jwtID("after"))));
    });
    add(15, "a token that tells a client who its user is", () -> refused(
        authorized("Bearer " + issuer.token(claims -> claims.audience("some-client").claim("nonce", "n"))), 401,
        40101));
    add(16, "a token that is bound to a certificate which the client has not", () -> refused(authorized("Bearer "
        + issuer
            .token(claims -> claims.claim("cnf", Map.of("x5t#S256", "bwcK0esc3ACC3DB2Y5_lESsXE8o9ltc05O89jdN-dg2")))),
        401, 40101));
  }

  // ---- rights

  private void rights() {
    add(21, "writing where one may not", () -> {
      refused(server.produce("alice", "b1"), 403, 40301);
      assertThat(server.cluster.produced).isEmpty();
      ok(server.produce("alice", "a-1"));
    });
    add(23, "what is denied to a topic counts more than what is allowed to many", () -> {
      server.cluster.change(List.of(deny("alice", WRITE, TOPIC, "a-1")));
      refused(server.produce("alice", "a-1"), 403, 40301);
      ok(server.produce("alice", "a-2"));
    });
    add(24, "who may not read may still see", () -> {
      server.cluster.change(List.of(deny("alice", READ, TOPIC, "a-1")));
      ok(server.get("alice", "/topics/a-1"));
      refused(server.get("alice", "/topics/a-1/partitions/0/records"), 403, 40301);
    });
    add(25, "who may write may see, and not read", () -> {
      server.cluster.change(List.of(allow("bob", WRITE, TOPIC, "w")));
      server.cluster.change(List.of(deny("alice", READ, TOPIC, "a-2")));
      ok(server.get("alice", "/topics/a-2/partitions"));
      refused(server.get("alice", "/topics/a-2/records"), 403, 40301);
    });
    add(26, "a topic that is not there looks like one that is hidden", () -> {
      for (String path : List.of("/topics/%s", "/topics/%s/partitions", "/topics/%s/partitions/0/offsets",
          "/topics/%s/records", "/topics/%s/partitions/0/records", "/v3/clusters/c1/topics/%s",
          "/v3/clusters/c1/topics/%s/configs", "/v3/clusters/c1/topics/%s/partitions")) {
        String hidden = refused(server.get("bob", path.formatted("a-1")), 403, 40301).body();
        assertThat(refused(server.get("bob", path.formatted("a-9")), 403, 40301).body().replace("a-9", "a-1"))
            .as(path).isEqualTo(hidden);
      }
      assertThat(refused(server.produce("bob", "a-9"), 403, 40301).body().replace("a-9", "a-1"))
          .isEqualTo(server.produce("bob", "a-1").body());
    });
    add(27, "lists have only what one may see", () -> {
      assertThat(server.get("bob", "/topics").body()).isEqualTo("[\"b1\"]");
      assertThat(server.get("bob", "/v3/clusters/c1/topics").body()).contains("b1").doesNotContain("a-1", "orders");
      String moving = "/v3/clusters/c1/topics/-/partitions/-/reassignment";
      assertThat(server.get("admin", moving).body()).contains("__internal");
      assertThat(server.get("bob", moving).body()).contains("\"data\":[]");
    });
    add(28, "each document of a stream or batch is decided for itself", () -> {
      String document = "\"value\":{\"type\":\"JSON\",\"data\":1}}";
      refused(server.send("alice", "POST", "/v3/clusters/c1/topics/b1/records", JSON, "{" + document), 403, 40301);
      assertThat(server.send("bob", "POST", "/v3/clusters/c1/topics/b1/records:batch", JSON,
          "{\"entries\":[{\"id\":\"1\"," + document + "]}").body()).contains("\"successes\":[]", "40301");
      assertThat(server.cluster.produced).isEmpty();
    });
    add(29, "only who may change the cluster changes it", () -> {
      refused(server.send("alice", "PUT", "/v3/clusters/c1/broker-configs/num.partitions", JSON, "{\"value\":\"3\"}"),
          403, 40301);
      refused(server.send("alice", "POST", "/v3/clusters/c1/topics", JSON, "{\"topic_name\":\"new\"}"), 403, 40301);
      refused(server.send("alice", "DELETE", "/v3/clusters/c1/topics/a-1", JSON, ""), 403, 40301);
      for (String call : List.of("POST users", "DELETE users/nobody", "PUT users/bob/password", "POST acls",
          "DELETE acls?resource_type=USER&pattern_type=ANY&operation=ANY&permission=ANY", "POST api-keys",
          "DELETE api-keys/nope", "POST quotas:alter", "POST features:upgrade", "GET users", "GET acls")) {
        refused(server.send("alice", call.split(" ")[0], "/v3/clusters/c1/" + call.split(" ")[1], JSON, "{}"), 403,
            40301);
      }
      assertThat(server.cluster.untouched()).isTrue();
      assertThat(server.send("alice", "PUT", "/v3/clusters/c1/users/alice/password", JSON,
          "{\"password\":\"another phrase of words\"}").statusCode()).as("her own").isEqualTo(204);
    });
    add(39, "the address that counts is that of the connection", () -> {
      server.cluster.change(List.of(new MetadataRecord.AclRecord(new Acl(TOPIC, "orders", PatternType.LITERAL,
          "User:bob", "10.1.1.1", READ, Permission.ALLOW))));
      refused(server.send(server.as("bob", "/topics/orders").header("X-Forwarded-For", "10.1.1.1").build()), 403,
          40301);
    });
  }

  // ---- groups

  private static String consumer(String user, String group, String name) throws Exception {
    ok(server.send(user, "POST", "/consumers/" + group, V2, "{\"name\":\"" + name + "\",\"format\":\"json\"}"));
    return "/consumers/" + group + "/instances/" + name;
  }

  private void groups() {
    add(22, "reading in a group of others", () -> {
      refused(server.send("bob", "POST", "/consumers/ga", V2, "{}"), 403, 40301);
      String consumer = consumer("alice", "ga", "one");
      refused(server.get("bob", consumer + "/records"), 403, 40301);
    });
    add(31, "a pattern matches what one may read", () -> {
      String consumer = consumer("alice", "ga", "pattern");
      ok(server.send("alice", "POST", consumer + "/subscription", V2, "{\"topic_pattern\":\".*\"}"));
      assertThat(server.get("alice", consumer + "/assignments").body()).contains("a-1", "a-2").doesNotContain("b1",
          "orders");
      server.cluster.change(List.of(allow("alice", READ, TOPIC, "b1"), deny("alice", READ, TOPIC, "a-2")));
      for (int poll = 0; poll < 2; poll++) { // it gives up what it may not read any more, and gets what is new
        server.get("alice", consumer + "/records?timeout=0");
      }
      assertThat(server.get("alice", consumer + "/assignments").body()).contains("a-1", "b1").doesNotContain("a-2");
    });
    add(32, "a consumer is there only for who made it", () -> {
      server.cluster.change(List.of(allow("bob", READ, GROUP, "ga")));
      String consumer = consumer("alice", "ga", "own");
      for (String path : List.of("/records", "/subscription", "/offsets", "/assignments")) {
        refused(server.get("bob", consumer + path), 404, 40403);
      }
      refused(server.send("bob", "POST", consumer + "/offsets", V2, ""), 404, 40403);
      refused(server.send("bob", "DELETE", consumer, V2, ""), 404, 40403);
      refused(server.send("bob", "POST", "/consumers/ga", V2, "{\"name\":\"own\"}"), 409, 40902);
      ok(server.get("alice", consumer + "/subscription"));
    });
    add(33, "an idempotency key belongs to one user, and its replay needs WRITE",
        () -> replaysOnlyForTheAuthorizedOwner("Idempotency-Key", "k"));
    add(34, "a producer session belongs to one user, and its replay needs WRITE",
        () -> replaysOnlyForTheAuthorizedOwner("Producer-Id", "p", "Producer-Epoch", "0", "Producer-Seq", "0"));
    add(35, "offsets of a topic that one may not read", () -> {
      String consumer = consumer("alice", "ga", "commits");
      String offsets = "{\"offsets\":[{\"topic\":\"a-1\",\"partition\":0,\"offset\":1},"
          + "{\"topic\":\"b1\",\"partition\":0,\"offset\":1}]}";
      refused(server.send("alice", "POST", consumer + "/offsets", V2, offsets), 403, 40301);
      refused(server.send("alice", "PUT", "/consumers/ga/offsets", V2, offsets), 403, 40301);
      assertThat(server.get("alice", "/consumers/ga/offsets").body()).isEqualTo("{\"offsets\":[]}");
    });
  }

  private static void replaysOnlyForTheAuthorizedOwner(String... headers) throws Exception {
    try (SingleBroker broker = new SingleBroker(Files.createTempDirectory(logs, "broker"))) {
      broker.recreate(1);
      server.cluster.gateway = broker.gateway();
      server.cluster.change(List.of(allow("alice", WRITE, TOPIC, "orders"), allow("bob", WRITE, TOPIC, "orders")));
      List<String> users = List.of("alice", "bob");
      for (boolean replay : List.of(false, true)) {
        for (String user : users) {
          HttpResponse<String> response = produceOwnName(user, headers);
          assertThat(response.body()).contains("\"offset\":" + users.indexOf(user));
          assertThat(response.headers().firstValue("Idempotency-Replayed").isPresent()).isEqualTo(replay);
        }
      }

      server.cluster
          .change(
              List.of(new MetadataRecord.RemoveAcl(ClosedServer.acl("bob", WRITE, TOPIC, "orders", Permission.ALLOW))));
      HttpResponse<String> denied = refused(produceOwnName("bob", headers), 403, 40301);
      assertThat(denied.body()).doesNotContain("offset");
      assertThat(denied.headers().firstValue("Idempotency-Replayed")).isEmpty();
      ok(produceOwnName("alice", headers));
      assertThat(broker.values()).isEqualTo(users);
    }
  }

  private static HttpResponse<String> produceOwnName(String user, String... headers) throws Exception {
    return server.send(server.as(user, "/topics/orders/partitions/0/records").header("Content-Type", "text/plain")
        .headers(headers).POST(HttpRequest.BodyPublishers.ofString(user)).build());
  }

  // ---- the server

  private void server() {
    add(47, "what is for operators and other nodes is not here", () -> {
      for (String path : List.of("/actuator/env", "/actuator/heapdump", "/actuator/shutdown", "/actuator/loggers",
          "/actuator/beans", "/actuator/prometheus", "/actuator")) {
        refused(server.get("admin", path), 404, 404);
      }
    });
    add(54, "a body with two ends: whoever stands before the broker may see another request behind it", () -> {
      String head = " HTTP/1.1\r\nHost: a\r\nAuthorization: " + basic("admin", PASSWORD) + "\r\n";
      assertThat(server.raw("GET /topics" + head + "Connection: close\r\n\r\n")).startsWith("HTTP/1.1 200");
      String hidden = "DELETE /v3/clusters/c1/topics/a-1" + head + "\r\n";
      for (String ends : List.of("Content-Length: 5\r\nTransfer-Encoding: chunked\r\n",
          "Transfer-Encoding: chunked\r\nContent-Length: 5\r\n", "Content-Length: 5\r\nContent-Length: 6\r\n")) {
        assertThat(server.raw("POST /topics/a-1" + head + ends + "\r\n0\r\n\r\n" + hidden)).as(ends)
            .startsWith("HTTP/1.1 400").containsOnlyOnce("HTTP/1.1").containsOnlyOnce("{\"error_code\":400,");
      }
      assertThat(server.cluster.untouched()).isTrue();
    });
    add(59, "answers to what is wrong say nothing of the server", () -> {
      HttpResponse<String> answer = refused(server.get("", "/topics/<script>".replace("<", "%3C").replace(">", "%3E")),
          401, 40101);
      assertThat(answer.headers().map()).doesNotContainKeys("server", "x-powered-by");
      assertThat(answer.headers().firstValue("Strict-Transport-Security")).isPresent();
    });
    add(60, "who is over its quota is told when to come again, and others are not (the rate: QuotasTest)", () -> {
      server.cluster.change(List.of(new MetadataRecord.QuotaRecord(new QuotaEntity("alice", null, null),
          "producer_byte_rate", 1000.0)));
      String records = "{\"records\":[{\"value\":\"" + "x".repeat(5000) + "\"}]}";
      String type = "application/vnd.kafka.json.v2+json";
      ok(server.send("alice", "POST", "/topics/a-1", type, records));
      HttpResponse<String> answer = refused(server.send("alice", "POST", "/topics/a-1", type, records), 429, 42901);
      assertThat(answer.headers().firstValueAsLong("Retry-After").orElse(0)).isBetween(2L, 5L);
      ok(server.send("admin", "POST", "/topics/a-1", type, records));
      assertThat(server.cluster.produced).hasSize(2);
    });
  }

  @Test
  void anyBodyAndRawReadsRespectAclsAndRepeatedHeadersCountTowardTheQuota() throws Exception {
    server.reset();
    refused(server.send("bob", "POST", "/topics/b1/records", "text/plain", "a"), 403, 40301);
    ok(server.send("admin", "POST", "/topics/b1/records", "text/plain", "a"));
    assertThat(server.get("bob", "/topics/b1/partitions/0/records/0").body()).isEqualTo("a");
    refused(server.get("alice", "/topics/b1/partitions/0/records/0"), 403, 40301);

    server.cluster.change(List.of(new MetadataRecord.UserRecord(new User("shipper", ClosedServer.VERIFIER, true)),
        ClosedServer.allow("shipper", AclOperation.WRITE, ResourceType.TOPIC, "b1"),
        new MetadataRecord.QuotaRecord(new QuotaEntity("shipper", null, null), "producer_byte_rate", 1000.0)));
    HttpRequest lines = server.as("shipper", "/topics/b1/records?split=lines").header("Record-Key", "k".repeat(1000))
        .POST(HttpRequest.BodyPublishers.ofString("a\n".repeat(20))).build();
    ok(server.send(lines));
    refused(server.send(lines), 429, 42901);
  }
}
