import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.UUID;

/**
 * One HTTP client that reads all {@link Orders} of a topic as JSON, with one request at a time and the default page
 * size. It only looks for each order's number, so that the broker's work determines the rate.
 */
record HttpReads(URI url, String topic, int partitions, int records) {
  private static final String HEADERS = "Content-Type: application/vnd.kafka.v2+json\r\n"
      + "Accept: application/vnd.kafka.json.v2+json";
  private static final int MAX_EMPTY_POLLS = 30;
  private static final int WARMUP_POLLS_PER_GROUP = 100;

  /**
   * Alternates between small reads and small polls for at most the given time. The JIT compiler optimizes the code that
   * runs once per request only after thousands of requests, which would take gigabytes of full pages.
   */
  void warmUp(Duration time) throws IOException {
    long deadline = System.nanoTime() + time.toNanos();
    try (HttpConnection http = new HttpConnection(url)) {
      while (System.nanoTime() < deadline) {
        String instance = join(http);
        for (int i = 0; i < WARMUP_POLLS_PER_GROUP && System.nanoTime() < deadline; i++) {
          get(http, "/topics/" + topic + "/partitions/" + i % partitions + "/records?offset=0&max_bytes=1000");
          get(http, instance + "/records?timeout=0&max_bytes=1000");
        }
        http.request("DELETE", instance, "");
      }
    }
  }

  /** Reads one partition after the other, and returns the records per second. */
  double byOffset() throws IOException {
    Orders.Tally tally = new Orders.Tally(records);
    try (HttpConnection http = new HttpConnection(url)) {
      long start = System.nanoTime();
      for (int partition = 0; partition < partitions; partition++) {
        String path = "/topics/" + topic + "/partitions/" + partition + "/records?timeout=0&offset=";
        int offset = 0;
        for (int found; (found = tally.add(get(http, path + offset))) > 0;) {
          offset += found;
        }
      }
      double rate = records * 1e9 / (System.nanoTime() - start);
      tally.verify("The reads by offset");
      return rate;
    }
  }

  /** Joins a new group with auto commit, and returns the records per second, including the time to join. */
  double inGroup() throws IOException {
    Orders.Tally tally = new Orders.Tally(records);
    try (HttpConnection http = new HttpConnection(url)) {
      long start = System.nanoTime();
      String instance = join(http);
      for (int empty = 0; !tally.isComplete() && empty < MAX_EMPTY_POLLS;) {
        empty += tally.add(get(http, instance + "/records")) == 0 ? 1 : 0;
      }
      double rate = records * 1e9 / (System.nanoTime() - start);
      http.request("DELETE", instance, "");
      tally.verify("The group polls");
      return rate;
    }
  }

  /** Creates a consumer in a new group, subscribes it, and returns its path. */
  private String join(HttpConnection http) throws IOException {
    String group = "/consumers/" + UUID.randomUUID();
    String instance = group + "/instances/bench";
    http.request("POST", group, "{\"name\":\"bench\",\"format\":\"json\",\"auto.offset.reset\":\"earliest\"}");
    http.request("POST", instance + "/subscription", "{\"topics\":[\"" + topic + "\"]}");
    return instance;
  }

  private static String get(HttpConnection http, String path) throws IOException {
    http.send("GET", path, HEADERS, "");
    return new String(http.response(), StandardCharsets.ISO_8859_1);
  }
}
