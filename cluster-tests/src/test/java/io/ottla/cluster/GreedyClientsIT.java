package io.ottla.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.ottla.cluster.kit.BrokerApi.KeyedValue;
import io.ottla.cluster.kit.ClusterHarness;
import io.ottla.cluster.kit.Latency;
import io.ottla.cluster.kit.Node;
import io.ottla.cluster.kit.SharedCluster;
import io.ottla.cluster.kit.TopicOutcome;
import io.ottla.cluster.kit.UnansweredException;
import io.ottla.cluster.kit.Waiting;
import io.ottla.cluster.kit.WriteOutcome;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Clients ask for as much as they may, at once, of brokers with the heap that {@code ottla up} gives them: no process
 * ends, and small requests go on beside them. {@code -Dottla.greedy.seconds=600} keeps at it for longer.
 */
@Tag("faults")
class GreedyClientsIT {
  private static final String TOPIC = "large";
  private static final int PARTITIONS = 4;
  private static final int MAX_BODY = 32 * 1024 * 1024;
  private static final int RECORD = 1_000_000;
  private static final Duration LIMIT = Duration.ofSeconds(60);
  /** Less than the timeouts of the waiting requests, which must not delay a produce request. */
  private static final Duration PRODUCE_LIMIT = Duration.ofSeconds(15);
  private static final long SECONDS = Long.getLong("ottla.greedy.seconds", 5);

  @RegisterExtension
  static final SharedCluster SHARED = new SharedCluster(ClusterHarness.of(1, 2));

  private static final ClusterHarness CLUSTER = SHARED.cluster();
  private static final byte[] LARGEST_BODY = body(MAX_BODY / (RECORD + 20));

  @BeforeAll
  static void fill() throws IOException {
    Node broker = CLUSTER.brokers().getFirst();
    TopicOutcome created = CLUSTER.api(broker).createTopic(TOPIC, PARTITIONS, 2,
        Map.of("retention.bytes", "128000000", "segment.bytes", "32000000", "min.insync.replicas", "1"), LIMIT);
    assertThat(created.kind()).as(created.detail()).isEqualTo(TopicOutcome.Kind.ACKNOWLEDGED);
    CLUSTER.brokers().forEach(one -> CLUSTER.awaitHealthy(one, TOPIC, PARTITIONS, 2, LIMIT));
    for (int partition = 0; partition < PARTITIONS; partition++) {
      for (int i = 0; i < 2; i++) {
        assertThat(produce(broker, partition)).startsWith("HTTP/1.1 200");
      }
    }
  }

  private static byte[] body(int records) {
    String one = "{\"value\":\"" + "x".repeat(RECORD) + "\"}";
    return ("{\"records\":[" + String.join(",", Collections.nCopies(records, one)) + "]}")
        .getBytes(StandardCharsets.US_ASCII);
  }

  private static String produce(Node broker, int partition) throws IOException {
    return exchange(broker, "POST " + path(partition) + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n"
        + "Content-Type: application/json\r\nContent-Length: " + LARGEST_BODY.length + "\r\n\r\n", LARGEST_BODY);
  }

  private static String readAll(Node broker, int partition) throws IOException {
    return exchange(broker, "GET " + path(partition) + "/records?offset=earliest&max_bytes=" + MAX_BODY
        + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n", new byte[0]);
  }

  /**
   * Returns the head of the answer. By hand, since a client that does more would take the processor from the brokers.
   */
  private static String exchange(Node broker, String head, byte[] body) throws IOException {
    try (Socket socket = send(broker, head)) {
      socket.setSoTimeout((int) LIMIT.toMillis());
      socket.getOutputStream().write(body);
      byte[] buffer = new byte[64 * 1024];
      String answer = new String(buffer, 0, socket.getInputStream().readNBytes(buffer, 0, 1024),
          StandardCharsets.US_ASCII);
      while (socket.getInputStream().read(buffer) >= 0) {
        // only to take it
      }
      return answer.substring(0, answer.indexOf("\r\n\r\n"));
    }
  }

  private static String path(int partition) {
    return "/topics/" + TOPIC + "/partitions/" + partition;
  }

  @Test
  void manyLargeReadsAtOnceGetSmallerPagesOrAreToldToComeBack() throws Exception {
    List<Callable<String>> reads = new ArrayList<>();
    for (int i = 0; i < 16; i++) {
      Node broker = CLUSTER.brokers().get(i % 2);
      reads.add(() -> readAll(broker, 0));
    }

    SortedMap<String, Integer> statuses = new TreeMap<>();
    for (String answer : together(reads)) {
      statuses.merge(status(answer), 1, Integer::sum);
      assertThat(answer.contains("Retry-After:")).as(answer).isEqualTo(status(answer).equals("503"));
    }

    System.out.println("[GreedyClients] 16 reads of 32 MiB at once: " + statuses);
    assertThat(statuses).containsKey("200");
    assertThat(List.of("200", "503")).containsAll(statuses.keySet());
    assertNoneEnded();
  }

  private static String status(String answer) {
    return answer.split(" ", 3)[1];
  }

  /**
   * On threads of the system, which share the processor justly: virtual ones that always have something to read would
   * keep it.
   */
  private static <T> List<T> together(List<Callable<T>> calls) throws InterruptedException, ExecutionException {
    List<T> results = new ArrayList<>();
    try (ExecutorService threads = Executors.newFixedThreadPool(calls.size())) {
      for (Future<T> future : threads.invokeAll(calls)) {
        results.add(future.get());
      }
    }
    return results;
  }

  private static void assertNoneEnded() {
    assertThat(CLUSTER.nodes()).allMatch(Node::isRunning);
  }

  @Test
  void bodiesThatAreAnnouncedAndDoNotComeTakeNothingFromOthers() throws IOException {
    Node broker = CLUSTER.brokers().getFirst();
    List<Socket> sockets = new ArrayList<>();
    try {
      for (int i = 0; i < 100; i++) {
        sockets.add(send(broker, "POST /topics/" + TOPIC + " HTTP/1.1\r\nHost: localhost\r\n"
            + "Content-Type: application/json\r\nContent-Length: " + MAX_BODY + "\r\n\r\n{"));
      }
      assertSmallProducesGoOn(broker);
    } finally {
      close(sockets);
    }
    assertNoneEnded();
  }

  @Test
  void readsThatWaitForRecordsOfAnotherBrokerHoldUpNoProduceOnThatWay() throws IOException {
    Node broker = CLUSTER.brokers().getFirst();
    List<Socket> sockets = new ArrayList<>();
    try {
      for (int i = 0; i < 512; i++) {
        sockets.add(send(broker, "GET /topics/" + TOPIC + "/partitions/" + i % PARTITIONS
            + "/records?offset=latest&timeout=60000&min_bytes=1000000 HTTP/1.1\r\nHost: localhost\r\n\r\n"));
      }
      assertSmallProducesGoOn(broker);
      for (Socket waiting : sockets) {
        assertThat(waiting.getInputStream().available()).as("bytes of an answer, which would be a refusal").isZero();
      }
    } finally {
      close(sockets);
    }
    assertNoneEnded();
  }

  private static Socket send(Node broker, String request) throws IOException {
    URI at = URI.create(broker.clientUrl());
    Socket socket = new Socket(at.getHost(), at.getPort());
    socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
    return socket;
  }

  private static void close(List<Socket> sockets) throws IOException {
    for (Socket socket : sockets) {
      socket.close();
    }
  }

  /** To partitions of both brokers. */
  private static void assertSmallProducesGoOn(Node broker) {
    for (int i = 0; i < 20; i++) {
      long start = System.nanoTime();
      assertThat(CLUSTER.api(broker).produce(TOPIC, List.of(new KeyedValue("key-" + i, "1")), PRODUCE_LIMIT))
          .hasOnlyElementsOfType(WriteOutcome.Acknowledged.class);
      Latency.reportSince("produce-among-waiting-requests", start);
    }
  }

  @Test
  void aBrokerThatStopsAnswersOnEveryKeptConnectionAndAsksToLeaveIt() throws Exception {
    Node broker = CLUSTER.brokers().getLast();
    try (ExecutorService threads = Executors.newFixedThreadPool(8)) {
      List<Future<Integer>> clients = new ArrayList<>();
      for (int i = 0; i < 8; i++) {
        clients.add(threads.submit(() -> produceUntilAskedToLeave(broker)));
      }
      Waiting.pause(300);
      broker.terminate();
      for (Future<Integer> answers : clients) {
        assertThat(answers.get()).isPositive();
      }
    } finally {
      broker.start();
      CLUSTER.awaitReady(broker);
      CLUSTER.awaitHealthy(broker, TOPIC, PARTITIONS, 2, LIMIT);
    }
  }

  /** On one connection; returns how many answers there were. */
  private static int produceUntilAskedToLeave(Node broker) throws IOException {
    String record = "{\"records\":[{\"value\":1}]}";
    String request = "POST /topics/" + TOPIC + " HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\n"
        + "Content-Length: " + record.length() + "\r\n\r\n" + record;
    try (Socket socket = send(broker, request)) {
      for (int answers = 1;; answers++) {
        StringBuilder head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
          int next = socket.getInputStream().read();
          assertThat(next).as("after %s answers and %s", answers - 1, head).isNotNegative();
          head.append((char) next);
        }
        assertThat(head).startsWith("HTTP/1.1 200");
        if (head.toString().contains("Connection: close")) {
          return answers;
        }
        String length = head.substring(head.indexOf("Content-Length: ") + "Content-Length: ".length());
        socket.getInputStream().readNBytes(Integer.parseInt(length.substring(0, length.indexOf('\r'))));
        socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      }
    }
  }

  @Test
  void sixtyFourGreedyClientsEndNoBrokerAndSmallProducesGoOnBesideThem() throws Exception {
    long endNanos = System.nanoTime() + Duration.ofSeconds(SECONDS).toNanos();
    Map<String, Integer> answers = new ConcurrentSkipListMap<>();
    List<Callable<List<Long>>> clients = new ArrayList<>();
    for (int i = 0; i < 64; i++) {
      int number = i;
      clients.add(() -> beGreedy(number, endNanos, answers));
    }
    clients.add(() -> produceLittle(endNanos));
    clients.add(() -> watchHeaps(endNanos));

    List<Long> small = together(clients).get(64);

    System.out.println("[GreedyClients] " + SECONDS + " s of 64 clients: " + answers + "; small produces beside them: "
        + small.size() + " acknowledged, milliseconds: median " + small.get(small.size() / 2) + ", 99 % "
        + small.get(small.size() * 99 / 100) + ", longest " + small.getLast());
    assertNoneEnded();
    assertThat(answers).containsKeys("read 200", "write 200");
    assertThat(answers.keySet()).isSubsetOf("read 200", "read 503", "write 200", "write 503");
  }

  private static List<Long> beGreedy(int number, long endNanos, Map<String, Integer> answers)
      throws InterruptedException {
    Node broker = CLUSTER.brokers().get(number % 2);
    boolean reads = number % 4 < 2;
    for (int turn = 0; System.nanoTime() < endNanos; turn++) {
      int partition = (number + turn) % PARTITIONS;
      String answer;
      try {
        String status = status(reads ? readAll(broker, partition) : produce(broker, partition));
        answer = (reads ? "read " : "write ") + status;
        if (status.equals("503")) {
          Thread.sleep(1_000); // as Retry-After says
        }
      } catch (IOException e) {
        answer = e.toString();
      }
      answers.merge(answer, 1, Integer::sum);
    }
    return List.of();
  }

  /** How long each took, in order of that. */
  private static List<Long> produceLittle(long endNanos) {
    List<Long> milliseconds = new ArrayList<>();
    for (int i = 0; System.nanoTime() < endNanos; i++) {
      long start = System.nanoTime();
      List<WriteOutcome> outcomes = CLUSTER.api(CLUSTER.brokers().get(i % 2)).produce(TOPIC,
          List.of(new KeyedValue("key-" + i, "1")), LIMIT);
      assertThat(outcomes).hasOnlyElementsOfType(WriteOutcome.Acknowledged.class);
      milliseconds.add((System.nanoTime() - start) / 1_000_000);
      Waiting.pause(20);
    }
    return milliseconds.stream().sorted().toList();
  }

  /** Prints what brokers hold, and how much of their heap is left after collections. */
  private static List<Long> watchHeaps(long endNanos) {
    while (System.nanoTime() < endNanos) {
      Waiting.pause(Math.clamp(SECONDS * 100, 1_000, 30_000));
      System.out.println("[GreedyClients] MiB held by requests, heap used after a collection: "
          + CLUSTER.brokers().stream().map(GreedyClientsIT::heap).collect(Collectors.joining("; ")));
    }
    return List.of();
  }

  private static String heap(Node broker) {
    try {
      return Math.round(CLUSTER.internal().metric(broker, "ottla_request_memory_bytes", "") / 1048576) + ", "
          + Math.round(CLUSTER.internal().metric(broker, "jvm_gc_live_data_size_bytes", "") / 1048576);
    } catch (UnansweredException e) {
      return "no answer";
    }
  }
}
