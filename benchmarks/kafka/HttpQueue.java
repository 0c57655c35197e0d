import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** An Ottla queue. Its workers connect to the brokers in turn, regardless of the coordinator. */
final class HttpQueue implements WorkQueue {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int WAIT_MS = 100;

  @JsonIgnoreProperties(ignoreUnknown = true)
  record Message(int partition, long offset, byte[] value, String receipt) {}

  @JsonIgnoreProperties(ignoreUnknown = true)
  record Result(String error) {}

  record Acknowledged(List<Result> results) {}

  private final List<URI> urls;
  private final Backlog backlog;
  private final String path;

  HttpQueue(List<URI> urls, Backlog backlog) throws IOException {
    this(urls, backlog, "none");
  }

  HttpQueue(List<URI> urls, Backlog backlog, String ordering) throws IOException {
    this.urls = urls;
    this.backlog = backlog;
    this.path = "/queues/" + backlog.topic();
    try (HttpConnection connection = connect(0)) {
      connection.request("PUT", path, JSON.writeValueAsString(Map.of("topic", backlog.topic(), "ordering", ordering)));
    }
  }

  @Override
  public Backlog backlog() {
    return backlog;
  }

  HttpConnection connect(int worker) throws IOException {
    return new HttpConnection(urls.get(worker % urls.size()));
  }

  JsonNode describe() throws IOException {
    try (HttpConnection connection = connect(0)) {
      return JSON.readTree(connection.request("GET", path, ""));
    }
  }

  /** Sends a receive request, whose response {@link #received} reads. */
  void receive(HttpConnection connection, String query) throws IOException {
    connection.send("POST", path + "/receive?format=binary&" + query, "");
  }

  List<Message> received(HttpConnection connection) throws IOException {
    List<Message> messages = List.of(JSON.readValue(connection.response(), Message[].class));
    messages.forEach(message -> backlog.checkValue(message.value()));
    return messages;
  }

  void acknowledge(HttpConnection connection, List<Message> messages) throws IOException {
    String body =
        messages.stream().map(Message::receipt).collect(Collectors.joining("\",\"", "{\"receipts\":[\"", "\"]}"));
    List<Result> results =
        JSON.readValue(connection.request("POST", path + "/ack", body), Acknowledged.class).results();
    for (int i = 0; i < messages.size(); i++) {
      if (results.get(i).error() != null) {
        throw new IOException("An acknowledgement failed: " + results.get(i).error());
      }
      backlog.acknowledge(messages.get(i).partition(), messages.get(i).offset());
    }
  }

  @Override
  public List<Worker> join(int workers, int batch) throws IOException {
    List<Worker> joined = new ArrayList<>();
    for (int i = 0; i < workers; i++) {
      joined.add(worker(connect(i), "max_records=" + batch + "&timeout=" + WAIT_MS));
    }
    return joined;
  }

  private Worker worker(HttpConnection connection, String query) {
    return new Worker() {
      @Override
      public void work() throws IOException {
        receive(connection, query);
        List<Message> messages = received(connection);
        if (!messages.isEmpty()) {
          acknowledge(connection, messages);
        }
      }

      @Override
      public void close() throws IOException {
        connection.close();
      }
    };
  }
}
