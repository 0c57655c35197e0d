package io.ottla.broker.http.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.common.metadata.MetadataLevel;
import io.ottla.common.metadata.MetadataRecord;
import io.ottla.common.security.Acl;
import io.ottla.common.security.AclOperation;
import io.ottla.common.security.ApiKey;
import io.ottla.common.security.PatternType;
import io.ottla.common.security.Permission;
import io.ottla.common.security.QuotaEntity;
import io.ottla.common.security.ResourceType;
import io.ottla.common.security.ScramCredential;
import io.ottla.common.security.ScramMechanism;
import io.ottla.common.wire.admin.AlterSecurityRequest;
import io.ottla.common.wire.admin.AlterSecurityRequest.QuotaChange;
import io.ottla.common.wire.admin.AlterSecurityRequest.UserAction;
import io.ottla.common.wire.admin.AlterSecurityRequest.UserChange;
import io.ottla.common.wire.admin.UpdateFeaturesRequest;
import io.ottla.formats.json.JsonDefaults;
import io.ottla.formats.security.PasswordVerifier;
import java.net.http.HttpResponse;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Users, API keys, access control entries, quotas and levels over REST. */
class SecurityApiTest {
  private static final ObjectMapper MAPPER = JsonDefaults.mapper().build();
  private static final String J = "application/json";
  private static final String C = "/v3/clusters/c1/";
  private static final String ACL = """
      {"resource_type":"TOPIC","resource_name":"t","pattern_type":"LITERAL","principal":"User:bob","host":"*",\
      "operation":"READ","permission":"ALLOW"}""";
  private static final Acl READ_T = new Acl(ResourceType.TOPIC, "t", PatternType.LITERAL, "User:bob", "*",
      AclOperation.READ, Permission.ALLOW);

  private FakeCluster cluster = ApiServer.freshCluster();

  @BeforeEach
  void empty() {
    cluster = ApiServer.freshCluster();
  }

  private static JsonNode json(HttpResponse<String> response, int status) throws Exception {
    assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
    return MAPPER.readTree(response.body());
  }

  private AlterSecurityRequest onlyChange() {
    assertThat(cluster.changes).hasSize(1);
    return (AlterSecurityRequest) cluster.changes.getFirst();
  }

  @ParameterizedTest
  @CsvSource({"'',2", "?resource_type=topic&operation=any,2", "?resource_type=GROUP,0", "?resource_name=orders,1",
      "?resource_name=orders&pattern_type=MATCH,2", "?pattern_type=prefixed,1", "?principal=User:zoe,1",
      "?permission=DENY&host=10.0.0.1,1", "?operation=READ&permission=DENY,0"})
  void aQueryFindsEntries(String query, int found) throws Exception {
    JsonNode list = json(ApiServer.get(C + "acls" + query), 200);
    assertThat(list.path("kind").asString()).isEqualTo("KafkaAclList");
    assertThat(list.path("data")).hasSize(found);
  }

  @Test
  void entriesAreMadeAndRemoved() throws Exception {
    HttpResponse<String> made = ApiServer.post(C + "acls", J, ACL);
    assertThat(made.statusCode()).isEqualTo(201);
    assertThat(made.body()).isEmpty();
    assertThat(made.headers().firstValue("Location").orElse("")).endsWith("/v3/clusters/c1/acls?resource_type=TOPIC"
        + "&resource_name=t&pattern_type=LITERAL&principal=User%3Abob&host=*&operation=READ&permission=ALLOW");
    assertThat(ApiServer.post(C + "acls:batch", J, "{\"data\":[" + ACL + "]}").statusCode()).isEqualTo(201);
    AlterSecurityRequest create = AlterSecurityRequest.ofAcls(List.of(READ_T), List.of());
    assertThat(cluster.changes).containsExactly(create, create);

    cluster.changes.clear();
    String all = C + "acls?resource_type=TOPIC&pattern_type=ANY&operation=ANY&permission=";
    assertThat(json(ApiServer.send("DELETE", all + "DENY", J, ""), 200).path("data")).hasSize(1);
    assertThat(onlyChange().removedAcls()).singleElement().extracting(Acl::permission).isEqualTo(Permission.DENY);
  }

  @ParameterizedTest
  @CsvSource({"GET,acls?operation=FLY", "DELETE,acls", "DELETE,acls?resource_type=TOPIC&pattern_type=ANY&operation=ANY",
      "POST,acls", "POST,users", "POST,api-keys", "PATCH,users/alice", "PUT,users/alice/password"})
  void whatIsMissingOrUnknownIsRefused(String method, String path) throws Exception {
    assertThat(json(ApiServer.send(method, C + path, J, "{}"), 400).path("error_code").asInt()).isEqualTo(400);
    assertThat(cluster.untouched()).isTrue();
  }

  /** The password stays on this broker: others get what it can be checked with. */
  @Test
  void aPasswordGoesNoFurther() throws Exception {
    String password = "pässword of some length";
    JsonNode made = json(
        ApiServer.post(C + "users", J, "{\"user_name\":\"bob\",\"password\":\"" + password + "\"}"), 201);
    assertThat(made.path("user_name").asString()).isEqualTo("bob");
    UserChange change = onlyChange().users().getFirst();
    assertThat(change.action()).isEqualTo(UserAction.CREATE);
    assertThat(PasswordVerifier.matches(String.valueOf(change.verifier()), password)).isTrue();

    cluster.changes.clear();
    HttpResponse<String> shortOne = ApiServer.send("PUT", C + "users/alice/password", J, "{\"password\":\"geheim\"}");
    assertThat(json(shortOne, 400).path("message").asString()).contains("12 to 256").doesNotContain("geheim");
    assertThat(
        ApiServer.send("PUT", C + "users/bob/password", J, "{\"password\":\"long enough, is it?\"}").statusCode())
        .isEqualTo(404);
    assertThat(cluster.untouched()).isTrue();
    assertThat(ApiServer.get(C + "users").body()).contains("alice").doesNotContain("verifier");
  }

  @ParameterizedTest
  @CsvSource({"with newline end\\n, line break", "\\ufeffbegins with a mark, byte order mark",
      "half of a pair \\ud83d, surrogate"})
  void aPasswordThatNoClientCanPresentIsRejected(String password, String cause) throws Exception {
    String body = "\"password\":\"" + password + "\"}";
    assertThat(json(ApiServer.post(C + "users", J, "{\"user_name\":\"bob\"," + body), 400).path("message").asString())
        .contains(cause);
    json(ApiServer.send("PUT", C + "users/alice/password", J, "{" + body), 400);
    assertThat(cluster.untouched()).isTrue();
  }

  @Test
  void aStoredAclWithAMistakeIsListedWithAWarningAndCanBeDeleted() throws Exception {
    assertThat(ApiServer.get(C + "acls").headers().allValues("Warning")).isEmpty();
    Acl stored = new Acl(ResourceType.TOPIC, "pay-\"\u20ac*", PatternType.LITERAL, "User:eve", "::1",
        AclOperation.READ, Permission.DENY);
    cluster.change(List.of(new MetadataRecord.AclRecord(stored)));
    assertThat(ApiServer.get(C + "acls").headers().allValues("Warning")).singleElement().asString()
        .startsWith("299 - \"1 of these ACLs have no effect").contains("use 'pay-??' with pattern type PREFIXED");
    json(ApiServer.send("DELETE",
        C + "acls?resource_type=ANY&pattern_type=ANY&operation=ANY&permission=ANY&host=0:0:0:0:0:0:0:1", J, ""), 200);
    assertThat(onlyChange().removedAcls()).containsExactly(stored);
  }

  private static void assertDerivedFrom(String secret, ScramCredential credential) {
    byte[] salt = Base64.getDecoder().decode(credential.salt());
    assertThat(credential).isEqualTo(ScramCredential.of(credential.id(), salt, credential.iterations(),
        credential.mechanism().saltedPassword(secret, salt, credential.iterations())));
  }

  @Test
  void scramCredentialsNeedKnownMechanisms() throws Exception {
    String user = "{\"user_name\":\"bob\",\"password\":\"a phrase of words\",\"scram_mechanisms\":[%s]}";
    json(ApiServer.post(C + "users", J, user.formatted("\"SCRAM-SHA-1\"")), 400);
    json(ApiServer.post(C + "users", J, user.formatted("null")), 400);
    assertThat(cluster.untouched()).isTrue();
  }

  @Test
  void aNewPasswordReplacesScramCredentialsAndANewApiKeyGetsThem() throws Exception {
    ScramCredential old = ScramCredential.of(new ScramCredential.Id("alice", null, ScramMechanism.SCRAM_SHA_512),
        new byte[16], 5_000, new byte[64]);
    cluster.change(List.of(new MetadataRecord.ScramCredentialRecord(old)));
    assertThat(ApiServer.get(C + "users/alice").body()).contains("\"scram_mechanisms\":[\"SCRAM-SHA-512\"]")
        .doesNotContain(old.salt(), old.storedKey(), old.serverKey());

    ApiServer.send("PUT", C + "users/alice/password", J, "{\"password\":\"a phrase of words\"}");
    assertThat(onlyChange().newScramCredentials()).singleElement().satisfies(credential -> {
      assertThat(credential.toString()).isEqualTo(old.toString());
      assertThat(credential.salt()).isNotEqualTo(old.salt());
      assertDerivedFrom("a phrase of words", credential);
    });

    cluster.changes.clear();
    JsonNode key = json(ApiServer.post(C + "api-keys", J, "{\"user_name\":\"alice\"}"), 201);
    assertThat(onlyChange().newScramCredentials()).hasSize(2).allSatisfy(credential -> {
      assertThat(credential.keyId()).isEqualTo(key.path("key_id").asString());
      assertDerivedFrom(key.path("secret").asString(), credential);
    });
  }

  @Test
  void usersAreDisabledAndDeleted() throws Exception {
    json(ApiServer.send("PATCH", C + "users/alice", J, "{\"is_enabled\":false}"), 200);
    assertThat(ApiServer.send("DELETE", C + "users/alice", J, "").statusCode()).isEqualTo(204);
    assertThat(cluster.changes).containsExactly(
        AlterSecurityRequest.of(new UserChange("alice", UserAction.UPDATE, null, false)),
        AlterSecurityRequest.of(new UserChange("alice", UserAction.DELETE, null, null)));
  }

  @Test
  void anApiKeysSecretIsToldOnce() throws Exception {
    JsonNode made = json(ApiServer.post(C + "api-keys", J, "{\"user_name\":\"alice\",\"lifetime_ms\":1000}"), 201);
    ApiKey key = onlyChange().newKeys().getFirst();
    assertThat(key.matches(made.path("secret").asString())).isTrue();
    assertThat(key.id()).isEqualTo(made.path("key_id").asString());
    assertThat(key.expiresMs() - key.createdMs()).isEqualTo(1_000);

    JsonNode known = json(ApiServer.get(C + "api-keys"), 200).path("data").path(0);
    assertThat(known.path("key_id").asString()).isEqualTo("5f1d9a20c4e83b77");
    assertThat(known.path("secret").isNull()).isTrue();
    assertThat(ApiServer.send("DELETE", C + "api-keys/nope", J, "").statusCode()).isEqualTo(404);
  }

  @Test
  void quotasAndLevelsAreToldAndChanged() throws Exception {
    assertThat(json(ApiServer.get(C + "quotas"), 200).at("/data/0/value").asDouble()).isEqualTo(5);
    assertThat(ApiServer.post(C + "quotas:alter", J,
        "{\"data\":[{\"user_name\":\"<default>\",\"name\":\"request_rate\",\"value\":7}]}").statusCode())
        .isEqualTo(204);
    assertThat(json(ApiServer.get(C + "features"), 200).at("/data/0/level").asInt()).isEqualTo(5);
    json(ApiServer.post(C + "features:upgrade", J, "{}"), 200);
    assertThat(cluster.changes).containsExactly(
        AlterSecurityRequest.ofQuotas(
            List.of(new QuotaChange(new QuotaEntity(QuotaEntity.DEFAULT, null, null), "request_rate", 7.0))),
        new UpdateFeaturesRequest(null, true, null),
        new UpdateFeaturesRequest(MetadataLevel.SUPPORTED.max(), false, null));
  }
}
