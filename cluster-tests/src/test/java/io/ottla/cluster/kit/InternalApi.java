package io.ottla.cluster.kit;

import io.ottla.cli.client.HttpTransport.Result;
import io.ottla.cli.client.Reply;
import io.ottla.common.error.ErrorCode;
import io.ottla.common.error.Outcome;
import io.ottla.common.fault.ClockFault;
import io.ottla.common.fault.StorageFaults;
import io.ottla.common.http.FaultEndpoints;
import io.ottla.common.wire.ErrorReply;
import io.ottla.common.wire.QuorumMessages.QuorumStatusResponse;
import io.ottla.common.wire.WireJson;
import io.ottla.common.wire.admin.CreateTopicRequest;
import io.ottla.common.wire.replica.ReplicaStatusResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import tools.jackson.databind.JsonNode;

/**
 * A client for the internal and management listeners of nodes. Only tests on loopback use them from outside the
 * cluster. This class is thread-safe.
 */
public final class InternalApi {
  private static final Duration STATUS_LIMIT = Duration.ofSeconds(2);
  private static final Duration CHANGE_LIMIT = Duration.ofSeconds(20);
  private static final long BUSY_PAUSE_MS = 100;
  private static final Duration DIGEST_LIMIT = Duration.ofSeconds(20);

  private final Http http;

  public InternalApi(Http http) {
    this.http = http;
  }

  public QuorumView quorum(Node controller) {
    String url = controller.internalUrl() + "/raft/v1/status?digest=true";
    Reply answer = Http.answered(url, http.get(url, "application/json", STATUS_LIMIT));
    return QuorumView.of(controller.id(), read(answer, QuorumStatusResponse.class));
  }

  /** Makes a controller write a snapshot of the metadata that it has applied. */
  public JsonNode snapshot(Node controller) {
    return change(controller, "/raft/v1/snapshot", WireJson.mapper().createObjectNode());
  }

  /**
   * Promotes an observer to a voter. Retries while the active controller responds with {@code BUSY}, because the
   * observer may not have caught up yet.
   */
  public void addVoter(Node active, int nodeId) {
    String url = active.internalUrl() + "/raft/v1/voters/add";
    String body = WireJson.mapper().createObjectNode().put("nodeId", nodeId).toString();
    Result result = http.post(url, "application/json", body, CHANGE_LIMIT);
    for (long waited = 0; isBusy(result) && waited < CHANGE_LIMIT.toMillis(); waited += BUSY_PAUSE_MS) {
      Waiting.pause(BUSY_PAUSE_MS);
      result = http.post(url, "application/json", body, CHANGE_LIMIT);
    }
    Http.answered(url, result);
  }

  private static boolean isBusy(Result result) {
    return result instanceof Result.Responded(Reply answer) && answer.json().path("code").asString().equals("BUSY");
  }

  /** Removes the voter with the given node id and directory id from the quorum, through the active controller. */
  public void removeVoter(Node active, int nodeId, String directoryId) {
    change(active, "/raft/v1/voters/remove",
        WireJson.mapper().createObjectNode().put("nodeId", nodeId).put("directoryId", directoryId));
  }

  /** Deletes a topic through the active controller. */
  public void deleteTopic(Node active, String name) {
    change(active, "/cluster/v1/topics/delete", WireJson.mapper().createObjectNode().put("name", name));
  }

  /** Injects a fault into a node. Returns false if the node is unreachable or responds with a server error. */
  public boolean tell(Node node, String path, Object fault) {
    String body = new String(WireJson.write(fault), StandardCharsets.UTF_8);
    Result result = http.post(node.internalUrl() + path, "application/json", body, CHANGE_LIMIT);
    if (result instanceof Result.Responded(Reply reply) && reply.status() / 100 == 4) {
      throw new IllegalStateException(node + " refuses " + path + " " + body + ": " + reply.text());
    }
    return result instanceof Result.Responded(Reply reply) && reply.ok();
  }

  /** Sets the disk faults of a node that has fault injection enabled. */
  public void storageFaults(Node node, StorageFaults faults) {
    change(node, FaultEndpoints.STORAGE, WireJson.mapper().valueToTree(faults));
  }

  /** Sets how far the wall clock is ahead on a node that has fault injection enabled. */
  public void clockAhead(Node node, Duration ahead) {
    change(node, FaultEndpoints.CLOCK, WireJson.mapper().valueToTree(new ClockFault(ahead.toMillis())));
  }

  /**
   * Returns the sum of the node's Prometheus series that match the name and labels. The result is NaN if any of these
   * series is NaN.
   */
  public double metric(Node node, String name, String labels) {
    String url = node.managementUrl() + "/actuator/prometheus";
    Reply answer = Http.answered(url, http.get(url, "text/plain", STATUS_LIMIT));
    return answer.text().lines().filter(line -> line.startsWith(name) && line.contains(labels))
        .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1))).sum();
  }

  private JsonNode change(Node controller, String path, JsonNode body) {
    String url = controller.internalUrl() + path;
    return Http.answered(url, http.post(url, "application/json", body.toString(), CHANGE_LIMIT)).json();
  }

  /** Returns the status of a broker's replicas, with digests of their contents. */
  public ReplicaStatusResponse replicas(Node broker) {
    String url = broker.internalUrl() + "/replica/v1/status?digest=true";
    Reply answer = Http.answered(url, http.get(url, "application/json", DIGEST_LIMIT));
    return read(answer, ReplicaStatusResponse.class);
  }

  private static <T> T read(Reply answer, Class<T> type) {
    try {
      return WireJson.read(answer.body(), type);
    } catch (IOException e) {
      throw new UnansweredException("not a " + type.getSimpleName() + ": " + answer.text(), e);
    }
  }

  public boolean isReady(Node node) {
    return http.get(node.managementUrl() + "/actuator/health/readiness", "application/json",
        STATUS_LIMIT) instanceof Result.Responded(Reply answer) && answer.status() == 200;
  }

  /** Returns the results of all health checks, or why the node has not responded. */
  public String health(Node node) {
    return Http.text(http.get(node.managementUrl() + "/actuator/health", "application/json", CHANGE_LIMIT));
  }

  /** Sends a request to create a topic to one controller, and does not follow a redirect to the active controller. */
  public TopicOutcome createTopic(Node controller, String name, int partitions, int replicationFactor, Duration limit) {
    CreateTopicRequest request = new CreateTopicRequest(name, partitions, replicationFactor, null, Map.of(), false);
    Result result = http.post(controller.internalUrl() + "/cluster/v1/topics", "application/json",
        new String(WireJson.write(request), StandardCharsets.UTF_8), limit);
    return switch (result) {
      case Result.Responded(Reply answer) when answer.ok() ->
          new TopicOutcome(TopicOutcome.Kind.ACKNOWLEDGED, answer.text());
      case Result.Responded(Reply answer) -> new TopicOutcome(kind(answer), answer.status() + " " + answer.text());
      case Result.NotSent(String reason) -> new TopicOutcome(TopicOutcome.Kind.REFUSED, reason);
      case Result.NoResponse(String reason) -> new TopicOutcome(TopicOutcome.Kind.UNKNOWN, reason);
    };
  }

  private static TopicOutcome.Kind kind(Reply answer) {
    try {
      ErrorCode code = read(answer, ErrorReply.class).code();
      return code.outcome() == Outcome.REFUSED ? TopicOutcome.Kind.REFUSED : TopicOutcome.Kind.UNKNOWN;
    } catch (UnansweredException e) {
      return TopicOutcome.Kind.UNKNOWN;
    }
  }
}
