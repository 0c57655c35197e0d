package io.ottla.cli;

import static com.github.tomakehurst.wiremock.client.WireMock.absent;
import static com.github.tomakehurst.wiremock.client.WireMock.any;
import static com.github.tomakehurst.wiremock.client.WireMock.created;
import static com.github.tomakehurst.wiremock.client.WireMock.delete;
import static com.github.tomakehurst.wiremock.client.WireMock.equalToJson;
import static com.github.tomakehurst.wiremock.client.WireMock.get;
import static com.github.tomakehurst.wiremock.client.WireMock.getRequestedFor;
import static com.github.tomakehurst.wiremock.client.WireMock.jsonResponse;
import static com.github.tomakehurst.wiremock.client.WireMock.noContent;
import static com.github.tomakehurst.wiremock.client.WireMock.post;
import static com.github.tomakehurst.wiremock.client.WireMock.postRequestedFor;
import static com.github.tomakehurst.wiremock.client.WireMock.put;
import static com.github.tomakehurst.wiremock.client.WireMock.putRequestedFor;
import static com.github.tomakehurst.wiremock.client.WireMock.urlEqualTo;
import static com.github.tomakehurst.wiremock.client.WireMock.urlPathMatching;
import static org.assertj.core.api.Assertions.assertThat;

import com.github.tomakehurst.wiremock.client.ResponseDefinitionBuilder;
import com.github.tomakehurst.wiremock.matching.StringValuePattern;
import com.github.tomakehurst.wiremock.stubbing.Scenario;
import io.ottla.cli.Cli.Outcome;
import io.ottla.cli.terminal.ExitCode;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The JSON texts of this class have single quotes. */
class MirrorsCommandTest {
  private static final String M = "/mirrors/m";
  private static final String BATCH = StubbedServer.CLUSTER + "/acls:batch";
  private static final String ESCAPE = "\\u001b[2J";

  @RegisterExtension
  private static final StubbedServer SERVER = new StubbedServer();
  @TempDir
  private Path home;

  private Outcome run(int exitCode, String line) {
    Outcome outcome = SERVER.run(new Cli(home), ("mirrors " + line).split(" "));
    assertThat(outcome.exitCode()).as(outcome.err()).isEqualTo(exitCode);
    assertThat(outcome.out() + outcome.err()).doesNotContain("\u001b");
    return outcome;
  }

  private static String json(String text) {
    return text.replace('\'', '"');
  }

  private static StringValuePattern body(String text) {
    return equalToJson(json(text));
  }

  private static ResponseDefinitionBuilder ok(String text) {
    return jsonResponse(json(text), 200);
  }

  private static ResponseDefinitionBuilder error(int status, int code) {
    return jsonResponse(json("{'error_code':" + code + ",'message':'the reason" + ESCAPE + "'}"), status);
  }

  private static void answer(String url, ResponseDefinitionBuilder response) {
    SERVER.stubFor(get(urlEqualTo(url)).willReturn(response));
  }

  /** Gives the responses in order, and then repeats the last one. */
  private static void answerInTurn(String url, ResponseDefinitionBuilder... responses) {
    for (int i = 0; i < responses.length; i++) {
      SERVER.stubFor(get(urlEqualTo(url)).inScenario(url).whenScenarioStateIs(i == 0 ? Scenario.STARTED : "s" + i)
          .willSetStateTo("s" + Math.min(i + 1, responses.length - 1)).willReturn(responses[i]));
    }
  }

  private static String mirror(String... topics) {
    return "{'name':'m','source':'old','topics':['a','shop.*'],'exclude_topics':['shop.tmp'],'groups':['*'],"
        + "'exclude_groups':['test'],'source_cluster_id':'c0','state':'active','error':null,'skipped_groups':[],"
        + "'mirror_topics':[" + String.join(",", topics) + "]}";
  }

  private static String topic(String name, String state, String lag) {
    return "{'topic':'" + name + "','state':'" + state + "','reason':null,'lag':" + lag + ",'lag_ms':null,"
        + "'stranded_offsets':null,'may_lack_tombstones':false,'warnings':[]}";
  }

  private static List<String> changes() {
    return SERVER.getAllServeEvents().stream().map(event -> event.getRequest().getMethod().getName())
        .filter(method -> !method.equals("GET")).toList();
  }

  @Test
  void createSendsOnlyTheGivenPatterns() {
    answer(M, error(404, 40415));
    SERVER.stubFor(put(M).willReturn(jsonResponse(json(mirror()), 201)));
    assertThat(run(ExitCode.OK, "create m --source old --topic a --topic b* --exclude-group x,y").lines())
        .containsExactly("created mirror m");
    SERVER.verify(putRequestedFor(urlEqualTo(M))
        .withRequestBody(body("{'source':'old','topics':['a','b*'],'exclude_groups':['x,y']}")));

    Outcome empty = run(ExitCode.OK, "create m --source old --json");
    assertThat(empty.lines()).containsExactly(json(mirror()));
    assertThat(empty.err()).contains("copies nothing yet");
    SERVER.verify(putRequestedFor(urlEqualTo(M)).withRequestBody(body("{'source':'old','topics':[]}")));
  }

  @Test
  void createDoesNotChangeAnExistingMirror() {
    answer(M, ok(mirror()));
    assertThat(run(ExitCode.CONFLICT, "create m --source old --topic b").err()).contains("`ottla mirrors alter m`");
    assertThat(changes()).isEmpty();
  }

  @Test
  void createReportsThatItHasReplacedAConcurrentlyCreatedMirror() {
    answer(M, error(404, 40415));
    SERVER.stubFor(put(M).willReturn(ok(mirror())));
    assertThat(run(ExitCode.CONFLICT, "create m --source old").err()).contains("has replaced its settings");
  }

  @Test
  void alterReplacesOnlyTheGivenSettings() {
    answer(M, ok(mirror(topic("a", "mirroring", "0"))));
    SERVER.stubFor(put(M).willReturn(ok(mirror())));
    run(ExitCode.OK, "alter m --topic b --clear exclude-group");
    SERVER.verify(putRequestedFor(urlEqualTo(M)).withRequestBody(
        body("{'source':'old','topics':['b'],'exclude_topics':['shop.tmp'],'groups':['*'],'exclude_groups':[]}")));
    run(ExitCode.OK, "alter m --source new");
    SERVER.verify(putRequestedFor(urlEqualTo(M)).withRequestBody(body("{'source':'new','topics':['a','shop.*'],"
        + "'exclude_topics':['shop.tmp'],'groups':['*'],'exclude_groups':['test']}")));
  }

  @Test
  void alterDoesNotCreateAMirror() {
    answer(M, error(404, 40415));
    assertThat(run(ExitCode.NOT_FOUND, "alter m --source old").err()).contains("mirror m does not exist");
    assertThat(changes()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"create m", "alter m", "alter m --clear source", "alter m --clear topic --topic a",
      "promote m", "promote m --all --topic a", "promote m --all --max-wait 0", "attach m --all --max-wait 2h",
      "failover m --all", "attach m --all --accept-missing-tombstones", "describe m --interval 1s",
      "describe m --watch --interval 0"})
  void anInvalidCommandLineSendsNoRequest(String line) {
    run(ExitCode.USAGE, line);
    assertThat(SERVER.getAllServeEvents()).isEmpty();
  }

  @Test
  void theListCountsTopicsAndDoesNotShowAnUnknownLagAsZero() {
    String known = mirror(topic("a", "mirroring", "3"), topic("b", "mirroring", "4"), topic("c", "promoted", "null"));
    String unknown = mirror(topic("a", "mirroring", "null"), topic("b", "failed", "1")).replace("'m'", "'n'")
        .replace("'error':null", "'error':'down" + ESCAPE + "'");
    answer("/mirrors", ok("{'mirrors':[" + known + "," + unknown + "]}"));
    assertThat(run(ExitCode.OK, "list").out()).containsPattern("m +old +active +2 +0 +0 +1 +7\n")
        .containsPattern("n +old +active +1 +1 +0 +0 +-\n").contains("error: mirror n: down?[2J");
    assertThat(run(ExitCode.OK, "list --json").out()).startsWith("[{\"name\":\"m\"");
  }

  @Test
  void aDescriptionShowsEveryProblemAsText() {
    answer(M, ok(mirror(topic("b", "conflict", "null"), """
        {'topic':'a','state':'failed','reason':'diverged','lag':5,'lag_ms':61500,'stranded_offsets':2,
         'may_lack_tombstones':true,'warnings':['segment.ms%s']}""".formatted(ESCAPE))
        .replace("'skipped_groups':[]", "'skipped_groups':[{'group':'g" + ESCAPE + "','reason':'has members'}]")));
    assertThat(run(ExitCode.OK, "describe m").out())
        .contains("mirror m is active", "source: old (cluster c0)", "topics: a, shop.* (except shop.tmp)",
            "topic b: it is not copied", "missed tombstones", "the source has 2 offsets", "topic a: segment.ms?[2J",
            "group g?[2J are not copied: has members")
        .containsPattern("a +failed +5 +1m1s +2 +diverged").containsPattern("b +conflict +- +- +- +-");
  }

  @Test
  void aTopicsDescriptionShowsItsPartitions() {
    answer(M, ok(mirror()));
    answer(M + "/topics/a", ok("""
        {'topic':'a','state':'mirroring','open_transactions':[{'partition':0,'offset':5000000000}],'partitions':[
         {'partition':0,'end_offset':5000000000,'source_end_offset':5000000002,'lag':2,'promoted_offset':null},
         {'partition':1,'end_offset':null,'source_end_offset':null,'lag':null,'error':'denied'}]}"""));
    assertThat(run(ExitCode.OK, "describe m --topic a").out()).containsPattern("0 +5000000000 +5000000002 +2 +-")
        .containsPattern("1 +- +- +- +-")
        .contains("error: partition 1: denied",
            "partition 0: a transaction is open in the source at offset 5000000000");
    assertThat(run(ExitCode.OK, "describe m --topic a --json").out()).startsWith("{\"topic\":\"a\"");
  }

  @Test
  void aWatchEndsOnlyWhenTheLagIsKnownToBeZero() {
    String promoted = topic("b", "promoted", "null");
    answerInTurn(M, ok(mirror()), ok(mirror(topic("a", "mirroring", "null"), promoted)), error(503, 50302),
        ok(mirror(topic("a", "mirroring", "9"), promoted).replace("'error':null", "'error':'slow'")),
        ok(mirror(topic("a", "mirroring", "0"), promoted)));
    Outcome outcome = run(ExitCode.OK, "describe m --watch --interval 1ms --json");
    assertThat(outcome.lines()).containsExactly(json(mirror(topic("a", "mirroring", "0"), promoted)));
    assertThat(outcome.err()).contains("warning: mirror m: slow");
    SERVER.verify(5, getRequestedFor(urlEqualTo(M)));
  }

  @Test
  void aWatchDoesNotTakeTheLastLagBeforeAnOutageForTheCurrentOne() {
    String caughtUp = mirror(topic("a", "mirroring", "0"));
    answerInTurn(M, ok(caughtUp.replace("'lag_ms':null", "'lag_ms':60000")),
        ok(caughtUp.replace("'error':null", "'error':'denied'")), ok(caughtUp));
    assertThat(run(ExitCode.OK, "describe m --watch --interval 1ms").err()).contains("warning: mirror m: denied");
    SERVER.verify(3, getRequestedFor(urlEqualTo(M)));
  }

  @Test
  void aWatchEndsAtTheLastStableOffsetOnceThatHasAdvancedInEveryPartition() {
    answerInTurn(M, inTransactions(0, 10, 20), inTransactions(0, 12, 20), inTransactions(3, 14, 22),
        inTransactions(0, 16, 22));
    assertThat(run(ExitCode.OK, "describe m --watch --interval 1ms").err()).containsOnlyOnce("topic a: waits");
    SERVER.verify(4, getRequestedFor(urlEqualTo(M)));
  }

  private static ResponseDefinitionBuilder inTransactions(long stableLag, long first, long second) {
    return ok(mirror("""
        {'topic':'a','state':'mirroring','lag':9,'stable_lag':%d,'lag_ms':60000,'warnings':['waits'],
         'open_transactions':[{'partition':0,'offset':%d},{'partition':1,'offset':%d}]}"""
        .formatted(stableLag, first, second)));
  }

  @Test
  void aWatchOfOneTopicIgnoresTheOthers() {
    String failed = topic("a", "failed", "7");
    answerInTurn(M, ok(mirror(failed)), ok(mirror(failed, topic("shop.x", "mirroring", "0"))));
    answer(M + "/topics/shop.x", ok(topic("shop.x", "mirroring", "0")));
    assertThat(run(ExitCode.OK, "describe m --watch --interval 1ms --topic shop.x").out()).contains("shop.x");
    assertThat(run(ExitCode.NOT_FOUND, "describe m --watch --topic shop.tmp").err()).contains("does not select");
  }

  @Test
  void aWatchFailsIfTheLagCannotReachZero() {
    answer(M, ok(mirror(topic("a", "failed", "0").replace("'reason':null", "'reason':'diverged'"))));
    assertThat(run(ExitCode.CONFLICT, "describe m --watch").err()).contains("a (diverged)");
    answer(M, ok(mirror(topic("a", "mirroring", "0")).replace("active", "paused")));
    assertThat(run(ExitCode.CONFLICT, "describe m --watch").err()).contains("is paused");
    answer(M, ok(mirror(topic("a", "conflict", "null"))));
    assertThat(run(ExitCode.CONFLICT, "describe m --watch").err()).contains("does not copy any topic");
    answer(M, ok(mirror().replace("['a','shop.*']", "[]")));
    assertThat(run(ExitCode.CONFLICT, "describe m --watch").err()).contains("selects no topics");
  }

  @Test
  void pauseResumeAndDeleteHaveNoBody() {
    SERVER.stubFor(post(urlPathMatching(M + "/(pause|resume)")).withRequestBody(absent()).willReturn(ok(mirror())));
    assertThat(run(ExitCode.OK, "pause m").lines()).containsExactly("paused mirror m");
    assertThat(run(ExitCode.OK, "resume m --json").lines()).containsExactly(json(mirror()));
    SERVER.stubFor(delete(M).willReturn(error(409, 40919)));
    assertThat(run(ExitCode.CONFLICT, "delete m").err()).contains("the reason");
    SERVER.stubFor(delete(M).willReturn(noContent()));
    assertThat(run(ExitCode.OK, "delete m --json").lines()).containsExactly(json("{'name':'m','deleted':true}"));
  }

  @Test
  void aSwitchSendsItsOptions() {
    SERVER.stubFor(post(urlPathMatching(M + "/.*"))
        .willReturn(ok(mirror(topic("a", "promoted", "null"), topic("other", "mirroring", "1")))));
    assertThat(run(ExitCode.OK, "promote m --topic a --topic b --max-wait 2m --accept-missing-tombstones").out())
        .startsWith("promoted topics a, b of mirror m\n").doesNotContain("other");
    SERVER.verify(postRequestedFor(urlEqualTo(M + "/promote")).withRequestBody(
        body("{'topics':['a','b'],'timeout_ms':120000,'dry_run':false,'accept_missing_tombstones':true}")));
    assertThat(run(ExitCode.OK, "attach m --all --dry-run").out())
        .startsWith("would attach all topics of mirror m; nothing was changed\n");
    SERVER.verify(postRequestedFor(urlEqualTo(M + "/attach"))
        .withRequestBody(body("{'all':true,'timeout_ms':30000,'dry_run':true}")));
  }

  @Test
  void theObstaclesOfAPromotionAreAConflict() {
    SERVER.stubFor(post(M + "/promote").willReturn(error(409, 40919)));
    assertThat(run(ExitCode.CONFLICT, "promote m --all").err()).contains("the reason?[2J");
  }

  private static String obstacle(String kind, String name, boolean acceptable) {
    return "{'kind':'" + kind + "','name':'" + name + "','message':'Why" + ESCAPE + "','acceptable':" + acceptable
        + "}";
  }

  private static String with(String mirror, String fields) {
    return "{" + fields + "," + mirror.substring(1);
  }

  @Test
  void aPromotionPrintsEveryObstacleWithTheNameThatAcceptsIt() {
    String rejection = json("{'error_code':40919,'obstacles':[" + obstacle("writes", "a", false) + ","
        + obstacle("topic", "b", true) + "],'left_behind':[" + obstacle("group", "", true) + "],'unlisted':0}");
    SERVER.stubFor(post(M + "/promote").willReturn(jsonResponse(rejection, 409)));
    Outcome outcome = run(ExitCode.CONFLICT, "promote m --all --accept group:");
    assertThat(outcome.err().lines()).startsWith("left behind [group:] Why?[2J", "obstacle [writes:a] Why?[2J",
        "obstacle [topic:b] Why?[2J");
    assertThat(outcome.err()).contains("2 obstacles", "--accept topic:b");
    SERVER.verify(postRequestedFor(urlEqualTo(M + "/promote"))
        .withRequestBody(body("{'all':true,'timeout_ms':30000,'dry_run':false,'accept':['group:']}")));
    assertThat(run(ExitCode.CONFLICT, "promote m --all --json").out()).contains(json("'obstacles':[{'kind':'writes'"));
  }

  @Test
  void aSwitchClaimsOnlyTheTopicsThatItHasChanged() {
    SERVER.stubFor(post(M + "/promote").willReturn(
        ok(with(mirror(), "'report':{'topics':['a'],'left_behind':[" + obstacle("topic", "b", true) + "]}"))));
    assertThat(run(ExitCode.OK, "promote m --all --accept topic:b").lines()).containsExactly(
        "promoted all topics of mirror m, except for 1 without a copy", "left behind [topic:b] Why?[2J");
    SERVER.stubFor(post(M + "/attach").willReturn(ok(with(mirror(), "'report':{'topics':[],'left_behind':[]}"))));
    assertThat(run(ExitCode.OK, "attach m --all").lines())
        .containsExactly("mirror m has no topic left to attach; no topic was changed");
  }

  @Test
  void aFailoverNeedsConfirmationUnlessItIsADryRun() {
    SERVER.stubFor(any(urlEqualTo(M + "/failover")).willReturn(ok(mirror())));
    Outcome mistyped = SERVER.run(new Cli(home).onTerminal().input("n\n"), "mirrors", "failover", "m", "--all");
    assertThat(mistyped.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(changes()).isEmpty();
    assertThat(SERVER.run(new Cli(home).onTerminal().input("m\n"), "mirrors", "failover", "m", "--all").exitCode())
        .isZero();
    run(ExitCode.OK, "failover m --all --dry-run");
    assertThat(run(ExitCode.OK, "failover m --topic a --yes").lines())
        .containsExactly("failed over topic a of mirror m");
    assertThat(changes()).hasSize(3);
  }

  private static String verification(int partition, String query) {
    return M + "/topics/a/partitions/" + partition + "/verification" + query;
  }

  private static ResponseDefinitionBuilder page(int records, String difference, String next) {
    return ok("{'compared_records':" + records + ",'first_difference':" + difference + ",'next_offset':" + next + "}");
  }

  private static void twoEqualPartitions() {
    answer(M, ok(mirror(topic("a", "mirroring", "0"), topic("c", "promoted", "0"))));
    answer(M + "/topics/a", ok("{'topic':'a','partitions':[{'partition':0},{'partition':1}]}"));
    answer(verification(0, ""), page(10, "null", "5000000000"));
    answer(verification(0, "?offset=5000000000"), page(5, "null", "null"));
    answer(verification(1, ""), page(1, "null", "null"));
  }

  @Test
  void verifyReadsEveryPageOfEveryMirrorTopic() {
    twoEqualPartitions();
    answerInTurn(verification(1, ""), error(503, 50302), page(1, "null", "null"));
    Outcome outcome = run(ExitCode.OK, "verify m");
    assertThat(outcome.out()).containsPattern("a +0 +15 +equal").containsPattern("a +1 +1 +equal");
    assertThat(outcome.err()).contains("compared 16 records in 2 partitions: 0 different, 0 unverified");
  }

  @Test
  void aSelectedTopicWithoutACopyPassesNeitherAWatchNorAVerification() {
    twoEqualPartitions();
    String copied = topic("a", "mirroring", "0");
    String missing = "'uncopied':[" + obstacle("topic", "shop.typo", true) + "]";
    for (String described : List.of(mirror(copied, topic("b", "conflict", "null")), with(mirror(copied), missing))) {
      answer(M, ok(described));
      assertThat(run(ExitCode.PARTLY_DONE, "verify m").err()).containsPattern("1 topics? not copied");
      assertThat(run(ExitCode.CONFLICT, "describe m --watch").err()).contains("does not copy 1 topic");
    }
    assertThat(run(ExitCode.OK, "describe m").out()).contains("warning: Why");
    run(ExitCode.OK, "verify m --topic a");
    run(ExitCode.OK, "describe m --topic a --watch");
    answer(M, ok(with(mirror(), missing)));
    run(ExitCode.CONFLICT, "describe m --watch");
  }

  @Test
  void aDifferenceEndsOnlyItsPartition() {
    twoEqualPartitions();
    answer(verification(0, ""), page(0, "0", "7"));
    assertThat(run(ExitCode.CONFLICT, "verify m --topic a --json").lines()).containsExactly(json(
        "{'compared_records':1,'different_partitions':1,'unverified_partitions':0,'uncopied_topics':[],"
            + "'partitions':["
            + "{'topic':'a','partition':0,'compared_records':0,'first_difference':0,'error':null},"
            + "{'topic':'a','partition':1,'compared_records':1,'first_difference':null,'error':null}]}"));
  }

  @Test
  void anErrorIsNeitherADifferenceNorASuccess() {
    twoEqualPartitions();
    answer(verification(0, "?offset=5000000000"), page(0, "null", "5000000000"));
    assertThat(run(ExitCode.PARTLY_DONE, "verify m").err()).contains("a:0: the comparison does not advance");
    answer(verification(1, ""), error(409, 40919));
    assertThat(run(ExitCode.FAILED, "verify m").out()).doesNotContain("equal");
    answer(verification(0, ""), error(403, 40301));
    assertThat(run(ExitCode.DENIED, "verify m").err()).contains("a:1: not compared");
    answer(M, ok(mirror()));
    assertThat(run(ExitCode.NOT_FOUND, "verify m").err()).contains("no mirror topics");
  }

  private static String acl(String type, String principal, String permission) {
    return "{'resource_type':'" + type + "','resource_name':'a','pattern_type':'LITERAL','principal':'" + principal
        + "','host':'*','operation':'READ','permission':'" + permission + "'}";
  }

  private static void sourceAcls(String... acls) {
    answer(M + "/acls", ok("{'acls':[" + String.join(",", acls) + "]}"));
    answer(StubbedServer.CLUSTER + "/acls",
        ok("{'data':[" + acl("TOPIC", "User:old", "ALLOW").replace("{", "{'kind':'KafkaAcl',") + "]}"));
    SERVER.stubFor(post(BATCH).willReturn(created()));
  }

  @Test
  void theMissingAclsAreAddedInOneRequest() {
    String allow = acl("TOPIC", "User:*", "ALLOW");
    String deny = acl("GROUP", "User:bob", "DENY");
    sourceAcls(allow, acl("TOPIC", "User:old", "ALLOW"), deny);
    assertThat(run(ExitCode.OK, "import-acls m --dry-run").out()).containsPattern("User:bob +DENY +READ +GROUP +a")
        .endsWith("would add 2 ACLs; 1 already present, 0 unsupported\n");
    assertThat(changes()).isEmpty();
    run(ExitCode.OK, "import-acls m");
    SERVER.verify(1,
        postRequestedFor(urlEqualTo(BATCH)).withRequestBody(body("{'data':[" + allow + "," + deny + "]}")));
  }

  @Test
  void anImportLocksNoClientOutOfAClusterThatAllowsEveryone() {
    String named = acl("TOPIC", "User:amy", "ALLOW");
    String wildcard = acl("TOPIC", "User:mirror", "ALLOW").replace("'a'", "'*'");
    sourceAcls(wildcard);
    answer(M + "/acls", ok("{'local_allows_everyone':true,'acls':[" + named + "," + wildcard + "]}"));
    assertThat(run(ExitCode.CONFLICT, "import-acls m").err()).contains("User:mirror", "--accept-lockout");
    assertThat(changes()).isEmpty();
    run(ExitCode.OK, "import-acls m --accept-lockout");

    String open = wildcard.replace("User:mirror", "User:*").replace("READ", "ALL");
    for (String harmless : List.of(named, wildcard + "," + open)) {
      answer(M + "/acls", ok("{'local_allows_everyone':true,'acls':[" + harmless + "]}"));
      run(ExitCode.OK, "import-acls m");
    }
  }

  @Test
  void anUnsupportedAllowAclIsReportedAndOmitted() {
    String allow = acl("TOPIC", "User:amy", "ALLOW");
    sourceAcls(acl("DELEGATION_TOKEN", "User:" + ESCAPE, "ALLOW"), allow);
    assertThat(run(ExitCode.PARTLY_DONE, "import-acls m").err()).contains("DELEGATION_TOKEN", "is not supported");
    SERVER.verify(1, postRequestedFor(urlEqualTo(BATCH)).withRequestBody(body("{'data':[" + allow + "]}")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"DENY", "UNKNOWN"})
  void anUnsupportedDenialPreventsTheImport(String permission) {
    sourceAcls(acl("TOPIC", "User:*", "ALLOW"), acl("TOPIC", "Role:guest", permission));
    Outcome outcome = run(ExitCode.PARTLY_DONE, "import-acls m --json");
    assertThat(outcome.out()).contains(json("'blocked':true,'existing':0,'added':[],'unsupported':[{"));
    assertThat(outcome.err()).contains("Role:guest", "no ACL is added");
    assertThat(changes()).isEmpty();
  }
}
