package io.ottla.benchmarks.queues;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.ottla.benchmarks.cluster.HttpConnection;
import io.ottla.formats.json.JsonDefaults;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.ObjectMapper;

/** An Ottla queue. Its workers connect to the brokers in turn, regardless of the coordinator. */
final class HttpQueue implements WorkQueue {
  private static final ObjectMapper JSON = JsonDefaults.mapper().build();
  private static final int WAIT_MS = 100;

  @JsonIgnoreProperties(ignoreUnknown = true)
  @SuppressWarnings("ArrayRecordComponent") // Messages are never compared.
  record Message(int partition, long offset, byte[] value, String receipt) {}

  @JsonIgnoreProperties(ignoreUnknown = true)
  record Result(@Nullable String error) {}

  record Acknowledged(List<Result> results) {}

  private final List<URI> urls;
  private final Backlog backlog;
  private final String path;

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

  private HttpConnection connect(int worker) throws IOException {
    return new HttpConnection(urls.get(worker % urls.size()));
  }

  private List<Message> receive(HttpConnection connection, String query) throws IOException {
    byte[] body = connection.request("POST", path + "/receive?format=binary&" + query, "").body();
    List<Message> messages = List.of(JSON.readValue(body, Message[].class));
    messages.forEach(message -> backlog.checkValue(message.value()));
    return messages;
  }

  private void acknowledge(HttpConnection connection, List<Message> messages) throws IOException {
    String body =
        messages.stream().map(Message::receipt).collect(Collectors.joining("\",\"", "{\"receipts\":[\"", "\"]}"));
    List<Result> results =
        JSON.readValue(connection.request("POST", path + "/ack", body).body(), Acknowledged.class).results();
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
        List<Message> messages = receive(connection, query);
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
