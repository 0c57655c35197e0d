package io.ottla.benchmarks;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ottla.cli.client.HttpTransport;
import io.ottla.cli.client.HttpTransport.Call;
import io.ottla.cli.client.HttpTransport.Result;
import io.ottla.cli.client.Reply;
import io.ottla.cli.client.Topics;
import io.ottla.formats.security.NodeSecrets;
import java.io.IOException;
import java.net.ConnectException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.function.Supplier;

/** An HTTP client for a benchmark's setup and verification requests, whose overhead does not matter. */
public final class Api {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final long STEP_MS = 100;

  private final HttpTransport transport;

  /** Creates a client for the public REST API. */
  public Api() {
    this(() -> NodeSecrets.NONE);
  }

  /** Creates a client that signs its requests with {@code secrets}, so that it can call internal endpoints. */
  public Api(Supplier<NodeSecrets> secrets) {
    transport = new HttpTransport(secrets);
  }

  /** An HTTP response with any status. */
  public record Response(int status, String body) {
    /** Returns the body as JSON, or a missing node if the body is not valid JSON. */
    public JsonNode json() {
      try {
        return JSON.readTree(body);
      } catch (IOException e) {
        return JSON.missingNode();
      }
    }
  }

  public Response get(String url, Duration limit) throws IOException {
    return send(url, Call.get("", "*/*"), limit);
  }

  public Response post(String url, String contentType, String body, Duration limit) throws IOException {
    return send(url, new Call("POST", "", "*/*", contentType, body.getBytes(StandardCharsets.UTF_8)), limit);
  }

  public Response delete(String url, Duration limit) throws IOException {
    return send(url, new Call("DELETE", "", "*/*", "", new byte[0]), limit);
  }

  private Response send(String url, Call call, Duration limit) throws IOException {
    try {
      return switch (transport.exchange(URI.create(url), call, limit)) {
        case Result.Responded(Reply reply) -> new Response(reply.status(), reply.text());
        case Result.NotSent(String reason) -> throw new ConnectException(reason);
        case Result.NoResponse(String reason) -> throw new IOException(reason);
      };
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new BenchmarkFailure("interrupted", e);
    }
  }

  public String clusterId(String broker) {
    try {
      return get(broker + "/v3/clusters", Duration.ofSeconds(5)).json().path("data").path(0).path("cluster_id")
          .asText();
    } catch (IOException e) {
      throw new BenchmarkFailure("no response from " + broker, e);
    }
  }

  /** Sends one request to create a topic, without retries. */
  public Response createTopic(String broker, String clusterId, String topic, int partitions, int replicas,
      Duration limit)
      throws IOException {
    String body = JSON.createObjectNode().put("topic_name", topic).put("partitions_count", partitions)
        .put("replication_factor", replicas).toString();
    return post(broker + "/v3/clusters/" + clusterId + "/topics", "application/json", body, limit);
  }

  /** Creates a topic and waits until all of its replicas are in sync. */
  public void createAndAwait(String broker, String topic, int partitions, int replicas) {
    try {
      Response response = createTopic(broker, clusterId(broker), topic, partitions, replicas, Duration.ofSeconds(30));
      if (response.status() != 201) {
        throw new BenchmarkFailure("creating " + topic + ": " + response);
      }
    } catch (IOException e) {
      throw new BenchmarkFailure("creating " + topic, e);
    }
    awaitInSync(broker, topic, partitions, replicas, Duration.ofMinutes(1));
  }

  /** Waits until every partition has a leader and all replicas are in sync, and returns the topic's description. */
  public JsonNode awaitInSync(String broker, String topic, int partitions, int replicas, Duration limit) {
    long deadline = System.nanoTime() + limit.toNanos();
    String last = "";
    while (System.nanoTime() < deadline) {
      try {
        Response response = get(broker + "/topics/" + topic, Duration.ofSeconds(5));
        last = response.toString();
        if (response.status() == 200 && Topics.isInSync(response.json(), partitions, replicas)) {
          return response.json();
        }
      } catch (IOException e) {
        last = e.toString();
      }
      pause(STEP_MS);
    }
    throw new BenchmarkFailure(topic + " is not in sync within " + limit.toSeconds() + " s: " + last);
  }

  public static void pause(long milliseconds) {
    try {
      Thread.sleep(milliseconds);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new BenchmarkFailure("interrupted", e);
    }
  }
}
