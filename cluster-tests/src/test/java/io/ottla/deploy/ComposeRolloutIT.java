package io.ottla.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cli.client.HttpTransport.Result;
import io.ottla.cli.client.Reply;
import io.ottla.cluster.history.Event;
import io.ottla.cluster.history.HistoryChecker;
import io.ottla.cluster.history.HistoryFile;
import io.ottla.cluster.history.HistoryWriter;
import io.ottla.cluster.history.Outcome;
import io.ottla.cluster.history.Terms;
import io.ottla.cluster.history.Verdict;
import io.ottla.cluster.kit.BrokerApi;
import io.ottla.cluster.kit.FreePorts;
import io.ottla.cluster.kit.Http;
import io.ottla.cluster.kit.TopicOutcome;
import io.ottla.cluster.kit.Waiting;
import io.ottla.cluster.kit.WriteOutcome;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/**
 * {@code docker/rollout} on the containers of docker-compose.yml while clients write and read: no request fails, and
 * nothing is lost. {@code -Dottla.images=a,b} names tags of the image {@code ottla}: the first is started, and upgraded
 * to each of the others; the same one twice is a restart.
 */
@Tag("containers")
@EnabledIfSystemProperty(named = "ottla.images", matches = ".+")
class ComposeRolloutIT {
  private static final Path ROOT = Path.of(System.getProperty("ottla.root", "..")).toAbsolutePath().normalize();
  private static final String PROJECT = "ottla-rollout-it";
  private static final String TOPIC = "orders";
  private static final String WARM_UP = "warm-up";
  private static final String JSON = "application/vnd.kafka.json.v2+json";
  private static final int PARTITIONS = 3;
  private static final int PRODUCERS = 3;
  private static final Duration LIMIT = Duration.ofSeconds(30);

  @TempDir
  private Path directory = Path.of(".");
  private final Map<String, String> ports = new TreeMap<>();
  private final List<BrokerApi> brokers = new ArrayList<>();
  private final Http http = new Http();
  private volatile boolean stopping;

  ComposeRolloutIT() {
    FreePorts free = new FreePorts();
    for (int i = 1; i <= 3; i++) {
      int port = free.next();
      ports.put("OTTLA_PORT_" + i, Integer.toString(port));
      ports.put("OTTLA_KAFKA_PORT_" + i, Integer.toString(free.next()));
      brokers.add(new BrokerApi(http, "http://127.0.0.1:" + port));
    }
  }

  private int run(String tag, String... command) throws IOException, InterruptedException {
    ProcessBuilder builder = new ProcessBuilder(command).directory(ROOT.toFile()).inheritIO();
    builder.environment().putAll(ports);
    builder.environment().put("OTTLA_TAG", tag);
    return builder.start().waitFor();
  }

  private int compose(String tag, String... arguments) throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of("docker", "compose", "-p", PROJECT));
    command.addAll(Arrays.asList(arguments));
    return run(tag, command.toArray(String[]::new));
  }

  @AfterEach
  void remove() throws Exception {
    compose("dev", "down", "-v", "--timeout", "20");
  }

  @Test
  void noRequestFailsAndNothingIsLostWhileEveryContainerIsReplaced() throws Exception {
    String[] images = System.getProperty("ottla.images", "").split(",");
    assertThat(compose(images[0], "up", "--detach", "--no-build", "--wait")).isZero();
    warmUp();
    Path file = directory.resolve("history.jsonl");
    try (HistoryWriter history = new HistoryWriter(file)) {
      createTopic(history);
      List<Thread> clients = new ArrayList<>();
      for (int i = 0; i < PRODUCERS; i++) {
        String name = "producer-" + i;
        clients.add(Thread.ofPlatform().start(() -> produce(name, history)));
      }
      clients.add(Thread.ofPlatform().start(() -> consume(history)));
      Waiting.pause(2_000);
      aMissingReplicaIsWaitedFor(images[0]);
      for (int i = 1; i < images.length; i++) {
        long start = System.nanoTime();
        assertThat(run(images[i], "docker/rollout", "-p", PROJECT)).isZero();
        history.add(new Event.Fault("ROLLOUT", images[i], start, System.nanoTime()));
      }
      Waiting.pause(2_000);
      stopping = true;
      for (Thread client : clients) {
        client.join(LIMIT);
      }
      readEverything(history);
    }
    Verdict verdict = HistoryChecker.check(new HistoryFile(file), Terms.USUAL.withoutFailures());
    System.out.print(verdict.text());
    assertThat(verdict.isClean()).as(verdict.text()).isTrue();
  }

  /**
   * Six JVMs that have just started on a small machine can lose each other for a moment; that is not what is tried
   * here.
   */
  private void warmUp() {
    assertThat(brokers.getFirst().createTopic(WARM_UP, PARTITIONS, 3, LIMIT).kind())
        .isEqualTo(TopicOutcome.Kind.ACKNOWLEDGED);
    int[] quick = {0};
    Waiting.until("answers within a second", Duration.ofMinutes(3), () -> {
      long start = System.nanoTime();
      List<WriteOutcome> told = brokers.get(quick[0] % brokers.size()).produce(WARM_UP,
          List.of(BrokerApi.KeyedValue.text("" + quick[0], "warm")), LIMIT);
      boolean good = told.getFirst() instanceof WriteOutcome.Acknowledged
          && System.nanoTime() - start < Duration.ofSeconds(1).toNanos();
      quick[0] = good ? quick[0] + 1 : 0;
      return quick[0] >= 100;
    });
  }

  /** While a broker is away no other can be spared, and each can when it is back. */
  private void aMissingReplicaIsWaitedFor(String tag) throws Exception {
    String[] check = {"exec", "-T", "broker-1", "ottla", "brokers", "restart-check", "102"};
    assertThat(compose(tag, check)).isZero();
    assertThat(compose(tag, "stop", "broker-3")).isZero();
    assertThat(compose(tag, check)).isEqualTo(1);
    assertThat(compose(tag, "up", "--detach", "--no-build", "--no-deps", "--wait", "broker-3")).isZero();
    assertThat(compose(tag, check)).isZero();
  }

  private void createTopic(HistoryWriter history) {
    long start = System.nanoTime();
    assertThat(brokers.getFirst().createTopic(TOPIC, PARTITIONS, 3, LIMIT).kind())
        .isEqualTo(TopicOutcome.Kind.ACKNOWLEDGED);
    history.add(new Event.TopicChange("setup", 1, true, TOPIC, PARTITIONS, start, System.nanoTime(), Outcome.OK, ""));
  }

  // ---- clients behind a load balancer: it asks for readiness, and tries the next broker when one takes no connection

  /** A call of one broker. */
  private interface Call {
    Result of(BrokerApi broker);
  }

  /** An answer, or none, and who gave it. */
  private record Answer(int broker, Result result) {}

  private Answer balanced(int turn, Call call) {
    Answer last = new Answer(0, new Result.NotSent("no broker is ready"));
    long deadline = System.nanoTime() + LIMIT.toNanos();
    for (int i = turn; System.nanoTime() < deadline; i++) {
      int at = i % brokers.size();
      if (http.get(brokers.get(at).base() + "/readyz", "*/*", LIMIT) instanceof Result.Responded(Reply ready)
          && ready.ok()) {
        last = new Answer(101 + at, call.of(brokers.get(at)));
        if (!(last.result() instanceof Result.NotSent)) {
          return last;
        }
      }
    }
    return last;
  }

  private void produce(String name, HistoryWriter history) {
    for (int number = 0; !stopping; number++) {
      String value = name + "#" + number;
      String body = "{\"records\":[{\"key\":\"" + name + "\",\"value\":\"" + value + "\"}]}";
      long start = System.nanoTime();
      Answer answer = balanced(number, broker -> http.post(broker.base() + "/topics/" + TOPIC, JSON, body, LIMIT));
      long end = System.nanoTime();
      JsonNode written = answer.result() instanceof Result.Responded(Reply reply) && reply.ok()
          ? reply.json().path("offsets").path(0) : tools.jackson.databind.node.MissingNode.getInstance();
      boolean good = written.path("offset").isIntegralNumber();
      history.add(new Event.Produce(name, answer.broker(), TOPIC, name, "\"" + value + "\"", start, end,
          good ? Outcome.OK : Outcome.INFO, good ? written.path("partition").asInt() : Event.NOWHERE,
          good ? written.path("offset").asLong() : Event.NOWHERE, good ? "" : Http.text(answer.result())));
      Waiting.pause(10);
    }
  }

  private void consume(HistoryWriter history) {
    long[] next = new long[PARTITIONS];
    for (int turn = 0; !stopping; turn++) {
      int partition = turn % PARTITIONS;
      int first = turn;
      next[partition] = read(history, "consumer", Event.Reader.POLL, partition, next[partition],
          call -> balanced(first, call));
    }
  }

  /** Chooses who is asked. */
  private interface Way {
    Answer ask(Call call);
  }

  private static long read(HistoryWriter history, String name, Event.Reader reader, int partition, long from, Way way) {
    long start = System.nanoTime();
    Answer answer = way.ask(broker -> broker.read(TOPIC, partition, from, 200, 1 << 20, LIMIT));
    long end = System.nanoTime();
    boolean good = answer.result() instanceof Result.Responded(Reply reply) && reply.ok();
    BrokerApi.Page page = answer.result() instanceof Result.Responded(Reply reply) && reply.ok() ? BrokerApi.page(reply)
        : new BrokerApi.Page(List.of(), from);
    history.add(new Event.Read(name, reader, answer.broker(), TOPIC, partition, from, start, end,
        good ? Outcome.OK : Outcome.INFO,
        page.records().stream().map(one -> new Event.Seen(one.offset(), one.key(), one.value())).toList(),
        good ? "" : Http.text(answer.result())));
    return page.next();
  }

  private void readEverything(HistoryWriter history) {
    for (int i = 0; i < brokers.size(); i++) {
      int at = i;
      history.add(new Event.TopicList(101 + i,
          brokers.get(i).topics().stream().filter(topic -> !topic.equals(WARM_UP)).toList()));
      for (int partition = 0; partition < PARTITIONS; partition++) {
        long end = brokers.get(i).endOffset(TOPIC, partition);
        long next = 0;
        do {
          next = read(history, "inspection", Event.Reader.FINAL, partition, next,
              call -> new Answer(101 + at, call.of(brokers.get(at))));
        } while (next < end);
      }
    }
  }
}
