package io.ottla.cluster.mirror;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.broker.boot.TestCertificate;
import io.ottla.cli.terminal.ExitCode;
import io.ottla.cluster.kafka.clients.WordCountProcess;
import io.ottla.cluster.kit.Account;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Http;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.Operator;
import io.ottla.cluster.kit.SharedCluster;
import io.ottla.cluster.kit.Waiting;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Follows the guide for a standby: a failover from east to west, and the planned way back. */
@Tag("mirror")
class StandbyGuideIT {
  private static final String PASSWORD = "correct-horse-battery";
  private static final Account SHOP = new Account("shop", PASSWORD);
  private static final String APP = "words";
  private static final String HOLD = "keeps its records for up to retention.queue.grace.ms";
  private static final String RETURN = "Make the old cluster the standby";

  @RegisterExtension
  static final SharedCluster EAST = new SharedCluster(secured());
  private static final MirrorApi EAST_MIRRORS = new MirrorApi(EAST.cluster(), "StandbyGuideIT-east");

  /** The extensions name their directories after the class and the method, so the two clusters do not collide. */
  @RegisterExtension
  final ClusterHarness westCluster = secured();
  private final MirrorApi westMirrors = new MirrorApi(westCluster, "StandbyGuideIT-west");
  private final Http shop = new Http(SHOP);
  private final Map<String, Integer> words = new TreeMap<>();
  @TempDir
  private Path home = Path.of(".");

  private record Site(String name, MirrorApi mirrors, Operator admin, Operator user) {
    Node node() {
      return mirrors.cluster().node(1);
    }

    String servers() {
      return mirrors.cluster().bootstrapServers();
    }

    List<String> topics() {
      return mirrors.cluster().api(node()).topics();
    }

    JsonNode offsets(String topic) {
      return mirrors.ok("GET", "/topics/" + topic + "/partitions/0/offsets", null);
    }
  }

  /** Without the optimizing compiler, hashing a password takes most of a mirror's time limit for a connection. */
  private static ClusterHarness secured() {
    return ClusterHarness.combined(1).asOttlaUpDoes().withKafka().with("min.insync.replicas", "1")
        .with("authentication.mechanisms", "basic").with("authorizer", "acl").with("super.users", "User:admin")
        .with("group.initial.rebalance.delay.ms", "0").with("log.cleaner.backoff.ms", "200");
  }

  @Test
  @Timeout(600)
  void applicationsSurviveAFailoverAndTheWayBack() throws Exception {
    WordCountProcess.compile();
    Site east = site("east", EAST_MIRRORS);
    Site west = site("west", westMirrors);
    try (var guide = new GuideSteps("standby.md", home, Map.of("east", east.admin(), "west", west.admin()))) {
      connect(guide, east, west);
      connect(guide, west, east);
      guide.replace("mirror.password", password());
      guide.replace("/backups", home);
      TestCertificate.of("ca").writeTo(home);
      guide.replace("ca.crt", home.resolve("tls.crt"));
      useEast(east);
      guide.next("Set up the standby");
      guide.next("Set up the standby");
      assertThat(westMirrors.rejected("GET", "/mirrors/from-east/acls", null, 42214)).contains("ACLs on subjects");
      changeEast(east, west);
      guide.next("Schedule backups");
      awaitCopies(east, west);
      awaitCompaction(west, "from-east");

      east.node().kill();
      guide.stopBackground();
      guide.next("Fail over");
      guide.next("Fail over");
      east.node().start();
      useWest(west);

      EAST.cluster().awaitReady();
      makeEastTheStandby(guide, east, west);
      switchBack(guide, east, west);
      makeWestTheStandbyAgain(east, west);
      guide.assertFinished();
    }
  }

  private Path password() {
    return home.resolve("admin.password");
  }

  private Site site(String name, MirrorApi mirrors) throws IOException {
    Files.writeString(password(), PASSWORD);
    Site site = new Site(name, mirrors, operator(mirrors, "admin"), operator(mirrors, SHOP.name()));
    site.admin().run("users reset admin --new-password-file " + password());
    site.admin().await("users list", "admin +.*enabled");
    mirrors.cluster().authenticateAs(new Account("admin", PASSWORD));
    return site;
  }

  private Operator operator(MirrorApi mirrors, String user) {
    return new Operator(mirrors.cluster(), Map.of("OTTLA_USER", user, "OTTLA_PASSWORD_FILE", password().toString()));
  }

  /** The test's clusters have no TLS. */
  private static void connect(GuideSteps guide, Site source, Site target) {
    guide.replace("https://" + source.name() + "-1.example.org:8082", source.node().clientUrl());
    target.mirrors().writeSource(source.name(), guide.sourceFile().replace("east-1.example.org:9092", source.servers())
        .replace("SASL_SSL", "SASL_PLAINTEXT").replaceAll("(?m)^ssl\\..*\n", "").replace("SECRET", PASSWORD));
  }

  private void useEast(Site east) throws IOException {
    east.admin().run("users create shop --new-password-file " + password());
    east.admin().run("acls add --allow-principal User:shop --operation All --topic orders --topic sales --group jobs");
    east.admin().run("acls add --allow-principal User:shop --operation All --topic prices --group reprice");
    east.admin().run("acls add --allow-principal User:shop --operation All --resource-pattern-type prefixed"
        + " --topic words --group words --transactional-id words");
    assertThat(register(east, "sales-value", "")).contains("version 1, id 1");
    east.admin().run("topics create sales --partitions 1 --config value.schema.validation=full");
    for (String topic : List.of("orders", "salaries", APP + "-input", APP + "-output")) {
      east.admin().run("topics create " + topic + " --partitions 1");
    }
    east.admin().run("topics schema orders --set "
        + Files.writeString(home.resolve("order.json"), "{\"type\":\"object\",\"required\":[\"order\"]}"));
    east.admin().run("queues create jobs --topic orders");
    produce(east, "sales", "{\"id\":1}");
    order(east, 1, 2, 3);
    assertThat(work(east, "jobs --max 2")).containsExactly(1, 2);
    for (String topic : List.of("prices", "stock")) {
      east.admin().run("topics create " + topic + " --partitions 1 --config cleanup.policy=compact"
          + " --config segment.bytes=1024 --config flush.messages=1");
    }
    east.admin().run("queues create reprice --topic prices");
    List.of("prices", "stock").forEach(topic -> fillWithOneKey(east, topic));
  }

  /** Produces eight records, each of which fills a segment. */
  private static void fillWithOneKey(Site site, String topic) {
    IntStream.rangeClosed(1, 8)
        .forEach(number -> site.mirrors().ok("POST", "/topics/" + topic + "/records?key_field=sku",
            Map.of("sku", "pen", "number", number, "padding", "x".repeat(600))));
  }

  /** The standby compacts a topic without a queue, and reports that it keeps the records of the other one. */
  private static void awaitCompaction(Site standby, String mirror) {
    Waiting.until("the topic without a queue is compacted", MirrorApi.LIMIT, () -> {
      Waiting.pause(200);
      return standby.mirrors().ok("GET", "/topics/stock/partitions/0/records?offset=0", null).size() < 8;
    });
    assertThat(warnings(standby, mirror, "stock")).doesNotContain(HOLD);
    assertThat(warnings(standby, mirror, "prices")).contains(HOLD);
  }

  private static String warnings(Site site, String mirror, String topic) {
    return site.mirrors().ok("GET", "/mirrors/" + mirror + "/topics/" + topic, null).path("warnings").toString();
  }

  /** The running import and the mirror pick up a new schema version and the application's internal topics. */
  private void changeEast(Site east, Site west) throws IOException, InterruptedException {
    register(east, "sales-value", ",{\"name\":\"note\",\"type\":\"string\",\"default\":\"\"}");
    produce(east, "sales", "{\"id\":2,\"note\":\"rush\"}");
    write(east, "to be or not to be");
    count(east);
    write(east, "to do is to be");
    west.admin().await("schemas get --id 2", "note");
  }

  /** A failover keeps exact counts only if the standby has all records and offsets of the stopped application. */
  private static void awaitCopies(Site source, Site target) {
    for (String topic : source.topics()) {
      target.mirrors().awaitEnds("from-" + source.name(), topic,
          List.of(source.offsets(topic).path("end_offset").asLong()));
    }
    Waiting.until("the standby has the group's offsets", MirrorApi.LIMIT, () -> {
      Waiting.pause(200);
      return committed(target).equals(committed(source));
    });
  }

  private static List<String> committed(Site site) {
    String lags = site.admin().attempt("groups describe " + APP).out();
    return lags.lines().filter(line -> line.startsWith(APP + "-")).sorted().toList();
  }

  private void useWest(Site west) throws IOException, InterruptedException {
    assertThat(west.user().attempt("consume salaries --from-beginning").exitCode()).isEqualTo(ExitCode.DENIED);
    assertThat(post(west, "orders", "application/json", "{}")).startsWith("422 ");
    assertThat(post(west, "sales", "application/json", "{\"id\":\"text\"}")).startsWith("422 ");
    assertThat(register(west, "refunds-value", ",{\"name\":\"reason\",\"type\":\"string\"}")).contains("id 100000");
    produce(west, "sales", "{\"id\":3}");
    order(west, 4, 5, 6, 7);
    assertThat(work(west, "jobs --max 3")).containsExactly(3, 4, 5);
    assertThat(warnings(west, "from-east", "prices")).contains("flush.messages=1").doesNotContain(HOLD);
    assertThat(work(west, "reprice --max 3")).containsExactly(1, 2, 3);
    write(west, "do be do");
    count(west);
  }

  private void makeEastTheStandby(GuideSteps guide, Site east, Site west) throws IOException, InterruptedException {
    east.admin().await("consume orders --from-beginning", "\"order\":3");
    order(east, 98, 99);
    blockWrites(east);
    guide.next(RETURN);
    guide.next(RETURN);
    guide.next(RETURN);

    String repartition = west.topics().stream().filter(topic -> topic.endsWith("-repartition")).findAny().orElseThrow();
    purge(west, repartition);
    assertThat(east.admin().attempt("mirrors attach from-west --topic " + repartition).err())
        .contains("The source no longer has its last records");
    east.admin().run("topics delete " + repartition + " --yes");
    guide.next(RETURN);
    guide.next(RETURN);
  }

  /** Deletes the processed records of a repartition topic, as Streams does at intervals. */
  private static void purge(Site site, String topic) {
    site.admin().run("topics delete-records " + topic + " --before-offset "
        + site.offsets(topic).path("end_offset").asLong() + " --yes");
  }

  private void switchBack(GuideSteps guide, Site east, Site west) throws IOException, InterruptedException {
    write(west, "or not");
    blockWrites(west);
    guide.next("Switch back");
    guide.stopBackground();
    guide.next("Switch back");
    assertThat(post(west, "orders", "application/json", "{\"order\":0}")).startsWith("409 ");

    order(east, 8);
    assertThat(work(east, "jobs --until-empty")).containsExactly(6, 7, 8);
    assertThat(work(east, "reprice --until-empty")).containsExactly(4, 5, 6, 7, 8);
    assertThat(east.mirrors().ok("GET", "/queues/reprice", null).findValues("lost")).isNotEmpty()
        .allMatch(lost -> lost.asLong() == 0);
    assertThat(east.user().run("consume sales --from-beginning --values").lines()).contains("{\"id\":1}",
        "{\"id\":2,\"note\":\"rush\"}", "{\"id\":3,\"note\":\"\"}");
    assertThat(register(east, "returns-value", ",{\"name\":\"item\",\"type\":\"long\"}")).contains("id 100001");
    write(east, "to be");
    count(east);
  }

  /** The guide refers to its earlier section with the names exchanged. After a planned switch, nothing is stranded. */
  private void makeWestTheStandbyAgain(Site east, Site west) {
    List.of("jobs", "reprice").forEach(queue -> west.admin().run("queues pause " + queue));
    east.admin().run("mirrors delete from-west");
    west.admin().run("mirrors create from-east --source east --topic *");
    assertThat(west.admin().run("mirrors attach from-east --all")).contains("attached all topics");
    awaitCopies(east, west);
    west.admin().run("mirrors verify from-east");
  }

  /** The guide shows this command only for the topic orders. */
  private static void blockWrites(Site site) {
    site.topics().stream().filter(topic -> !topic.equals("orders"))
        .forEach(topic -> site.admin().run("topics alter " + topic + " --config read.only=true"));
  }

  private String register(Site site, String subject, String furtherFields) throws IOException {
    String schema = """
        {"type":"record","name":"Sale","fields":[{"name":"id","type":"long"}%s]}""".formatted(furtherFields);
    return site.admin().run("schemas register " + subject + " " + Files.writeString(home.resolve("sale.avsc"), schema));
  }

  /** Returns the response's status and body. */
  private String post(Site site, String topic, String type, String body) {
    return Http.text(shop.post(site.node().clientUrl() + "/topics/" + topic + "/records", type, body, MirrorApi.LIMIT));
  }

  private void produce(Site site, String topic, String json) {
    assertThat(post(site, topic, "application/json", json)).startsWith("20");
  }

  private void order(Site site, int... numbers) {
    for (int number : numbers) {
      produce(site, "orders", "{\"order\":" + number + "}");
    }
  }

  /** Returns the numbers in the records that a worker of a queue receives. */
  private List<Integer> work(Site site, String queueAndLimit) throws IOException {
    Path done = Files.writeString(home.resolve("done"), "");
    Path worker = Files.writeString(home.resolve("worker.sh"), "{ tr -dc 0-9; echo; } >>'" + done + "'");
    site.user().run("work " + queueAndLimit + " -- sh " + worker);
    return Files.readAllLines(done).stream().map(Integer::valueOf).toList();
  }

  private void write(Site site, String line) {
    assertThat(post(site, APP + "-input", "text/plain", line)).startsWith("20");
    Stream.of(line.split(" ")).forEach(word -> words.merge(word, 1, Integer::sum));
  }

  /** Runs the exactly-once application without local state, until it has counted all words. */
  private void count(Site site) throws IOException, InterruptedException {
    List<String> settings =
        new ArrayList<>(List.of("processing.guarantee=exactly_once_v2", "repartition.purge.interval.ms=3600000"));
    SHOP.kafkaSettings().forEach((name, value) -> settings.add(name + "=" + value));
    try (var streams = new WordCountProcess("standby", site.servers(), APP, Files.createTempDirectory(home, "state"),
        settings.toArray(String[]::new))) {
      streams.await("count " + words, () -> counts(site).equals(words));
      streams.finish();
    }
    assertThat(counts(site)).isEqualTo(words);
  }

  private static Map<String, Integer> counts(Site site) {
    Map<String, Integer> latest = new TreeMap<>();
    site.mirrors().ok("GET", "/topics/" + APP + "-output/partitions/0/records?offset=0&format=text", null)
        .forEach(record -> latest.put(record.path("key").asString(), record.path("value").asInt()));
    return latest;
  }
}
