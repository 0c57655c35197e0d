package io.ottla.cli.local;

import io.ottla.cli.client.ClusterClient;
import io.ottla.cli.client.HttpTransport.Call;
import io.ottla.cli.client.HttpTransport.Result;
import io.ottla.cli.client.Reply;
import io.ottla.cli.client.Topics;
import io.ottla.cli.client.Topics.NewTopic;
import io.ottla.cli.terminal.CommandFailure;
import io.ottla.cli.terminal.ExitCode;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.OptionalInt;

/**
 * The client workload of an AOT training run. It creates and lists topics, produces single records and batches,
 * consumes with and without a group, and keeps producing while a broker fails.
 */
final class TrainingCalls {
  private static final String TOPIC = "training";
  private static final String FAILOVER_TOPIC = "training-loss";
  private static final int ROUNDS = 50;
  private static final int RECORDS_AROUND_LOSS = 20;
  /** Enough consumer groups that every broker coordinates at least one of them. */
  private static final int GROUPS = 8;
  private static final int POLLS = 20;
  private static final String V2 = ClusterClient.V2;
  private static final String V2_JSON = "application/vnd.kafka.json.v2+json";
  private final ClusterClient client;

  TrainingCalls(ClusterClient client) {
    this.client = client;
  }

  void run(int brokers) throws InterruptedException {
    Topics topics = new Topics(client);
    topics.create(new NewTopic(TOPIC, OptionalInt.of(4), OptionalInt.of(Math.min(2, brokers)), Map.of()));
    String batch = "{\"records\":[" + "{\"key\":\"k%d\",\"value\":{\"n\":%d,\"text\":\"some text\"}},".repeat(20)
        .replace("%d", "7") + "{\"value\":null}]}";
    for (int i = 0; i < ROUNDS; i++) {
      produce(i % 3 == 0 ? batch : record(i), i);
      if (i % 10 == 0) {
        for (int partition = 0; partition < 4; partition++) {
          get("/topics/" + TOPIC + "/partitions/" + partition + "/records?offset=0&timeout=0",
              i % 20 == 0 ? V2_JSON : "application/vnd.kafka.binary.v2+json", i);
        }
      }
    }
    for (int group = 0; group < GROUPS; group++) {
      consume("/consumers/training-" + group);
    }
    topics.list();
    topics.describe(TOPIC);
    topics.delete(TOPIC);
  }

  /** Produces through one of two brokers while {@code loss} kills the other, to exercise retries and failover. */
  void produceAcross(Runnable loss) throws InterruptedException {
    new Topics(client).create(new NewTopic(FAILOVER_TOPIC, OptionalInt.of(4), OptionalInt.of(2),
        Map.of("min.insync.replicas", "1")));
    for (int i = 0; i < 2 * RECORDS_AROUND_LOSS; i++) {
      if (i == RECORDS_AROUND_LOSS) {
        loss.run();
      }
      send("POST", "/topics/" + FAILOVER_TOPIC, record(i), V2_JSON, 0);
    }
  }

  /** Runs a consumer through its whole lifecycle on varying brokers. Some polls find records, and others wait. */
  private void consume(String group) throws InterruptedException {
    String consumer = group + "/instances/reader";
    send("POST", group, "{\"name\":\"reader\",\"format\":\"json\",\"auto.offset.reset\":\"earliest\"}", V2, 0);
    send("POST", consumer + "/subscription", "{\"topics\":[\"" + TOPIC + "\"]}", V2, 0);
    for (int i = 0; i < POLLS; i++) {
      produce(record(i), 0);
      get(consumer + "/records?timeout=20", V2_JSON, i);
    }
    send("POST", consumer + "/offsets", "", V2, 0);
    send("DELETE", consumer, "", V2, 0);
  }

  private static String record(int i) {
    return "{\"records\":[{\"key\":\"k" + i + "\",\"value\":{\"n\":" + i + "}}]}";
  }

  private void produce(String records, int serverOffset) throws InterruptedException {
    send("POST", "/topics/" + TOPIC, records, V2_JSON, serverOffset);
  }

  private void get(String path, String accept, int serverOffset) throws InterruptedException {
    call(Call.get(path, accept), serverOffset);
  }

  private void send(String method, String path, String body, String contentType, int serverOffset)
      throws InterruptedException {
    call(new Call(method, path, "*/*", contentType, body.getBytes(StandardCharsets.UTF_8)), serverOffset);
  }

  /** Sends a request and fails on a 4xx response, which would not exercise the code that the AOT cache should cover. */
  private void call(Call call, int serverOffset) throws InterruptedException {
    if (client.attempt(call, serverOffset, client.timeout()) instanceof Result.Responded(Reply reply)
        && reply.status() >= 400
        && reply.status() < 500) {
      throw new CommandFailure(ExitCode.FAILED, call.method() + " " + call.path() + " was rejected: " + reply.text());
    }
  }
}
